package io.gramme.cli.lock;

import io.gramme.cli.lock.ProcessTree.Marker;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stops the command of {@code lock run} if the CLI dies, whatever the cause. Not thread-safe.
 *
 * <p>The watchdog is a shell that reads a pipe from the CLI, on which each line has a time and the ids of the command's
 * processes. The kernel closes the pipe when the CLI dies. The shell then runs {@link #main} in a new JVM, which stops
 * the processes exactly as after a lost lease. If that fails, the shell kills the listed processes itself.
 */
final class Watchdog implements AutoCloseable {
    /** The script names neither Java nor Gramme, so that killing processes by those names spares it. */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM USR1 USR2
            while read -r line; do listing=$line; done
            "$_JVM" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx64m $_MAIN $listing || kill -s KILL ${listing#* }
            """;

    private static final String SETSID = "/usr/bin/setsid";
    private static final String LOCK_VARIABLE = "_LOCK";

    private final Process shell;
    private final PrintStream pipe;

    private Watchdog(Process shell) {
        this.shell = shell;
        this.pipe = new PrintStream(shell.getOutputStream(), true, StandardCharsets.US_ASCII);
    }

    /** Must be called before the command starts. */
    static Watchdog start(String lockName, Marker marker) throws IOException {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT));
        // In its own session, the watchdog survives a SIGKILL to the CLI's process group.
        if (Files.isExecutable(Path.of(SETSID))) {
            command.add(0, SETSID);
        }
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(Redirect.DISCARD).redirectError(Redirect.INHERIT);
        Map<String, String> environment = builder.environment();
        environment.put("_JVM", System.getProperty("java.home") + "/bin/java");
        environment.put("CLASSPATH", System.getProperty("java.class.path"));
        environment.put("_MAIN", Watchdog.class.getName() + " " + marker.variable() + " " + marker.sinceTicks());
        environment.put(LOCK_VARIABLE, lockName.replace('\0', '?'));
        Watchdog watchdog = new Watchdog(builder.start());
        watchdog.watch(List.of());
        return watchdog;
    }

    /** Replaces the list of the command's processes. */
    void watch(List<ProcessHandle> processes) {
        String ids = processes.stream().map(process -> " " + process.pid()).collect(Collectors.joining());
        pipe.println(Instant.now() + ids);
    }

    /** Ends the watchdog without stopping any process. */
    void dismiss() {
        shell.toHandle().destroyForcibly();
        shell.onExit().join();
    }

    /** Stops the command, unless the watchdog was dismissed. */
    @Override
    public void close() {
        pipe.close();
        shell.onExit().join();
    }

    /** @param arguments the two components of the marker, the time of the last listing, and its process ids */
    public static void main(String[] arguments) {
        Marker marker = new Marker(arguments[0], Long.parseLong(arguments[1]));
        // Linux reports start times with a precision of a second.
        Instant listedAt = Instant.parse(arguments[2]).plusSeconds(1);
        List<ProcessHandle> listed = Stream.of(arguments)
                .skip(3)
                .flatMap(id -> ProcessHandle.of(Long.parseLong(id)).stream())
                // A process that started after the listing has reused the id.
                .filter(process ->
                        !process.info().startInstant().orElse(listedAt).isAfter(listedAt))
                .toList();
        ProcessTree tree = new ProcessTree(listed, marker, running -> {});
        if (!tree.runningWithOrphans().isEmpty()) {
            String effect = tree.stop()
                    ? "so its command was stopped; the lock expires after its TTL"
                    : "and processes of its command are still running after SIGKILL; they may belong to another user";
            System.err.println("gramme: lock run " + System.getenv(LOCK_VARIABLE) + " ended unexpectedly, " + effect);
        }
    }
}
