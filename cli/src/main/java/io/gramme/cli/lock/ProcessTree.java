package io.gramme.cli.lock;

import io.gramme.cli.api.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A process and its descendants. The tree retains those that it has listed, because a process is no longer a
 * descendant after its parent has exited. One whose parent exited before any listing is not found. Not thread-safe.
 */
final class ProcessTree {
    static final Duration POLL_INTERVAL = Duration.ofMillis(25);

    /** Parents come before their children, so that a script cannot start its next step when a child is killed. */
    private final Set<ProcessHandle> processes = new LinkedHashSet<>();

    ProcessTree(ProcessHandle root) {
        processes.add(root);
    }

    /** Sends SIGTERM to all processes. */
    void terminate() {
        running().forEach(ProcessHandle::destroy);
    }

    /** Sends SIGKILL to all processes. */
    void kill() {
        running().forEach(ProcessHandle::destroyForcibly);
    }

    boolean isRunning() {
        return !running().isEmpty();
    }

    /** Returns whether all processes exited in time. */
    boolean awaitExit(Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (isRunning()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            Await.pause(POLL_INTERVAL);
        }
        return true;
    }

    private List<ProcessHandle> running() {
        refresh();
        return List.copyOf(processes);
    }

    /** Adds new descendants and removes the processes that have exited. */
    void refresh() {
        processes.removeIf(process -> !process.isAlive() || isZombie(process));
        for (ProcessHandle process : List.copyOf(processes)) {
            // Listing descendants reads the whole process table, so do it only for the roots.
            if (process.parent().filter(processes::contains).isEmpty()) {
                process.descendants().filter(child -> !isZombie(child)).forEach(processes::add);
            }
        }
    }

    /** Java considers a zombie alive. In a container without an init process, an orphan remains one forever. */
    private static boolean isZombie(ProcessHandle process) {
        try {
            Path file = Path.of("/proc", Long.toString(process.pid()), "stat");
            String stat = Files.readString(file, StandardCharsets.ISO_8859_1);
            return stat.startsWith(") Z", stat.lastIndexOf(')'));
        } catch (IOException unreadable) {
            return false;
        }
    }
}
