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
    public static final String NOT_PEM_MESSAGE =
            "is not a PEM file (-----BEGIN ... -----END); convert a DER certificate with"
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
        Matcher matcher = BLOCK.matcher(text);
        while (matcher.find()) {
            String body = matcher.group(2);
            // Legacy files mark encryption in a header rather than in the label.
            String type = body.contains("Proc-Type: 4,ENCRYPTED") ? ENCRYPTED + matcher.group(1) : matcher.group(1);
            blocks.add(new Block(type, decodeOrEmpty(HEADER.matcher(body).replaceAll(""))));
        }
        return blocks;
    }

    private static byte[] decodeOrEmpty(String base64) {
        try {
            return Base64.getMimeDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            return new byte[0];
        }
    }

    /** Returns all certificates in file order. Rejects truncated text, which may lack the end of a chain. */
    public static List<X509Certificate> certificates(String text) throws PemException {
        List<Block> blocks = blocks(text);
        checkComplete(text, blocks);
        return certificates(blocks);
    }

    /** Returns all certificates in order; there must be at least one. */
    public static List<X509Certificate> certificates(List<Block> blocks) throws PemException {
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

    private static X509Certificate certificate(byte[] der) throws PemException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException e) {
            if (hasEmptyIssuer(der)) {
                throw new PemException(
                        "contains a certificate with an empty issuer name, which RFC 5280 forbids; a self-signed"
                                + " certificate needs a subject (commonName in cert-manager, -subj /CN=NAME in OpenSSL)");
            }
            throw new PemException("contains a malformed certificate: "
                    + (der.length == 0 ? "it is not valid Base64" : e.getMessage()));
        }
    }

    /** Skips the optional version, the serial number and the signature algorithm, which precede the issuer. */
    private static boolean hasEmptyIssuer(byte[] der) {
        int offset = LegacyKeys.contentOffset(der, LegacyKeys.contentOffset(der, 0));
        int elementsToSkip = LegacyKeys.byteAt(der, offset) == VERSION_TAG ? 3 : 2;
        for (int i = 0; i < elementsToSkip; i++) {
            offset = LegacyKeys.contentOffset(der, offset) + LegacyKeys.length(der, offset);
        }
        return LegacyKeys.byteAt(der, offset) == SEQUENCE_TAG && offset + 1 < der.length && der[offset + 1] == 0;
    }

    /** Returns the first private key. */
    public static PrivateKey privateKey(String text) throws PemException {
        List<Block> blocks = blocks(text);
        if (blocks.stream().noneMatch(Pem::isKey)) {
            checkComplete(text, blocks);
        }
        return privateKey(blocks);
    }

    /** Returns the first private key. */
    public static PrivateKey privateKey(List<Block> blocks) throws PemException {
        for (Block block : blocks) {
            if (isKey(block)) {
                return privateKey(block);
            }
        }
        throw missing(blocks, "private key");
    }

    private static boolean isKey(Block block) {
        return block.type.endsWith("PRIVATE KEY");
    }

    /** Parses a key. Errors omit their cause, because it may contain key material. */
    private static PrivateKey privateKey(Block block) throws PemException {
        if (block.type.startsWith(ENCRYPTED)) {
            throw new PemException(
                    "is encrypted, and Gramme cannot read a key that is protected by a password; decrypt it"
                            + " with openssl pkey -in KEY -out NEW and make the new file readable only by its user");
        }
        byte[] pkcs8 = switch (block.type) {
            case "RSA PRIVATE KEY" -> LegacyKeys.ofRsa(block.der);
            case "EC PRIVATE KEY" -> LegacyKeys.ofEc(block.der);
            default -> block.der;
        };
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (GeneralSecurityException e) {
                // Try the next algorithm, or fail below.
            }
        }
        throw new PemException(
                "contains a private key that is malformed or of a type that Java does not support: use RSA,"
                        + " or EC with the curve P-256 or P-384");
    }

    private static void checkComplete(String text, List<Block> blocks) throws PemException {
        if (text.isBlank()) {
            throw new PemException("is empty");
        } else if (BEGIN.matcher(text).results().count() != blocks.size()) {
            throw new PemException("is truncated or still being written: a -----BEGIN has no -----END");
        }
    }

    private static PemException missing(List<Block> blocks, String expected) {
        List<String> types = blocks.stream().map(Block::type).distinct().toList();
        return new PemException(
                types.isEmpty() ? NOT_PEM_MESSAGE : "contains no " + expected + ", only " + String.join(", ", types));
    }

    public static String format(X509Certificate certificate) {
        try {
            return format("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalArgumentException("cannot encode the certificate", e);
        }
    }

    public static String format(PrivateKey key) {
        return format("PRIVATE KEY", key.getEncoded());
    }

    /** @param type the label after BEGIN */
    public static String format(String type, byte[] der) {
        String lines = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + type + "-----\n" + lines + "\n-----END " + type + "-----\n";
    }
}
