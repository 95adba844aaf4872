package io.gramme.cli.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes node processes by their command line in {@code /proc}. Unlike a start time, which Linux derives from the
 * current time, the command line survives a clock step. Without {@code /proc}, no process is recognized.
 */
final class NodeProcesses {
    private static final String MAIN_CLASS = "io.gramme.node.app.Main";
    private static final Pattern SERVICE = Pattern.compile("/([^/\\n]*gramme[^/\\n]*)\\.service$", Pattern.MULTILINE);

    private NodeProcesses() {}

    /** Finds any process that runs a node with this configuration file. */
    static Optional<ProcessHandle> find(Path configuration) {
        return ProcessHandle.allProcesses()
                .filter(process -> serves(process, configuration))
                .findFirst();
    }

    /** Accepts only the JVM itself. A shell that wraps the start script has the same arguments and may outlive it. */
    private static boolean serves(ProcessHandle process, Path configuration) {
        try {
            List<String> arguments = arguments(process);
            Optional<String> named = configurationOf(arguments);
            if (named.isEmpty() || !arguments.contains(MAIN_CLASS)) {
                return false;
            }
            Path file = Path.of(named.get());
            // A process in a container sees other files under the same paths. Only its owner may inspect its root.
            Path root = Files.isReadable(entry(process, "root")) ? entry(process, "root") : Path.of("/");
            return Files.isSameFile(
                    file.isAbsolute()
                            ? Path.of(root + file.toString())
                            : entry(process, "cwd").resolve(file),
                    configuration);
        } catch (IOException | InvalidPathException goneOrHidden) {
            return false;
        }
    }

    /** Whether the process is a node whose working directory is this one, which also holds after a rename. */
    static boolean servesIn(ProcessHandle process, Path directory) {
        try {
            return configurationOf(arguments(process)).isPresent()
                    && Files.isSameFile(entry(process, "cwd"), directory);
        } catch (IOException goneOrHidden) {
            return false;
        }
    }

    /** The configuration file of a {@code gramme server} command line; empty for any other command. */
    static Optional<String> configurationOf(List<String> arguments) {
        int server = arguments.indexOf("server");
        String program = server < 1 ? "" : arguments.get(server - 1);
        if (!program.equals(MAIN_CLASS) && !program.endsWith("/gramme")) {
            return Optional.empty();
        }
        for (int i = server + 1; i < arguments.size(); i++) {
            String word = arguments.get(i);
            if (word.startsWith("--config=")) {
                return Optional.of(word.substring(word.indexOf('=') + 1));
            } else if ((word.equals("-c") || word.equals("--config")) && i + 1 < arguments.size()) {
                return Optional.of(arguments.get(i + 1));
            }
        }
        return Optional.of("gramme.yaml");
    }

    /** The systemd service that runs the process, if its name contains "gramme". */
    static Optional<String> service(ProcessHandle process) {
        try {
            return serviceIn(Files.readString(entry(process, "cgroup")));
        } catch (IOException goneOrHidden) {
            return Optional.empty();
        }
    }

    /** Ignores other services, such as cron or ssh, which merely contain the processes that users start through them. */
    static Optional<String> serviceIn(String controlGroups) {
        Matcher service = SERVICE.matcher(controlGroups);
        return service.find() ? Optional.of(service.group(1)) : Optional.empty();
    }

    /** {@code ProcessHandle.Info} reads only the first page of the command line, which the class path fills. */
    private static List<String> arguments(ProcessHandle process) throws IOException {
        return List.of(
                new String(Files.readAllBytes(entry(process, "cmdline")), StandardCharsets.UTF_8).split("\0", -1));
    }

    private static Path entry(ProcessHandle process, String name) {
        return Path.of("/proc", Long.toString(process.pid()), name);
    }
}
