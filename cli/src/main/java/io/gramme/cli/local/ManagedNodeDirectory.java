package io.gramme.cli.local;

import io.gramme.cli.api.Await;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ProcessStatus;
import io.gramme.common.text.FileErrors;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The directory of a node or backup agent that the CLI starts and stops, with its configuration, log and pid file. */
public record ManagedNodeDirectory(Path directory, String logName) {
    private static final int TAIL_BYTES = 16 << 10;
    private static final int LOG_LINES = 12;

    /** The time allowed for a graceful shutdown. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    public ManagedNodeDirectory(Path directory) {
        this(directory, "node.log");
    }

    public Path configFile() {
        return directory.resolve("gramme.yaml");
    }

    public Path logFile() {
        return directory.resolve(logName);
    }

    /** Holds the process id, its start time and the size of the log at that start, separated by spaces. */
    private Path pidFile() {
        return directory.resolve("pid");
    }

    /** The node's running process, whether the CLI, systemd or anyone else started it. */
    public Optional<ProcessHandle> process() {
        return managedProcess().or(() -> NodeProcesses.find(configFile()));
    }

    /**
     * The running process that the CLI started. Its start time guards against a reused process id. After a clock step
     * the start time differs, and the command line and working directory identify the process.
     */
    public Optional<ProcessHandle> managedProcess() {
        try {
            String[] fields = Files.readString(pidFile()).strip().split(" ", -1);
            Optional<ProcessHandle> process = ProcessHandle.of(Long.parseLong(fields[0]));
            return process.filter(ProcessStatus::isRunning)
                    .filter(candidate -> (startTime(candidate).equals(fields[1]) && runsInDirectory(candidate))
                            || NodeProcesses.isNodeInDirectory(candidate, directory));
        } catch (NoSuchFileException | NumberFormatException | ArrayIndexOutOfBoundsException missing) {
            return Optional.empty();
        } catch (IOException unreadable) {
            // The process may still be running. Failing is safer than starting a second one on the same directory.
            throw new CommandFailure(
                    ExitCodes.ERROR, FileErrors.describe(pidFile().toString(), unreadable));
        }
    }

    /**
     * Detects a copied directory, whose pid file refers to the original's process, by checking that process's working
     * directory. A directory without a pid file counts as a match, because a starting JVM briefly changes directory to
     * clean up stale files in {@code /tmp}.
     */
    private boolean runsInDirectory(ProcessHandle process) {
        try {
            return Files.isSameFile(Path.of("/proc", Long.toString(process.pid()), "cwd", "pid"), pidFile());
        } catch (IOException noPidFile) {
            return true;
        }
    }

