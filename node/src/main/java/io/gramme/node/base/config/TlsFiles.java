package io.gramme.node.base.config;

import io.gramme.common.pem.Pem;
import io.gramme.common.pem.PemException;
import io.gramme.common.text.FileErrors;
import io.gramme.node.base.config.ConfigSources.TextFiles;
import io.gramme.node.base.config.GrammeConfig.Tls;
import io.gramme.node.base.tls.Credentials;
import io.gramme.node.base.tls.Validity;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The contents of the TLS files.
 *
 * @param credentials the node's certificate chain and private key
 * @param clientCa the CAs trusted for client certificates; empty if clients need none
 */
public record TlsFiles(Credentials credentials, List<X509Certificate> clientCa) {
    private static final int MIN_RSA_BITS = 2_048;

    /** Reads the files. On failure, returns empty and adds errors that each begin with the setting's key. */
    public static Optional<TlsFiles> read(Tls tls, TextFiles files, List<String> errors) {
        return read(tls, files, (setting, problem) -> errors.add(setting.key() + " " + problem));
    }

    /** @param onError called with the setting and the problem for each invalid file */
    static Optional<TlsFiles> read(Tls tls, TextFiles files, BiConsumer<Setting<?>, String> onError) {
        Loader loader = new Loader(files, onError);
        List<X509Certificate> chain = loader.parse(Schema.TLS_CERT, tls.cert(), Pem::certificates);
        PrivateKey key = tls.key().isPresent()
                ? loader.parse(Schema.TLS_KEY, tls.key(), Pem::privateKey)
                : chain == null ? null : loader.parse(Schema.TLS_CERT, tls.cert(), TlsFiles::embeddedKey);
        List<X509Certificate> clientCa = tls.clientCa().isEmpty()
                ? List.of()
                : loader.parse(Schema.TLS_CLIENT_CA, tls.clientCa(), Pem::certificates);
        if (chain == null || key == null || clientCa == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(new TlsFiles(Credentials.of(chain, key), clientCa));
        } catch (PemException e) {
            onError.accept(Schema.TLS_CERT, e.description());
            return Optional.empty();
        }
    }

    private static PrivateKey embeddedKey(String certificates) throws PemException {
        if (!certificates.contains("PRIVATE KEY-----")) {
            throw new PemException("contains no private key; specify the key file in " + Schema.TLS_KEY.key());
        }
        return Pem.privateKey(certificates);
    }

    private interface Parser<T> {
        T parse(String text) throws PemException;
    }

    private record Loader(TextFiles files, BiConsumer<Setting<?>, String> onError) {
        /** The parsed file, or {@code null} after reporting an error. */
        <T> @Nullable T parse(Setting<?> setting, Optional<String> path, Parser<T> parser) {
            String name = path.orElseThrow();
            try {
                return parser.parse(files.read(name));
            } catch (PemException pemError) {
                onError.accept(setting, pemError.description());
            } catch (FileSystemException | FileNotFoundException fileError) {
                onError.accept(
                        setting,
                        "cannot be read: "
                                + FileErrors.ofSecretFile(name, fileError).getMessage());
            } catch (IOException readError) {
                onError.accept(setting, Pem.NOT_PEM_MESSAGE);
            }
            return null;
        }
    }

    /** The validity of each certificate in the chain. Clients reject the node if one of them is not valid. */
    public List<Validity> chainValidity() {
        return credentials.chain().stream()
                .map(certificate -> Validity.of(
                        certificate.equals(credentials.leaf())
                                ? "tls.cert"
                                : "the issuer " + Credentials.subjectName(certificate) + " in tls.cert",
                        certificate))
                .toList();
    }

    /**
     * The validity periods that health and metrics report: those of the chain, and that of the client CA that expires
     * last. The other client CAs may be there only until a rotation ends.
     */
    public List<Validity> monitoredValidity() {
        return Stream.concat(
                        chainValidity().stream(),
                        clientCaValidity().max(Comparator.comparing(Validity::notAfter)).stream())
                .toList();
    }

    private Stream<Validity> clientCaValidity() {
        return clientCa.stream()
                .map(certificate -> Validity.of(
                        "the CA " + Credentials.subjectName(certificate) + " in tls.clientCa", certificate));
    }

    /**
     * Returns the reasons why clients may reject the certificate. The node starts anyway, because its peers need it and
     * do not use this certificate.
     *
     * @param now empty to skip the validity periods
     * @param host the host advertised to clients; empty if unknown
     */
    List<String> warnings(Optional<Instant> now, Optional<String> host) {
        List<String> warnings = new ArrayList<>();
        Stream.concat(chainValidity().stream(), clientCaValidity())
                .forEach(validity -> now.flatMap(validity::warning).ifPresent(warnings::add));
        if (credentials.key() instanceof RSAKey rsa && rsa.getModulus().bitLength() < MIN_RSA_BITS) {
            warnings.add("tls.cert has an RSA key of " + rsa.getModulus().bitLength()
                    + " bits, which many clients reject; use at least " + MIN_RSA_BITS);
        }
        if (host.isPresent() && !credentials.isValidFor(host.get())) {
            List<String> names = credentials.names();
            warnings.add("tls.cert is not valid for " + host.get() + ", the host advertised to clients"
                    + " (listen.advertise); it is valid for " + (names.isEmpty() ? "no host" : String.join(", ", names))
                    + ", so clients will reject it");
        }
        return warnings;
    }
}
