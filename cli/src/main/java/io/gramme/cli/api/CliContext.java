package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.NodeHttp.ReadTimeouts;
import io.gramme.cli.command.AmountConverters;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CliVersion;
import io.gramme.cli.output.Console;
import io.gramme.common.text.Units;
import java.io.PrintStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The root command: the global options, and the console, target cluster and HTTP client derived from them. */
@Command(
        name = "gramme",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = CliVersion.class,
        synopsisSubcommandLabel = "COMMAND",
        sortOptions = false,
        description = "The CLI of Gramme, a leaderless key-value store. Manages data, clusters and local nodes.")
public final class CliContext {
    @Option(
            names = {"-e", "--endpoints"},
            split = ",",
            scope = ScopeType.INHERIT,
            paramLabel = "URL",
            description = "Data addresses of nodes (default: GRAMME_ENDPOINTS, the profile, the local cluster, else "
                    + TargetCluster.DEFAULT_ENDPOINT + ").")
    public List<String> endpoints = new ArrayList<>();

    @Option(
            names = "--admin",
            scope = ScopeType.INHERIT,
            paramLabel = "URL",
            description = "Admin address of a node (default: discovered through the data address).")
    public @Nullable String admin;

    @Option(
            names = {"-o", "--output"},
            scope = ScopeType.INHERIT,
            paramLabel = "FORMAT",
            description = "Output format: table, json, yaml or ndjson (default: table).")
    public Console.Format format = Console.Format.table;

    @Option(
            names = "--no-color",
            scope = ScopeType.INHERIT,
            description = "Disables coloured output, as NO_COLOR does.")
    boolean noColor;

    @Option(
            names = {"-q", "--quiet"},
            scope = ScopeType.INHERIT,
            description = "Prints only data and errors.")
    public boolean quiet;

    @Option(
            names = {"-v", "--verbose"},
            scope = ScopeType.INHERIT,
            description = "Prints more detail.")
    public boolean verbose;

    @Option(
            names = "--timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "TIME",
            converter = AmountConverters.Time.class,
            description = "Timeout, such as 500ms, 2s or 1m.")
    public @Nullable String timeout;

    @Option(
            names = {"-y", "--yes"},
            scope = ScopeType.INHERIT,
            description = "Skips confirmation prompts.")
    public boolean yes;

    @Option(
            names = {"-p", "--profile"},
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description = "Connection profile to use (default: GRAMME_PROFILE, else the active profile).")
    public @Nullable String profile;

    @Option(
            names = "--token",
            scope = ScopeType.INHERIT,
            paramLabel = "TOKEN",
            description = "Access token (default: GRAMME_TOKEN, else the profile's token file).")
    public @Nullable String token;

    @Option(
            names = "--ca",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "CA certificate for verifying nodes, PEM (default: GRAMME_CA, the profile, else Java's"
                    + " trust store).")
    @Nullable
    String ca;