    private static String startTime(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toString).orElse("-");
    }

    /**
     * Starts the node's process in its own session, so that Ctrl-C in this terminal does not stop it.
     *
     * @param environment defaults for variables that the CLI's own environment does not set
     */
    public void start(Map<String, String> environment) throws IOException {
        start(
                List.of(
                        "server",
                        "-c",
                        configFile().toString(),
                        "--log.file",
                        logFile().toString()),
                inherited -> environment.forEach(inherited::putIfAbsent));
    }

    /** Starts {@code gramme} with these arguments, after {@code environment} has edited the inherited variables. */
    public void start(List<String> arguments, Consumer<Map<String, String>> environment) throws IOException {
        List<String> command = new ArrayList<>(detachedFromTerminal(Path.of("/usr/bin/setsid")));
        command.add(launcher().toString());
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()));
        environment.accept(builder.environment());
        long logOffset = logFile().toFile().length();
        writePidFile(builder.start().toHandle(), logOffset);
    }

    /** Has the release that would start check the configuration. */
    public void requireValidConfiguration(String name) throws IOException {
        Process check = new ProcessBuilder(
                        launcher().toString(),
                        "config",
                        "check",
                        "--before-start",
                        "-c",
                        configFile().toString(),
                        "--log.file",
                        logFile().toString())
                .directory(directory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .start();
        String output = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (check.onExit().join().exitValue() != 0) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    name + " keeps running, because it would not start again: " + output.strip(),
                    "correct " + configFile() + ", and restart again");
        }
    }

    /** The start of a command that survives Ctrl-C. macOS has no setsid, but a JVM keeps ignoring ignored signals. */
    static List<String> detachedFromTerminal(Path setsid) {
        return Files.isExecutable(setsid)
                ? List.of(setsid.toString())
                : List.of("/bin/sh", "-c", "trap '' INT TSTP; exec \"$0\" \"$@\"");
    }

    void writePidFile(ProcessHandle process) throws IOException {
        writePidFile(process, 0);
    }

    private void writePidFile(ProcessHandle process, long logOffset) throws IOException {
        Files.writeString(pidFile(), process.pid() + " " + startTime(process) + " " + logOffset);
    }

    /** The start script of this distribution. */
    public static Path launcher() {
        String home = System.getProperty("gramme.home");
        if (home == null) {
            throw new CommandFailure(
                    ExitCodes.ERROR, "cannot locate the node's jars; start the CLI through bin/gramme");
        }
        return Path.of(home, "bin", "gramme");
    }

    /**
     * Stops the process, if it is running, and waits for it to exit.
     *
     * @param name the node's name, for messages
     * @param kill whether to use {@code kill -9} instead of a graceful shutdown
     * @return whether the process was running
     * @throws CommandFailure if the CLI did not start the process
     */
    public boolean stop(String name, boolean kill) throws IOException {
        return stop(name, kill, STOP_TIMEOUT);
    }

    /** Stops the process gracefully. A timeout can extend the time until it is killed, but not shorten it. */
    public boolean stop(String name, Duration timeout) throws IOException {
        return stop(name, false, timeout.compareTo(STOP_TIMEOUT) > 0 ? timeout : STOP_TIMEOUT);
    }

    private boolean stop(String name, boolean kill, Duration timeout) throws IOException {
        requireManagedProcess(name, "stop");
        Optional<ProcessHandle> process = managedProcess();
        if (process.isPresent()) {
            boolean signalled =
                    kill ? process.get().destroyForcibly() : process.get().destroy();
            if (!signalled && ProcessStatus.isRunning(process.get())) {
                throw new CommandFailure(
                        ExitCodes.ERROR,
                        "cannot send a signal to " + name + ", process "
                                + process.get().pid(),
                        "run the command as the user who started the node");
            }
            awaitExit(name, process.get(), timeout);
        }
        Files.deleteIfExists(pidFile());
        return process.isPresent();
    }

    /**
     * Fails if the node is running and the CLI did not start it. Its supervisor might restart it, or lose track of it.
     *
     * @param action the {@code systemctl} command to suggest
     */
    public void requireManagedProcess(String name, String action) {
        ProcessHandle unmanaged =
                managedProcess().isPresent() ? null : process().orElse(null);
        if (unmanaged == null) {
            return;
        }
        String service = NodeProcesses.systemdService(unmanaged).orElse(null);
        throw service == null
                ? new CommandFailure(
                        ExitCodes.CONFLICT,
                        name + " is running as process " + unmanaged.pid() + ", which the CLI did not start",
                        action + " it where it was started; kill " + unmanaged.pid() + " stops it gracefully")
                : new CommandFailure(
                        ExitCodes.CONFLICT,
                        name + " is running under systemd",
                        "sudo systemctl " + action + " " + service);
    }

    private static void awaitExit(String name, ProcessHandle process, Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (ProcessStatus.isRunning(process)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                process.destroyForcibly();
                throw new CommandFailure(
                        ExitCodes.ERROR, name + " did not stop within " + timeout.toSeconds() + " s and was killed");
            }
            Await.pause();
        }
    }

    /** The failure for a process that exited during startup, with the last lines that it logged. */
    public CommandFailure startupFailure(String name) {
        return new CommandFailure(
                ExitCodes.ERROR,
                name + " exited during startup:\n  " + String.join("\n  ", lastLines(LOG_LINES, startLogOffset())),
                "see the full log: " + logFile());
    }

    /** The offset in the log at which the latest start began; 0 if it is unknown. */
    private long startLogOffset() {
        try {
            String[] fields = Files.readString(pidFile()).strip().split(" ", -1);
            long offset = fields.length > 2 ? Long.parseLong(fields[2]) : 0;
            boolean wasRotated = offset > Files.size(logFile());
            return wasRotated ? 0 : offset;
        } catch (IOException | NumberFormatException unknown) {
            return 0;
        }
    }

    /** The last lines of the log; empty if there is no log. */
    public List<String> lastLines(int count) {
        return lastLines(count, 0);
    }

    private List<String> lastLines(int count, long minOffset) {
        try (RandomAccessFile file = new RandomAccessFile(logFile().toFile(), "r")) {
            long startOffset = Math.max(Math.min(minOffset, file.length()), file.length() - TAIL_BYTES);
            byte[] bytes = new byte[(int) (file.length() - startOffset)];
            file.seek(startOffset);
            file.readFully(bytes);
            List<String> lines =
                    new String(bytes, StandardCharsets.UTF_8).lines().toList();
            return lines.subList(Math.max(0, lines.size() - count), lines.size());
        } catch (IOException missing) {
            return List.of();
        }
    }
}
