package io.gramme.node.base.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.HexFormat;

/**
 * The key and self-signed certificate that a process uses to encrypt peer connections. They are generated at startup,
 * kept only in memory and never expire. Peers check only that both ends of a connection see the same certificate.
 *
 * <p>Only the key and signature vary, so this class encodes the certificate itself. A certificate library would triple
 * the CPU time and slow down startup.
 */
public final class PeerCertificate {
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int UTF8_STRING = 0x0c;
    private static final int BIT_STRING = 0x03;

    private static final byte[] SERIAL = HexFormat.of().parseHex("020101");
    private static final byte[] ECDSA_WITH_SHA256 = HexFormat.of().parseHex("300a06082a8648ce3d040302");
    private static final byte[] COMMON_NAME = HexFormat.of().parseHex("0603550403");

    private final PrivateKey key;
    private final X509Certificate certificate;

    private PeerCertificate(PrivateKey key, X509Certificate certificate) {
        this.key = key;
        this.certificate = certificate;
    }

    /** Generates a certificate with a new P-256 key. */
    public static PeerCertificate generate() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair pair = generator.generateKeyPair();
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            ByteArrayInputStream encoded = new ByteArrayInputStream(encode(pair));
            return new PeerCertificate(pair.getPrivate(), (X509Certificate) factory.generateCertificate(encoded));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("P-256 or SHA-256 is not available", e);
        }
    }

    /** Encodes a version 1 certificate (RFC 5280 §4.1): the signed part, the algorithm and the signature. */
    private static byte[] encode(KeyPair pair) throws GeneralSecurityException {
        byte[] name = der(SEQUENCE, der(SET, der(SEQUENCE, COMMON_NAME, text(UTF8_STRING, "gramme peer"))));
        byte[] validity =
                der(SEQUENCE, text(GENERALIZED_TIME, "19700101000000Z"), text(GENERALIZED_TIME, "99991231235959Z"));
        byte[] signed = der(
                SEQUENCE,
                SERIAL,
                ECDSA_WITH_SHA256,
                name,
                validity,
                name,
                pair.getPublic().getEncoded());
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(pair.getPrivate());
        signature.update(signed);
        return der(SEQUENCE, signed, ECDSA_WITH_SHA256, der(BIT_STRING, new byte[1], signature.sign()));
    }

    private static byte[] text(int tag, String text) {
        return der(tag, text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Encodes a DER value of at most 65,535 bytes: tag, length and parts. */
    private static byte[] der(int tag, byte[]... parts) {
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(length + 4);
        out.write(tag);
        if (length >= 0x100) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length >= 0x80) {
            out.write(0x81);
        }
        out.write(length);
        for (byte[] part : parts) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }

    public PrivateKey key() {
        return key;
    }

    public X509Certificate certificate() {
        return certificate;
    }

    /** Returns the 32-byte SHA-256 hash of a certificate. */
    public static byte[] fingerprint(Certificate certificate) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
