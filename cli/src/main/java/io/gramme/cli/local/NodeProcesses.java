package io.gramme.cli.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collections;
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
    private static final Pattern SERVICE_PATTERN =
            Pattern.compile("/([^/\\n]*gramme[^/\\n]*)\\.service$", Pattern.MULTILINE);

    private NodeProcesses() {}

    /** Finds any process that runs a node with this configuration file. */
    static Optional<ProcessHandle> find(Path configFile) {
        return ProcessHandle.allProcesses()
                .filter(process -> isNodeWithConfig(process, configFile))
                .findFirst();
    }

    /** Accepts only the JVM itself. A shell that wraps the start script has the same arguments and may outlive it. */
    private static boolean isNodeWithConfig(ProcessHandle process, Path configFile) {
        try {
            List<String> arguments = arguments(process);
            Optional<String> configArgument = configFileOf(arguments);
            if (configArgument.isEmpty() || !arguments.contains(MAIN_CLASS)) {
                return false;
            }
            Path file = Path.of(configArgument.get());
            // A process in a container sees other files under the same paths. Only its owner may inspect its root.
            Path root = Files.isReadable(procFile(process, "root")) ? procFile(process, "root") : Path.of("/");
            return Files.isSameFile(
                    file.isAbsolute()
                            ? Path.of(root + file.toString())
                            : procFile(process, "cwd").resolve(file),
                    configFile);
        } catch (IOException | InvalidPathException inaccessible) {
            return false;
        }
    }

    /** Whether the process is a node or backup agent whose working directory is this one, even after a rename. */
    static boolean isNodeInDirectory(ProcessHandle process, Path directory) {
        try {
            List<String> arguments = arguments(process);
            boolean isAgent = Collections.indexOfSubList(arguments, List.of("backup", "run")) >= 0;
            return (isAgent || configFileOf(arguments).isPresent())
                    && Files.isSameFile(procFile(process, "cwd"), directory);
        } catch (IOException inaccessible) {
            return false;
        }
    }

    /** The configuration file of a {@code gramme server} command line; empty for any other command. */
    static Optional<String> configFileOf(List<String> arguments) {
        int serverIndex = arguments.indexOf("server");
        String program = serverIndex < 1 ? "" : arguments.get(serverIndex - 1);
        if (!program.equals(MAIN_CLASS) && !program.endsWith("/gramme")) {
            return Optional.empty();
        }
        for (int i = serverIndex + 1; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (argument.startsWith("--config=")) {
                return Optional.of(argument.substring(argument.indexOf('=') + 1));
            } else if ((argument.equals("-c") || argument.equals("--config")) && i + 1 < arguments.size()) {
                return Optional.of(arguments.get(i + 1));
            }
        }
        return Optional.of("gramme.yaml");
    }

    /** The systemd service that runs the process, if its name contains "gramme". */
    static Optional<String> systemdService(ProcessHandle process) {
        try {
            return parseService(Files.readString(procFile(process, "cgroup")));
        } catch (IOException inaccessible) {
            return Optional.empty();
        }
    }

    /**
     * Ignores other services, such as cron or ssh, which merely contain the processes that users start through them.
     */
    static Optional<String> parseService(String controlGroups) {
        Matcher matcher = SERVICE_PATTERN.matcher(controlGroups);
        return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    /** {@code ProcessHandle.Info} reads only the first page of the command line, which the class path fills. */
    private static List<String> arguments(ProcessHandle process) throws IOException {
        return List.of(
                new String(Files.readAllBytes(procFile(process, "cmdline")), StandardCharsets.UTF_8).split("\0", -1));
    }

    private static Path procFile(ProcessHandle process, String name) {
        return Path.of("/proc", Long.toString(process.pid()), name);
    }
}
