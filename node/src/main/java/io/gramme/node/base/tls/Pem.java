package io.gramme.node.base.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses PEM files (RFC 7468). Text around the blocks is ignored, and keys may be PKCS#8, PKCS#1 or SEC1. The JDK reads
 * only PKCS#8, so this class wraps the two older formats in it. Bouncy Castle reads all three, but costs half a second
 * of CPU time at each start.
 */
public final class Pem {
    /** The error message for a file that is not PEM. */
    public static final String NO_TEXT = "is not in PEM format (-----BEGIN ...); convert a DER certificate with"
            + " openssl x509 -inform der, a DER key with openssl pkey -inform der, or a PKCS#12 file"
            + " with openssl pkcs12 -nodes";

    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----\\s(.*?)-----END \\1-----", Pattern.DOTALL);
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

    /** {@code INTEGER 0, SEQUENCE {rsaEncryption, NULL}}: the prefix of a PKCS#8 key that wraps a PKCS#1 key. */
    private static final byte[] RSA = HexFormat.of().parseHex("020100300d06092a864886f70d0101010500");
    /** {@code ecPublicKey}, which precedes the curve's name. */
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private static final byte[] VERSION = {2, 1, 0};
    private static final int SEQUENCE = 0x30;
    private static final int OCTETS = 0x04;
    /** The tag of the curve in a SEC1 key (RFC 5915). */
    private static final int CURVE = 0xa0;

    private Pem() {}

    private record Block(String label, String text) {
        byte[] bytes() {
            return Base64.getMimeDecoder().decode(text);
        }
    }

    private static List<Block> blocks(String text) {
        List<Block> blocks = new ArrayList<>();
        Matcher matcher = BLOCK.matcher(text);
        while (matcher.find()) {
            blocks.add(new Block(matcher.group(1), matcher.group(2)));
        }
        return blocks;
    }

    /** Returns all certificates in file order; there must be at least one. */
    public static List<X509Certificate> certificates(String text) throws PemFault {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Block block : blocks(text)) {
                if (block.label.endsWith("CERTIFICATE")) {
                    certificates.add(
                            (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.bytes())));
                }
            }
        } catch (CertificateException | IllegalArgumentException broken) {
            throw new PemFault("contains a malformed certificate: " + broken.getMessage());
        }
        if (certificates.isEmpty() || isCutOff(text)) {
            throw missing(text, "certificate");
        }
        return List.copyOf(certificates);
    }

    /** The first private key. */
    public static PrivateKey key(String text) throws PemFault {
        for (Block block : blocks(text)) {
            if (block.label.endsWith("PRIVATE KEY")) {
                if (block.label.startsWith("ENCRYPTED") || block.text.contains("ENCRYPTED")) {
                    throw new PemFault("is encrypted, and a node cannot prompt for a password; decrypt it with"
                            + " openssl pkey -in KEY -out NEW and make it readable only by the node's user");
                }
                return key(block);
            }
        }
        throw missing(text, "private key");
    }

    /** Parses a key. Errors omit their cause, because it may contain key material. */
    private static PrivateKey key(Block block) throws PemFault {
        byte[] encoded;
        try {
            encoded = switch (block.label) {
                case "RSA PRIVATE KEY" -> element(SEQUENCE, RSA, element(OCTETS, block.bytes()));
                case "EC PRIVATE KEY" -> wrapped(block.bytes());
                default -> block.bytes();
            };
        } catch (IllegalArgumentException | BufferUnderflowException broken) {
            throw new PemFault("contains a malformed private key");
        }
        for (String algorithm : ALGORITHMS) {
            PrivateKey key = key(algorithm, encoded);
            if (key != null) {
                return key;
            }
        }
        throw new PemFault(
                "contains a private key that is malformed or of a type that Java does not support: use RSA, or EC"
                        + " with the curve P-256 or P-384");
    }

    /** Returns {@code null} if the key uses another algorithm. */
    private static @Nullable PrivateKey key(String algorithm, byte[] encoded) {
        try {
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
        } catch (GeneralSecurityException another) {
            return null;
        }
    }

    private static byte[] wrapped(byte[] sec1) {
        ByteBuffer in = ByteBuffer.wrap(sec1);
        in.get();
        length(in);
        while (in.hasRemaining()) {
            int tag = in.get() & 0xff;
            int length = length(in);
            if (tag == CURVE) {
                byte[] curve = new byte[length];
                in.get(curve);
                return element(SEQUENCE, VERSION, element(SEQUENCE, EC, curve), element(OCTETS, sec1));
            }
            if (length > in.remaining()) {
                throw new BufferUnderflowException();
            }
            in.position(in.position() + length);
        }
        throw new IllegalArgumentException("the key has no named curve");
    }

    /** Reads the length of a DER element, after its tag. */
    private static int length(ByteBuffer in) {
        int first = in.get() & 0xff;
        if (first < 0x80) {
            return first;
        }
        return first == 0x81 ? in.get() & 0xff : in.getShort() & 0xffff;
    }

    private static byte[] element(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        int length = content.size();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        // Java accepts only the shortest length encoding.
        if (length >= 0x100) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length >= 0x80) {
            out.write(0x81);
        }
        out.write(length);
        out.writeBytes(content.toByteArray());
        return out.toByteArray();
    }

    private static boolean isCutOff(String text) {
        return BEGIN.matcher(text).results().count() != blocks(text).size();
    }

    private static PemFault missing(String text, String what) {
        List<String> labels = BEGIN.matcher(text)
                .results()
                .map(found -> found.group(1))
                .distinct()
                .toList();
        if (labels.isEmpty()) {
            return new PemFault(text.isBlank() ? "is empty" : NO_TEXT);
        }
        return new PemFault(
                isCutOff(text)
                        ? "is truncated or still being written: a -----BEGIN has no -----END"
                        : "contains no " + what + ", only " + String.join(", ", labels));
    }
}
