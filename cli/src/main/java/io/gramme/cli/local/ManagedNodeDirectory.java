package io.gramme.cli.local;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The directory of a node that the CLI starts and stops. It holds the configuration, log and pid file. */
public record ManagedNodeDirectory(Path directory) {
    private static final int TAIL_BYTES = 16 << 10;
    private static final int LOG_LINES = 12;

    /** The time allowed for a graceful shutdown. */
    private static final Duration STOPPING = Duration.ofSeconds(30);

    public Path configuration() {
        return directory.resolve("gramme.yaml");
    }

    public Path log() {
        return directory.resolve("node.log");
    }

    private Path pidFile() {
        return directory.resolve("pid");
    }

    /** The running process, if any. The start time guards against a reused process id. */
    public Optional<ProcessHandle> process() {
        try {
            String[] words = Files.readString(pidFile()).strip().split(" ", 2);
            Optional<ProcessHandle> process = ProcessHandle.of(Long.parseLong(words[0]));
            return process.filter(ProcessHandle::isAlive)
                    .filter(live -> started(live).equals(words[1]))
                    .filter(this::runsHere);
        } catch (NoSuchFileException | NumberFormatException | ArrayIndexOutOfBoundsException none) {
            return Optional.empty();
        } catch (IOException hidden) {
            // The process may still be running. Failing is safer than starting a second one on the same directory.
            throw new CommandFailure(ExitCodes.ERROR, FileErrors.words(pidFile().toString(), hidden));
        }
    }

    /**
     * Detects a copied directory, whose pid file refers to the original's process, by checking that process's working
     * directory. A directory without a pid file counts as a match, because a starting JVM briefly changes directory to
     * clean up stale files in {@code /tmp}.
     */
    private boolean runsHere(ProcessHandle process) {
        try {
            return Files.isSameFile(Path.of("/proc", Long.toString(process.pid()), "cwd", "pid"), pidFile());
        } catch (IOException notThere) {
            return true;
        }
    }

    private static String started(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toString).orElse("-");
    }

    /**
     * Starts the node's process in its own session, so that Ctrl-C in this terminal does not stop it.
     *
     * @param environment defaults for variables that the CLI's own environment does not set
     */
    public void start(Map<String, String> environment) throws IOException {
        List<String> command = new ArrayList<>();
        if (Files.isExecutable(Path.of("/usr/bin/setsid"))) {
            command.add("/usr/bin/setsid");
        }
        command.add(launcher().toString());
        command.addAll(List.of("server", "-c", configuration().toString(), "--log.file", log().toString()));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
        environment.forEach(builder.environment()::putIfAbsent);
        remember(builder.start().toHandle());
    }

    void remember(ProcessHandle process) throws IOException {
        Files.writeString(pidFile(), process.pid() + " " + started(process));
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
     * @param atOnce whether to use {@code kill -9} instead of a graceful shutdown
     */
    public void stop(String name, boolean atOnce) throws IOException {
        Optional<ProcessHandle> process = process();
        if (process.isPresent()) {
            boolean asked =
                    atOnce ? process.get().destroyForcibly() : process.get().destroy();
            if (!asked && process.get().isAlive()) {
                throw new CommandFailure(ExitCodes.ERROR, name + " cannot be sent the signal to stop");
            }
            awaitEnd(name, process.get());
        }
        Files.deleteIfExists(pidFile());
    }

    private static void awaitEnd(String name, ProcessHandle process) {
        try {
            process.onExit().get(STOPPING.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException slow) {
            process.destroyForcibly();
            throw new CommandFailure(
                    ExitCodes.ERROR, name + " did not stop within " + STOPPING.toSeconds() + " s and was killed");
        } catch (InterruptedException | ExecutionException stop) {
            throw new CommandFailure(ExitCodes.ERROR, "interrupted while " + name + " was stopping");
        }
    }

    /** The failure for a process that exited during startup, with the end of its log. */
    public CommandFailure ended(String name) {
        return new CommandFailure(
                ExitCodes.ERROR,
                name + " exited during startup:\n  " + String.join("\n  ", lastLines(LOG_LINES)),
                "see the full log: " + log());
    }

    /** The last lines of the log; empty if there is no log. */
    public List<String> lastLines(int count) {
        try (RandomAccessFile file = new RandomAccessFile(log().toFile(), "r")) {
            long from = Math.max(0, file.length() - TAIL_BYTES);
            byte[] bytes = new byte[(int) (file.length() - from)];
            file.seek(from);
            file.readFully(bytes);
            List<String> lines =
                    new String(bytes, StandardCharsets.UTF_8).lines().toList();
            return lines.subList(Math.max(0, lines.size() - count), lines.size());
        } catch (IOException none) {
            return List.of();
        }
    }
}
