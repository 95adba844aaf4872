package io.gramme.node.app;

import io.gramme.common.text.FileErrors;
import io.gramme.common.text.Redaction;
import io.gramme.common.text.TextDecoding;
import io.gramme.node.base.config.ConfigArguments;
import io.gramme.node.base.config.ConfigError;
import io.gramme.node.base.config.ConfigLoader;
import io.gramme.node.base.config.ConfigPrinter;
import io.gramme.node.base.config.ConfigResult;
import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigResult.Rejected;
import io.gramme.node.base.config.ConfigSources;
import io.gramme.node.base.config.ConfigSources.TextFile;
import io.gramme.node.base.config.GrammeConfig.Log;
import io.gramme.node.base.config.GrammeConfig.LogFormat;
import io.gramme.node.base.config.GrammeConfig.LogLevel;
import io.gramme.node.base.logging.Logging;
import io.gramme.node.base.runtime.nio.RotatingLogFile;
import io.gramme.node.base.runtime.nio.SystemClock;
import io.gramme.node.base.runtime.nio.ThreadExecutor;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.Security;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of a node's process.
 *
 * <ul>
 *   <li>{@code server [-c gramme.yaml] [--section.key VALUE ...]} runs one node.
 *   <li>{@code config check|print [--show-origin]} validates or prints the effective configuration.
 *   <li>{@code health} checks whether the node is ready.
 *   <li>{@code snapshot restore|export} turns snapshots into a data directory or into lines for an import.
 *   <li>{@code snapshot mark-restored} marks a data directory that was rolled back by other means.
 * </ul>
 *
 * <p>Exit codes: 0 after a requested stop, 1 if the node could not start or had to stop, 2 for a usage error.
 */
public final class Main {
    private static final String DEFAULT_FILE = "gramme.yaml";
    private static final String SHOW_ORIGIN = "--show-origin";
    /** Passed by {@code node restart}, which runs on the node's machine and as its user, so a warning is an error. */
    private static final String BEFORE_START = "--before-start";

    private static final Set<String> HELP_FLAGS = Set.of("--help", "-h");
    private static final String USAGE_TEXT = """
            usage: gramme server [-c gramme.yaml] [--section.key VALUE ...]
                   gramme config check|print [--show-origin] [-c gramme.yaml] [--section.key VALUE ...]
                   gramme health [-c gramme.yaml] [--section.key VALUE ...]
                   gramme snapshot restore SNAPSHOT DIRECTORY
                   gramme snapshot mark-restored DIRECTORY
                   gramme snapshot export SNAPSHOT... > FILE
            settings: docs/reference/configuration.md""";

    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int USAGE = 2;

    private Main() {}

    public static void main(String[] arguments) throws InterruptedException {
        // Loading Flight Recorder for Netty's events stalls an event loop for 100 ms on the first request.
        // -Dio.netty.jfr.enabled=true re-enables the events.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        // The Vert.x DNS client opens a UDP port on all addresses for each event loop. It is not needed: the node
        // resolves its peers itself, and passes names to Vert.x only for listening.
        System.getProperties().putIfAbsent("vertx.disableDnsResolver", "true");
        // Peers may restart with a new address. The node has its own DNS cache and refreshes it when needed, whereas
        // Java would cache results for 30 seconds.
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        // The default until a configuration is loaded. It keeps standard output free for command results.
        Logging.install(new Log(LogLevel.WARN, LogFormat.TEXT), System.err);
        List<String> remaining = new ArrayList<>(List.of(arguments));
        String command = remaining.isEmpty() ? "" : remaining.remove(0);
        if (isHelpRequest(arguments)) {
            System.out.println(USAGE_TEXT);
            return;
        }
        int code = switch (command) {
            case "server" -> server(remaining);
            case "config" -> config(remaining, System.out);
            case "health" -> health(remaining);
            case "snapshot" -> SnapshotCommand.run(remaining, new SystemClock(), System.out, System.err);
            default -> usage("'" + command + "' is not a node command");
        };
        if (code != OK) {
            System.exit(code);
        }
    }

    static boolean isHelpRequest(String... arguments) {
        return arguments.length > 0 && HELP_FLAGS.contains(arguments[arguments.length - 1]);
    }

    private static int usage(String problem) {
        System.err.println(Redaction.redact(problem));
        System.err.println(USAGE_TEXT);
        return USAGE;
    }

    private static int server(List<String> arguments) throws InterruptedException {
        HangupSignal hangup = HangupSignal.install();
        Map<String, String> pipes = new ConcurrentHashMap<>();
        ConfigResult result = load(arguments, pipes);
        if (result instanceof Rejected rejected) {
            System.err.println(ConfigError.formatAll(rejected.errors()));
            return FAILED;
        }
        Loaded loaded = (Loaded) result;
        try {
            RotatingLogFile logFile = openLogFile(loaded.config().log());
            ThreadExecutor writer = new ThreadExecutor(
                    "logging", 1, failure -> System.err.println("gramme: logging has stopped: " + failure));
            Logging.installQueued(loaded.config().log(), logFile == null ? System.err : logFile, writer::execute);
            ConfigWatch watch = new ConfigWatch(loaded);
            Reload reload = new Reload(() -> load(arguments), logFile, watch);
            Path file = Path.of(ConfigArguments.parse(arguments).file().orElse(DEFAULT_FILE));
            try {
                NodeProcess.run(loaded, Optional.of(file).filter(Files::isRegularFile), running -> {
                    hangup.setAction(() -> reload.apply(running));
                    watch.start(running, () -> load(arguments, pipes));
                });
            } finally {
                Logging.flush();
            }
            return OK;
        } catch (IOException fault) {
            System.err.println("gramme: " + FileErrors.describe(fault));
            return FAILED;
        } catch (InvalidPathException e) {
            System.err.println("gramme: node.dataDir " + loaded.config().node().dataDir()
                    + " is not a valid path in this locale: start the node with bin/gramme, or set LC_ALL=C.UTF-8");
            return FAILED;
        }
    }

