package io.gramme.client.tls;

import io.gramme.common.text.FileErrors;
import io.gramme.common.text.TextDecoding;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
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
 * A parsed PEM file: blocks between BEGIN and END lines. Surrounding text, as OpenSSL or browsers add, is ignored.
 *
 * @param name the file name, for error messages
 */
public record PemFile(String name, List<Block> blocks) {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    private static final Pattern HEADER = Pattern.compile("(?m)^.*:.*$");
    private static final String LOCKED = "ENCRYPTED ";
    private static final int DER_SEQUENCE = 0x30;

    /**
     * One block.
     *
     * @param type such as {@code CERTIFICATE}
     */
    public record Block(String type, byte[] der) {}

    /** @throws IOException with a user-facing message */
    public static PemFile read(Path file) throws IOException {
        String name = file.toString();
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(file);
        } catch (IOException unreadable) {
            throw new IOException(FileErrors.words(name, unreadable), unreadable);
        }
        if (bytes.length > 1 && bytes[0] == DER_SEQUENCE && bytes[1] < 0) {
            // A binary DER certificate (.cer, .der), as browsers export it.
            return new PemFile(name, List.of(new Block("CERTIFICATE", bytes)));
        }
        return of(name, TextDecoding.of(bytes));
    }

    static PemFile of(String name, String text) throws IOException {
        List<Block> blocks = new ArrayList<>();
        Matcher found = BLOCK.matcher(text);
        while (found.find()) {
            String type = found.group(1);
            String body = found.group(2);
            // Legacy files mark encryption in a header rather than in the block type.
            boolean isLocked = body.contains("Proc-Type: 4,ENCRYPTED");
            String base64 = HEADER.matcher(body).replaceAll("");
            try {
                blocks.add(new Block(
                        isLocked ? LOCKED + type : type, Base64.getMimeDecoder().decode(base64)));
            } catch (IllegalArgumentException damaged) {
                throw new IOException(name + " is damaged: its " + type + " is not valid Base64", damaged);
            }
        }
        return new PemFile(name, blocks);
    }

    /** Returns all certificates in file order; throws if there is none. */
    public List<X509Certificate> certificates() throws IOException {
        List<X509Certificate> all = new ArrayList<>();
        for (Block block : blocks) {
            if (block.type().endsWith("CERTIFICATE")) {
                all.add(certificate(block.der()));
            }
        }
        if (all.isEmpty()) {
            throw new IOException(name + " contains no certificate" + what());
        }
        return all;
    }

    private X509Certificate certificate(byte[] der) throws IOException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException damaged) {
            throw new IOException(
                    name + " contains a certificate that cannot be read: " + damaged.getMessage(), damaged);
        }
    }

    /** Returns the first private key. */
    public PrivateKey key() throws IOException {
        for (Block block : blocks) {
            if (block.type().endsWith("PRIVATE KEY")) {
                return key(block);
            }
        }
        throw new IOException(name + " contains no private key" + what());
    }

    private PrivateKey key(Block block) throws IOException {
        byte[] der = switch (block.type()) {
            case "PRIVATE KEY" -> block.der();
            case "RSA PRIVATE KEY" -> LegacyKeys.ofRsa(block.der());
            case "EC PRIVATE KEY" -> LegacyKeys.ofCurve(block.der());
            default -> null;
        };
        for (String algorithm : List.of("EC", "RSA", "EdDSA")) {
            try {
                if (der != null) {
                    return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
                }
            } catch (GeneralSecurityException another) {
                // Try the next algorithm, or fail below.
            }
        }
        throw new IOException(name + " contains a private key that "
                + (block.type().startsWith(LOCKED) ? "is protected by a password" : "cannot be read")
                + "; convert it with: openssl pkey -in " + name + " -out plain.key");
    }

    private String what() {
        if (blocks.isEmpty()) {
            return ": it is not a PEM file (no -----BEGIN line)";
        }
        return ", only " + String.join(", ", blocks.stream().map(Block::type).toList());
    }
}
