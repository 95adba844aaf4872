package io.gramme.cli.lock;

import io.gramme.cli.api.Await;
import io.gramme.cli.command.ProcessStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A command's process and its descendants. The tree retains those that it has listed, because a process is no longer a
 * descendant after its parent has exited. An orphan that was never listed is found only by its {@link Marker}. Not
 * thread-safe.
 */
final class ProcessTree {
    static final Duration POLL_INTERVAL = Duration.ofMillis(25);

    /** The cluster keeps a lock for 3 s after its TTL, of which 2 s allow for differences between clocks. */
    private static final Duration KILL_GRACE_PERIOD = Duration.ofSeconds(1);

    /**
     * An environment variable that the processes of one command inherit. Only Linux shows it to other processes.
     *
     * @param variable its name, which is unique so that nested commands carry the markers of all their locks
     * @param sinceTicks a {@linkplain ProcessStatus#startTicks time} before the command started
     */
    record Marker(String variable, long sinceTicks) {
        static Marker create() {
            ProcessHandle self = ProcessHandle.current();
            return new Marker(
                    "_GRAMME_RUN_" + self.pid() + "_" + Long.toHexString(System.nanoTime()),
                    ProcessStatus.startTicks(self));
        }

        boolean isCarriedBy(ProcessHandle process) {
            // Reading the environment of a process that hangs on a disk can block, so skip all older processes.
            if (ProcessStatus.startTicks(process) < sinceTicks) {
                return false;
            }
            try {
                Path file = Path.of("/proc", Long.toString(process.pid()), "environ");
                return Files.readString(file, StandardCharsets.ISO_8859_1).contains(variable + "=");
            } catch (IOException unreadable) {
                return false;
            }
        }
    }

    /** Parents come before their children, so that a script cannot start its next step when a child is killed. */
    private final Set<ProcessHandle> processes = new LinkedHashSet<>();

    private final Marker marker;
    private final Consumer<List<ProcessHandle>> onChange;
    private List<ProcessHandle> reported;

    /** @param onChange receives the running processes, at once and whenever a listing finds them changed */
    ProcessTree(List<ProcessHandle> known, Marker marker, Consumer<List<ProcessHandle>> onChange) {
        this.marker = marker;
        this.onChange = onChange;
        processes.addAll(known);
        reported = known;
        onChange.accept(known);
    }

    /** Sends SIGTERM to all processes. */
    void terminate() {
        runningWithOrphans().forEach(ProcessHandle::destroy);
    }

    /** Sends SIGTERM to all processes, and SIGKILL after a grace period. Returns whether all have exited. */
    boolean stop() {
        terminate();
        // SIGKILL is repeated, because a process may start another one between the listing and the signal.
        return awaitExit(process -> {}) || awaitExit(ProcessHandle::destroyForcibly);
    }

    private boolean awaitExit(Consumer<ProcessHandle> whileRunning) {
        long deadlineNanos = System.nanoTime() + KILL_GRACE_PERIOD.toNanos();
        for (List<ProcessHandle> left = runningWithOrphans(); !left.isEmpty(); left = runningWithOrphans()) {
            left.forEach(whileRunning);
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            Await.pause(POLL_INTERVAL);
        }
        return true;
    }

    boolean isRunning() {
        refresh();
        return !processes.isEmpty();
    }

    /** Returns the running processes, after a search for orphans. */
    List<ProcessHandle> runningWithOrphans() {
        refresh();
        if (processes.addAll(
                ProcessHandle.allProcesses().filter(marker::isCarriedBy).toList())) {
            refresh();
        }
        return reported;
    }

    /** Adds new descendants and removes the processes that have exited. */
    void refresh() {
        processes.removeIf(process -> !ProcessStatus.isRunning(process));
        for (ProcessHandle process : List.copyOf(processes)) {
            // Listing descendants reads the whole process table, so do it only for the roots.
            if (process.parent().filter(processes::contains).isEmpty()) {
                process.descendants().filter(ProcessStatus::isRunning).forEach(processes::add);
            }
        }
        List<ProcessHandle> running = List.copyOf(processes);
        if (!running.equals(reported)) {
            reported = running;
            onChange.accept(running);
        }
    }
}