    private static @Nullable RotatingLogFile openLogFile(Log log) throws IOException {
        if (log.file().isEmpty()) {
            return null;
        }
        try {
            return new RotatingLogFile(Path.of(log.file().get()), RotatingLogFile.NODE_LOG_BYTES);
        } catch (IOException | InvalidPathException fault) {
            throw new IOException("log.file cannot be opened: " + fault.getMessage(), fault);
        }
    }

    static int config(List<String> arguments, PrintStream out) {
        List<String> remaining = new ArrayList<>(arguments);
        String subcommand = remaining.isEmpty() ? "" : remaining.remove(0);
        boolean showOrigin = remaining.remove(SHOW_ORIGIN);
        boolean beforeStart = remaining.remove(BEFORE_START);
        if (!subcommand.equals("check") && !subcommand.equals("print")) {
            return usage("'config " + subcommand + "' is neither 'config check' nor 'config print'");
        }
        ConfigResult result = load(remaining);
        if (result instanceof Rejected rejected) {
            System.err.println(ConfigError.formatAll(rejected.errors()));
            return FAILED;
        }
        Loaded loaded = (Loaded) result;
        loaded.warnings().forEach(warning -> System.err.println("warning: " + warning));
        if (subcommand.equals("check")) {
            if (ConfigArguments.parse(remaining).file().isEmpty() && !Files.exists(Path.of(DEFAULT_FILE))) {
                System.err.println("warning: no file was checked, because this directory has no " + DEFAULT_FILE
                        + "; name one with -c, such as ~/.gramme/node/" + DEFAULT_FILE);
            }
            StartChecks checks = StartChecks.of(loaded.config());
            checks.warnings().forEach(warning -> System.err.println("warning: " + warning));
            if (!checks.errors().isEmpty()) {
                System.err.println(ConfigError.formatAll(checks.errors()));
                return FAILED;
            } else if (beforeStart && !checks.warnings().isEmpty()) {
                return FAILED;
            }
        }
        out.print(
                subcommand.equals("print")
                        ? ConfigPrinter.print(loaded.settings(), showOrigin)
                        : "the configuration is valid\n");
        if (subcommand.equals("print") && out.checkError()) {
            System.err.println("gramme: the configuration could not be written completely: the output disk is full,"
                    + " or the reading program has exited");
            return FAILED;
        }
        return OK;
    }

    private static int health(List<String> arguments) {
        List<String> withInsecure = new ArrayList<>(arguments);
        // The node may have been started with this flag, which is irrelevant to its health.
        withInsecure.add("--insecure");
        ConfigResult result = load(withInsecure);
        if (result instanceof Rejected rejected) {
            System.err.println(ConfigError.formatAll(rejected.errors()));
            return FAILED;
        }
        return HealthCommand.run(((Loaded) result).config(), System.out);
    }

    static ConfigResult load(List<String> arguments) {
        return load(arguments, new HashMap<>());
    }

    /** @param pipes the text of the sources that can be read only once, by path; this call adds those that it reads */
    private static ConfigResult load(List<String> arguments, Map<String, String> pipes) {
        ConfigArguments parsed = ConfigArguments.parse(arguments);
        if (!parsed.errors().isEmpty()) {
            return new Rejected(parsed.errors());
        }
        String name = parsed.file().orElse(DEFAULT_FILE);
        Optional<TextFile> file;
        try {
            file = pipes.containsKey(name)
                    ? Optional.of(new TextFile(name, pipes.get(name)))
                    : readConfigFile(name, parsed.file().isPresent());
            file.ifPresent(read -> keepIfPipe(name, read.text(), pipes));
        } catch (IOException fault) {
            return new Rejected(
                    List.of(new ConfigError("configuration", name, "command line", FileErrors.describe(name, fault))));
        }
        return ConfigLoader.load(new ConfigSources(
                file,
                System.getenv(),
                parsed.flags(),
                path -> pipes.containsKey(path) ? pipes.get(path) : keepIfPipe(path, readText(path), pipes),
                Optional.of(Instant.ofEpochMilli(new SystemClock().wallMillis()))));
    }

    private static String keepIfPipe(String path, String text, Map<String, String> pipes) {
        if (!Files.isRegularFile(Path.of(path))) {
            pipes.put(path, text);
        }
        return text;
    }

    /**
     * Reads a configuration file. The default file may be missing, but an unreadable file is an error; otherwise the
     * node would silently start with defaults.
     *
     * @param required whether the file was named explicitly
     */
    static Optional<TextFile> readConfigFile(String name, boolean required) throws IOException {
        try {
            return Optional.of(new TextFile(name, readText(name)));
        } catch (NoSuchFileException e) {
            if (required) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Reads a text file in any encoding that {@link TextDecoding} recognises. */
    static String readText(String path) throws IOException {
        return TextDecoding.decode(Files.readAllBytes(Path.of(path)));
    }
}
