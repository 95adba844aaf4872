package io.gramme.bench.scale;

import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/**
 * Gives the measured servers one core and all clients another, so that a figure does not include the operating
 * system's queue for a shared core. Processes and threads inherit the core of the thread that starts them.
 */
final class Cores {
    private static final String SERVERS = "0";
    private static final String CLIENTS = "1";

    private Cores() {}

    /** Runs a task that starts servers. Afterwards, this process and all that it starts use the clients' core. */
    static <T> T startServers(Callable<T> task) throws Exception {
        NodeUsage.run("taskset", "-pc", SERVERS, threadId());
        try {
            return task.call();
        } finally {
            move(ProcessHandle.current().pid(), CLIENTS);
        }
    }

    /** Lends a running server the clients' core too, so that its JIT compilers finish sooner. */
    static void share(long pid) throws IOException, InterruptedException {
        move(pid, SERVERS + "," + CLIENTS);
    }

    /** Ends {@link #share}. */
    static void confine(long pid) throws IOException, InterruptedException {
        move(pid, SERVERS);
    }

    /** The command fails if a thread ends while it runs, so it is repeated once. */
    private static void move(long pid, String cores) throws IOException, InterruptedException {
        try {
            NodeUsage.run("taskset", "-apc", cores, Long.toString(pid));
        } catch (IOException e) {
            NodeUsage.run("taskset", "-apc", cores, Long.toString(pid));
        }
    }

    /** Runs a task whose threads must not wait for other clients. Real-time priority needs root. */
    static <T> T withPriority(Callable<T> task) throws Exception {
        NodeUsage.run("chrt", "--fifo", "-p", "1", threadId());
        try {
            return task.call();
        } finally {
            NodeUsage.run("chrt", "--other", "-p", "0", threadId());
        }
    }

    private static String threadId() throws IOException {
        return String.valueOf(
                Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName());
    }
}
