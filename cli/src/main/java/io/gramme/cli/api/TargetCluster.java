package io.gramme.cli.api;

import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.transport.NodeAddress;
import io.gramme.common.text.AccessTokenText;
import io.gramme.common.text.FileErrors;
import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster to connect to. In order of precedence, it comes from the options, the environment, the requested or
 * active profile, the user's local cluster, or the default port on this machine.
 *
 * @param baseUris the data addresses, in the order to try them; at least one
 * @param admin the admin address, or {@code null} to discover it from the ring
 * @param isFromProfile whether a profile gave the data addresses
 */
public record TargetCluster(List<URI> baseUris, @Nullable URI admin, Credentials credentials, boolean isFromProfile) {
    static final String DEFAULT_ENDPOINT = "http://127.0.0.1:7070";
    static final int DATA_PORT = 7070;

    private static final String HTTP = "http";
    private static final String HTTPS = "https";

    private static final int ADMIN_PORT = 7071;

    public TargetCluster(List<URI> baseUris, @Nullable URI admin, Credentials credentials) {
        this(baseUris, admin, credentials, false);
    }

    static TargetCluster of(CliContext cli) {
        Profiles profiles = Profiles.open();
        Optional<String> profile = selectProfile(cli, profiles);
        Credentials credentials = credentials(cli, profiles, profile.orElse(null));
        if (cli.key != null && credentials.cert() == null) {
            throw CommandFailure.usage("--key has no effect without a certificate", "add --cert FILE");
        }
        // A CA or client certificate implies TLS.
        String scheme = credentials.hasTlsOptions() ? HTTPS : HTTP;
        String explicit = CliDirectory.firstNonBlank(
                String.join(",", cli.endpoints), cli.profile == null ? System.getenv("GRAMME_ENDPOINTS") : null);
        String stored = profiles.setting(profile.orElse(null), "endpoints");
        String endpoints = CliDirectory.firstNonBlank(explicit, stored);
        List<URI> baseUris = endpoints == null ? localEndpoints() : parseEndpoints(endpoints, scheme);
        // The profile's admin address must not redirect a command that names other nodes.
        String storedAdmin = profiles.setting(profile.orElse(null), "admin");
        if (storedAdmin != null && stored != null && Collections.disjoint(baseUris, parseEndpoints(stored, scheme))) {
            storedAdmin = null;
        }
        String admin = CliDirectory.firstNonBlank(cli.admin, storedAdmin);
        return new TargetCluster(
                baseUris,
                admin == null ? null : parseAddress(admin, scheme, ADMIN_PORT),
                credentials,
                explicit == null && stored != null);
    }

    private static Optional<String> selectProfile(CliContext cli, Profiles profiles) {
        return profiles.select(CliDirectory.firstNonBlank(cli.profile, System.getenv("GRAMME_PROFILE")));
    }

    public static @Nullable String profileTokenFile(CliContext cli) {
        Profiles profiles = Profiles.open();
        return profiles.setting(selectProfile(cli, profiles).orElse(null), "token-file");
    }

    private static List<URI> parseEndpoints(String endpoints, String scheme) {
        return Stream.of(endpoints.split(",", -1))
                .map(endpoint -> parseAddress(endpoint, scheme, DATA_PORT))
                .toList();
    }

    private static Credentials credentials(CliContext cli, Profiles profiles, @Nullable String profile) {
        String tokenFile = profiles.setting(profile, "token-file");
        return new Credentials(
                normalizeToken(CliDirectory.firstNonBlank(
                        cli.token, System.getenv("GRAMME_TOKEN"), tokenFile == null ? null : readToken(tokenFile))),
                resolveFile(cli.ca, "GRAMME_CA", profiles.setting(profile, "ca")),
                resolveFile(cli.cert, "GRAMME_CERT", profiles.setting(profile, "cert")),
                resolveFile(cli.key, "GRAMME_KEY", profiles.setting(profile, "key")));
    }

    /** Allows spaces inside the token, because a token in a node's configuration may be a pass phrase. */
    private static @Nullable String normalizeToken(@Nullable String token) {
        try {
            return token == null ? null : CliDirectory.firstNonBlank(AccessTokenText.normalize(token, true));
        } catch (IllegalArgumentException e) {
            throw CommandFailure.usage(
                    String.valueOf(e.getMessage()), "check --token, GRAMME_TOKEN and the profile's token-file");
        }
    }

    private static @Nullable Path resolveFile(@Nullable String option, String variable, @Nullable String stored) {
        String name = CliDirectory.firstNonBlank(option, System.getenv(variable), stored);
        return name == null ? null : Path.of(name);
    }

    /** The access token, or {@code null}. */
    public @Nullable String token() {
        return credentials.token();
    }

    private static List<URI> localEndpoints() {
        return LocalClusterFile.read(CliDirectory.localCluster())
                .map(LocalClusterFile::dataAddresses)
                .orElseGet(() -> List.of(parseAddress(DEFAULT_ENDPOINT)));
    }

    /** Reads and validates an access token; {@code null} if the file is empty. */
    public static @Nullable String readValidToken(String file) {
        return normalizeToken(readToken(file));
    }

    /** Reads an access token from a file. */
    public static String readToken(String file) {
        try {
            return TextDecoding.decode(Files.readAllBytes(Path.of(file))).strip();
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "cannot read the token: " + FileErrors.ofSecretFile(file, e).getMessage());
        }
    }

    /** Parses a user-supplied address. */
    public static URI parseAddress(String text) {
        return parseAddress(text, HTTP, DATA_PORT);
    }

    static URI parseAddress(String text, String scheme, int port) {
        try {
            return NodeAddress.of(text, scheme, port);
        } catch (IllegalArgumentException e) {
            throw CommandFailure.usage(String.valueOf(e.getMessage()));
        }
    }
}
