package io.gramme.common.pem;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;

/** Converts private keys from OpenSSL's legacy formats to PKCS#8, the only format that Java reads. */
final class LegacyKeys {
    private static final int SEQUENCE_TAG = 0x30;
    private static final int OCTET_STRING_TAG = 0x04;
    /** The tag of the SEC 1 field that names the curve. */
    private static final int PARAMETERS_TAG = 0xa0;

    /** The largest length that DER encodes in one byte. */
    private static final int MAX_SHORT_LENGTH = 0x7f;

    private static final byte[] VERSION = HexFormat.of().parseHex("020100");
    private static final byte[] RSA_ALGORITHM = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
    private static final byte[] EC_PUBLIC_KEY_OID = HexFormat.of().parseHex("06072a8648ce3d0201");

    private LegacyKeys() {}

    /** Converts a PKCS#1 key. */
    static byte[] ofRsa(byte[] key) {
        return toPkcs8(RSA_ALGORITHM, key);
    }

    /** Converts a SEC 1 key, which must name its curve, as OpenSSL's keys do. */
    static byte[] ofEc(byte[] key) throws PemException {
        int offset = contentOffset(key, 0);
        while (offset < key.length && (key[offset] & 0xff) != PARAMETERS_TAG) {
            offset = contentOffset(key, offset) + length(key, offset);
        }
        if (offset >= key.length) {
            throw new PemException("contains a private key that is malformed or does not name its curve");
        }
        int from = Math.min(contentOffset(key, offset), key.length);
        byte[] curve = Arrays.copyOfRange(key, from, from + length(key, offset));
        return toPkcs8(element(SEQUENCE_TAG, EC_PUBLIC_KEY_OID, curve), key);
    }

    private static byte[] toPkcs8(byte[] algorithm, byte[] key) {
        return element(SEQUENCE_TAG, VERSION, algorithm, element(OCTET_STRING_TAG, key));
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
        } else if (length > MAX_SHORT_LENGTH) {
            out.write(0x81);
        }
        out.write(length);
        out.writeBytes(body.toByteArray());
        return out.toByteArray();
    }

    /** Returns the offset of the content of the element at {@code offset}. */
    static int contentOffset(byte[] der, int offset) {
        int lengthByte = byteAt(der, offset + 1);
        return offset + 2 + (lengthByte > MAX_SHORT_LENGTH ? lengthByte & MAX_SHORT_LENGTH : 0);
    }

    static int length(byte[] der, int offset) {
        int length = byteAt(der, offset + 1);
        if (length <= MAX_SHORT_LENGTH) {
            return length;
        }
        int lengthBytes = length & MAX_SHORT_LENGTH;
        length = 0;
        for (int i = 0; i < lengthBytes; i++) {
            length = Math.min(der.length, length << 8 | byteAt(der, offset + 2 + i));
        }
        return length;
    }

    static int byteAt(byte[] der, int offset) {
        return offset < der.length ? der[offset] & 0xff : 0;
    }
}
