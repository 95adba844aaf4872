package io.gramme.cli.api;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The credentials that the CLI presents to nodes, and the CAs that it trusts.
 *
 * @param token the access token, or {@code null}
 * @param ca the file of trusted CA certificates, or {@code null} for Java's default trust store
 * @param cert the client certificate file, or {@code null}
 * @param key the private key file, or {@code null} if the key is in the certificate file
 */
public record Credentials(
        @Nullable String token,
        @Nullable Path ca,
        @Nullable Path cert,
        @Nullable Path key) {
    public static final Credentials NONE = new Credentials(null, null, null, null);

    public Credentials withToken(@Nullable String other) {
        return new Credentials(other, ca, cert, key);
    }

    /** Whether any TLS-specific option is set. */
    boolean hasTlsOptions() {
        return ca != null || cert != null;
    }

    /** Loads the files. Called when the first {@code https} address is used. */
    ClientTls loadTls() {
        try {
            ClientTls tls = ca == null ? ClientTls.USUAL : ClientTls.USUAL.trusting(ca);
            return cert == null ? tls : tls.showing(cert, key == null ? cert : key);
        } catch (IOException e) {
            throw new CommandFailure(ExitCodes.ERROR, String.valueOf(e.getMessage()), "check --ca, --cert and --key");
        }
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "Credentials[ca=" + ca + ", cert=" + cert + "]";
    }
}
