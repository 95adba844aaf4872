package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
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
 * @param bases the data addresses, in the order to try them; at least one
 * @param admin the admin address, or {@code null} to discover it from the ring
 */
public record TargetCluster(List<URI> bases, @Nullable URI admin, Credentials credentials) {
    static final String DEFAULT_ENDPOINT = "http://127.0.0.1:7070";

    private static final String HTTP = "http";
    private static final String HTTPS = "https";
    private static final int DATA_PORT = 7070;
    private static final int ADMIN_PORT = 7071;

    static TargetCluster of(CliContext tool) {
        Profiles profiles = Profiles.open();
        Optional<String> profile = profiles.chosen(CliDirectory.first(tool.profile, System.getenv("GRAMME_PROFILE")));
        Credentials credentials = credentials(tool, profiles, profile.orElse(null));
        if (tool.key != null && credentials.cert() == null) {
            throw new CommandFailure(ExitCodes.USAGE, "--key has no effect without a certificate", "add --cert FILE");
        }
        // A CA or client certificate implies TLS.
        String scheme = credentials.areForTls() ? HTTPS : HTTP;
        String explicit = CliDirectory.first(
                String.join(",", tool.endpoints), tool.profile == null ? System.getenv("GRAMME_ENDPOINTS") : null);
        String stored = profiles.setting(profile.orElse(null), "endpoints");
        String endpoints = CliDirectory.first(explicit, stored);
        List<URI> bases = endpoints == null ? local() : bases(endpoints, scheme);
        // The profile's admin address must not redirect a command that names other nodes.
        String storedAdmin = profiles.setting(profile.orElse(null), "admin");
        if (storedAdmin != null && stored != null && Collections.disjoint(bases, bases(stored, scheme))) {
            storedAdmin = null;
        }
        String admin = CliDirectory.first(tool.admin, storedAdmin);
        return new TargetCluster(bases, admin == null ? null : base(admin, scheme, ADMIN_PORT), credentials);
    }

    private static List<URI> bases(String endpoints, String scheme) {
        return Stream.of(endpoints.split(",", -1))
                .map(each -> base(each, scheme, DATA_PORT))
                .toList();
    }

    private static Credentials credentials(CliContext tool, Profiles profiles, @Nullable String profile) {
        String tokenFile = profiles.setting(profile, "token-file");
        return new Credentials(
                trimmed(CliDirectory.first(
                        tool.token, System.getenv("GRAMME_TOKEN"), tokenFile == null ? null : read(tokenFile))),
                file(tool.ca, "GRAMME_CA", profiles.setting(profile, "ca")),
                file(tool.cert, "GRAMME_CERT", profiles.setting(profile, "cert")),
                file(tool.key, "GRAMME_KEY", profiles.setting(profile, "key")));
    }

    /** Allows spaces inside the token, because a token in a node's configuration may be a pass phrase. */
    private static @Nullable String trimmed(@Nullable String token) {
        try {
            return token == null ? null : CliDirectory.first(AccessTokenText.read(token, true));
        } catch (IllegalArgumentException invalid) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    String.valueOf(invalid.getMessage()),
                    "check --token, GRAMME_TOKEN and the profile's token-file");
        }
    }

    private static @Nullable Path file(@Nullable String option, String variable, @Nullable String stored) {
        String name = CliDirectory.first(option, System.getenv(variable), stored);
        return name == null ? null : Path.of(name);
    }

    /** The access token, or {@code null}. */
    public @Nullable String token() {
        return credentials.token();
    }

    private static List<URI> local() {
        return LocalClusterFile.read(CliDirectory.local())
                .map(LocalClusterFile::dataAddresses)
                .orElseGet(() -> List.of(base(DEFAULT_ENDPOINT)));
    }

    /** Reads an access token from a file. */
    public static String read(String file) {
        try {
            return TextDecoding.of(Files.readAllBytes(Path.of(file))).strip();
        } catch (IOException unreadable) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "cannot read the token: "
                            + FileErrors.ofSecretFile(file, unreadable).getMessage());
        }
    }

    /** Parses an address that a node advertised, using the scheme with which that node was reached. */
    public static URI parseAdvertised(String address, URI by) {
        return base(address, by.getScheme(), DATA_PORT);
    }

    /** The data addresses of a ring's live members, with the scheme with which a node was reached. */
    public static List<URI> liveMembers(JsonNode ring, URI by) {
        return ring.path("members")
                .valueStream()
                .filter(member -> member.path("state").asText().equals("alive"))
                .map(member -> parseAdvertised(member.path("data").asText(), by))
                .toList();
    }

    /** Parses a user-supplied address. */
    public static URI base(String text) {
        return base(text, HTTP, DATA_PORT);
    }

    private static URI base(String text, String scheme, int port) {
        try {
            return NodeAddress.of(text, scheme, port);
        } catch (IllegalArgumentException none) {
            throw new CommandFailure(ExitCodes.USAGE, String.valueOf(none.getMessage()));
        }
    }
}
