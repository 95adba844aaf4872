package io.gramme.client.tls;

import io.gramme.common.pem.Pem;
import io.gramme.common.pem.PemException;
import io.gramme.common.text.FileErrors;
import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A parsed PEM file: blocks between BEGIN and END lines. Surrounding text, as OpenSSL or browsers add, is ignored.
 *
 * @param name the file name, for error messages
 */
public record PemFile(String name, List<Block> blocks) {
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
        } catch (IOException e) {
            throw FileErrors.ofSecretFile(name, e);
        }
        if (bytes.length > 1 && bytes[0] == DER_SEQUENCE && bytes[1] < 0) {
            // A binary DER certificate (.cer, .der), as browsers export it.
            return new PemFile(name, List.of(new Block("CERTIFICATE", bytes)));
        }
        return of(name, TextDecoding.decode(bytes));
    }

    static PemFile of(String name, String text) {
        return new PemFile(
                name,
                Pem.blocks(text).stream()
                        .map(block -> new Block(block.type(), block.der()))
                        .toList());
    }

    /** Returns all certificates in file order; throws if there is none. */
    public List<X509Certificate> certificates() throws IOException {
        try {
            return Pem.certificates(pemBlocks());
        } catch (PemException e) {
            throw new IOException(name + " " + e.description());
        }
    }

    /** Returns the first private key. */
    public PrivateKey key() throws IOException {
        try {
            return Pem.privateKey(pemBlocks());
        } catch (PemException e) {
            throw new IOException(name + " " + e.description());
        }
    }

    private List<Pem.Block> pemBlocks() {
        return blocks.stream()
                .map(block -> new Pem.Block(block.type(), block.der()))
                .toList();
    }
}