    @Option(
            names = "--cert",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Client certificate for mutual TLS, PEM (default: GRAMME_CERT, else the profile).")
    @Nullable
    String cert;

    @Option(
            names = "--key",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Private key of the client certificate, PEM (default: GRAMME_KEY, the profile, else the"
                    + " --cert file).")
    public @Nullable String key;

    private final Console console;
    private final EndpointOrder endpointOrder = new EndpointOrder(new MemberGuard());
    private final ReadTimeouts readTimeouts;
    private @Nullable TargetCluster target;
    private @Nullable List<URI> baseUris;

    /**
     * Creates the root command.
     *
     * @param out the stream for data
     * @param err the stream for all other output
     */
    public CliContext(PrintStream out, PrintStream err) {
        this(out, err, ReadTimeouts.USUAL);
    }

    public CliContext(PrintStream out, PrintStream err, ReadTimeouts readTimeouts) {
        this.readTimeouts = readTimeouts;
        this.console = new Console(out, err, () -> new Console.Options(format, quiet, verbose, noColor));
    }

    public Console console() {
        return console;
    }

    /** A new instance for one command of a shell, with the same streams and the same default output format. */
    public CliContext forShellCommand() {
        CliContext copy = new CliContext(console.out(), console.err(), readTimeouts);
        copy.format = format;
        return copy;
    }

    /**
     * Takes the options that this command did not set from the shell that runs it. A command that names a profile
     * inherits no connection options, because they would override that profile.
     */
    public void inherit(CliContext shell) {
        if (profile == null) {
            profile = shell.profile;
            admin = admin == null && endpoints.isEmpty() ? shell.admin : admin;
            endpoints = endpoints.isEmpty() ? shell.endpoints : endpoints;
            token = CliDirectory.firstNonBlank(token, shell.token);
            ca = CliDirectory.firstNonBlank(ca, shell.ca);
            key = cert == null ? CliDirectory.firstNonBlank(key, shell.key) : key;
            cert = CliDirectory.firstNonBlank(cert, shell.cert);
        }
        timeout = CliDirectory.firstNonBlank(timeout, shell.timeout);
        quiet |= shell.quiet;
        verbose |= shell.verbose;
        noColor |= shell.noColor;
        yes |= shell.yes;
    }

    /** The value of {@code --timeout}, or the given default. */
    public Duration timeoutOr(Duration defaultTimeout) {
        return timeout == null ? defaultTimeout : Duration.ofMillis(Units.parseMillis(timeout));
    }

    /** Formats a duration in the syntax of {@code --timeout}. */
    public static String formatDuration(Duration duration) {
        long millis = duration.toMillis();
        return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
    }

    /** The target cluster. Resolved lazily, so that commands that need no cluster read no files. */
    public TargetCluster target() {
        TargetCluster resolved = target;
        if (resolved == null) {
            resolved = TargetCluster.of(this);
            target = resolved;
        }
        return resolved;
    }

    /**
     * The data addresses to try, in this order. Those of a profile follow the ring, which the first call fetches.
     * {@link #target} has the addresses as they were configured.
     */
    public List<URI> baseUris() {
        List<URI> located = baseUris;
        if (located == null) {
            if (target().isFromProfile()) {
                located = new KnownMembers(target().baseUris(), CliDirectory.directory())
                        .locate(http(), target().admin());
            } else {
                located = target().baseUris();
                endpointOrder.guard().configure(located, target().admin());
            }
            baseUris = located;
        }
        return located;
    }

    /** Sends a request to the first endpoint that serves it. */
    public CliResponse send(CliRequest request) {
        return http().send(baseUris(), request);
    }

    /**
     * Learns the cluster's id, so that a long command fails if its endpoints are switched to another cluster. If no
     * endpoint responds promptly, a later call tries again.
     */
    public void pinCluster() {
        for (URI baseUri : baseUris()) {
            if (!endpointOrder.guard().knowsCluster()) {
                http().fetchRing(baseUri);
            }
        }
    }

    /** Returns the document at a path of the data port, or fails. */
    public JsonNode fetch(String path) {
        return send(CliRequest.get(path)).orFail().json();
    }

    /** An HTTP client with the deadline of {@code --timeout}, 5 s by default. */
    public NodeHttp http() {
        return http(Duration.ofSeconds(5));
    }

    /** An HTTP client with the deadline of {@code --timeout}, or the given default. */
    public NodeHttp http(Duration defaultTimeout) {
        return new NodeHttp(timeoutOr(defaultTimeout), target().credentials(), endpointOrder, readTimeouts);
    }

    /** An HTTP client for the polls of a command whose {@code --timeout} limits the whole wait. */
    public NodeHttp pollingHttp(Duration pollTimeout) {
        return new NodeHttp(
                pollTimeout, target().credentials(), new EndpointOrder(endpointOrder.guard()), readTimeouts);
    }
}
