package io.gramme.common.pem;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;

/** Converts private keys from OpenSSL's legacy formats to PKCS#8, the only format that Java reads. */
final class LegacyKeys {
    private static final int SEQUENCE = 0x30;
    private static final int OCTETS = 0x04;
    /** The tag of the SEC 1 field that names the curve. */
    private static final int PARAMETERS = 0xa0;

    /** The largest length that DER encodes in one byte. */
    private static final int SHORT = 0x7f;

    private static final byte[] VERSION = HexFormat.of().parseHex("020100");
    private static final byte[] RSA = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
    private static final byte[] EC_KEY = HexFormat.of().parseHex("06072a8648ce3d0201");

    private LegacyKeys() {}

    /** Converts a PKCS#1 key. */
    static byte[] ofRsa(byte[] key) {
        return wrapped(RSA, key);
    }

    /** Converts a SEC 1 key, which must name its curve, as OpenSSL's keys do. */
    static byte[] ofCurve(byte[] key) throws PemFault {
        int at = header(key, 0);
        while (at < key.length && (key[at] & 0xff) != PARAMETERS) {
            at = header(key, at) + length(key, at);
        }
        if (at >= key.length) {
            throw new PemFault("contains a private key that is malformed or does not name its curve");
        }
        int from = Math.min(header(key, at), key.length);
        byte[] curve = Arrays.copyOfRange(key, from, from + length(key, at));
        return wrapped(element(SEQUENCE, EC_KEY, curve), key);
    }

    private static byte[] wrapped(byte[] algorithm, byte[] key) {
        return element(SEQUENCE, VERSION, algorithm, element(OCTETS, key));
    }

    private static byte[] element(int tag, byte[]... parts) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            body.writeBytes(part);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int length = body.size();
        // Two length bytes suffice for any key; Java rejects a length that is not minimally encoded.
        if (length > 0xff) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length > SHORT) {
            out.write(0x81);
        }
        out.write(length);
        out.writeBytes(body.toByteArray());
        return out.toByteArray();
    }

    /** Returns the offset of the content of the element at {@code at}. */
    static int header(byte[] der, int at) {
        int first = byteAt(der, at + 1);
        return at + 2 + (first > SHORT ? first & SHORT : 0);
    }

    static int length(byte[] der, int at) {
        int length = byteAt(der, at + 1);
        if (length <= SHORT) {
            return length;
        }
        int bytes = length & SHORT;
        length = 0;
        for (int i = 0; i < bytes; i++) {
            length = Math.min(der.length, length << 8 | byteAt(der, at + 2 + i));
        }
        return length;
    }

    static int byteAt(byte[] der, int at) {
        return at < der.length ? der[at] & 0xff : 0;
    }
}
