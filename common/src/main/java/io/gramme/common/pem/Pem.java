package io.gramme.common.pem;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats PEM text (RFC 7468). Text around the blocks is ignored, and keys may be PKCS#8, PKCS#1 or SEC 1.
 * Bouncy Castle reads the same formats, but it is a large dependency and costs half a second of CPU time at each start.
 */
public final class Pem {
    /** The error message for a file that is not PEM. */
    public static final String NO_TEXT = "is not a PEM file (-----BEGIN ... -----END); convert a DER certificate with"
            + " openssl x509 -inform der, a DER key with openssl pkey -inform der, or a PKCS#12 file"
            + " with openssl pkcs12 -nodes";

    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");
    private static final Pattern BLOCK = Pattern.compile(BEGIN.pattern() + "(.*?)-----END \\1-----", Pattern.DOTALL);
    private static final Pattern HEADER = Pattern.compile("(?m)^.*:.*$");
    private static final String ENCRYPTED = "ENCRYPTED ";
    private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS");
    private static final int LINE_LENGTH = 64;
    private static final int VERSION_TAG = 0xa0;
    private static final int SEQUENCE_TAG = 0x30;

    private Pem() {}

    /**
     * One block.
     *
     * @param type the label after BEGIN, such as {@code CERTIFICATE}
     * @param der empty if the Base64 is invalid, which is an error only if the block is used
     */
    public record Block(String type, byte[] der) {}

    /** Returns the complete blocks in file order. */
    public static List<Block> blocks(String text) {
        List<Block> blocks = new ArrayList<>();
        Matcher found = BLOCK.matcher(text);
        while (found.find()) {
            String body = found.group(2);
            // Legacy files mark encryption in a header rather than in the label.
            String type = body.contains("Proc-Type: 4,ENCRYPTED") ? ENCRYPTED + found.group(1) : found.group(1);
            blocks.add(new Block(type, decoded(HEADER.matcher(body).replaceAll(""))));
        }
        return blocks;
    }

    private static byte[] decoded(String base64) {
        try {
            return Base64.getMimeDecoder().decode(base64);
        } catch (IllegalArgumentException damaged) {
            return new byte[0];
        }
    }

    /** Returns all certificates in file order. Rejects truncated text, which may lack the end of a chain. */
    public static List<X509Certificate> certificates(String text) throws PemFault {
        List<Block> blocks = blocks(text);
        checkComplete(text, blocks);
        return certificates(blocks);
    }

    /** Returns all certificates in order; there must be at least one. */
    public static List<X509Certificate> certificates(List<Block> blocks) throws PemFault {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks) {
            if (block.type.endsWith("CERTIFICATE")) {
                certificates.add(certificate(block.der));
            }
        }
        if (certificates.isEmpty()) {
            throw missing(blocks, "certificate");
        }
        return certificates;
    }

    private static X509Certificate certificate(byte[] der) throws PemFault {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException broken) {
            if (hasEmptyIssuer(der)) {
                throw new PemFault(
                        "contains a certificate with an empty issuer name, which RFC 5280 forbids; a self-signed"
                                + " certificate needs a subject (commonName in cert-manager, -subj /CN=NAME in OpenSSL)");
            }
            throw new PemFault("contains a malformed certificate: "
                    + (der.length == 0 ? "it is not valid Base64" : broken.getMessage()));
        }
    }

    /** Skips the optional version, the serial number and the signature algorithm, which precede the issuer. */
    private static boolean hasEmptyIssuer(byte[] der) {
        int at = LegacyKeys.header(der, LegacyKeys.header(der, 0));
        int before = LegacyKeys.byteAt(der, at) == VERSION_TAG ? 3 : 2;
        for (int i = 0; i < before; i++) {
            at = LegacyKeys.header(der, at) + LegacyKeys.length(der, at);
        }
        return LegacyKeys.byteAt(der, at) == SEQUENCE_TAG && at + 1 < der.length && der[at + 1] == 0;
    }

    /** Returns the first private key. */
    public static PrivateKey key(String text) throws PemFault {
        List<Block> blocks = blocks(text);
        if (blocks.stream().noneMatch(Pem::isKey)) {
            checkComplete(text, blocks);
        }
        return key(blocks);
    }

    /** Returns the first private key. */
    public static PrivateKey key(List<Block> blocks) throws PemFault {
        for (Block block : blocks) {
            if (isKey(block)) {
                return key(block);
            }
        }
        throw missing(blocks, "private key");
    }

    private static boolean isKey(Block block) {
        return block.type.endsWith("PRIVATE KEY");
    }

    /** Parses a key. Errors omit their cause, because it may contain key material. */
    private static PrivateKey key(Block block) throws PemFault {
        if (block.type.startsWith(ENCRYPTED)) {
            throw new PemFault("is encrypted, and Gramme cannot read a key that is protected by a password; decrypt it"
                    + " with openssl pkey -in KEY -out NEW and make the new file readable only by its user");
        }
        byte[] pkcs8 = switch (block.type) {
            case "RSA PRIVATE KEY" -> LegacyKeys.ofRsa(block.der);
            case "EC PRIVATE KEY" -> LegacyKeys.ofCurve(block.der);
            default -> block.der;
        };
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (GeneralSecurityException another) {
                // Try the next algorithm, or fail below.
            }
        }
        throw new PemFault("contains a private key that is malformed or of a type that Java does not support: use RSA,"
                + " or EC with the curve P-256 or P-384");
    }

    private static void checkComplete(String text, List<Block> blocks) throws PemFault {
        if (text.isBlank()) {
            throw new PemFault("is empty");
        } else if (BEGIN.matcher(text).results().count() != blocks.size()) {
            throw new PemFault("is truncated or still being written: a -----BEGIN has no -----END");
        }
    }

    private static PemFault missing(List<Block> blocks, String expected) {
        List<String> types = blocks.stream().map(Block::type).distinct().toList();
        return new PemFault(
                types.isEmpty() ? NO_TEXT : "contains no " + expected + ", only " + String.join(", ", types));
    }

    public static String text(X509Certificate certificate) {
        try {
            return text("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException broken) {
            throw new IllegalArgumentException("cannot encode the certificate", broken);
        }
    }

    public static String text(PrivateKey key) {
        return text("PRIVATE KEY", key.getEncoded());
    }

    /** @param type the label after BEGIN */
    public static String text(String type, byte[] der) {
        String lines = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + type + "-----\n" + lines + "\n-----END " + type + "-----\n";
    }
}
