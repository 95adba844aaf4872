package io.gramme.cli.lock;

import io.gramme.cli.api.Await;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShutdownHook;
import io.gramme.cli.lock.ProcessTree.Marker;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.Json;
import io.gramme.client.Lease;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/**
 * Runs one command for at most as long as a lease is valid, and then releases the lock. The calling thread does all the
 * work; a shutdown hook only requests termination and keeps the JVM running until that work is done. If the JVM dies
 * instead, a {@link Watchdog} stops the command.
 */
final class LeasedCommand {
    /** How often the command's descendants are listed, which reads the whole process table. */
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(1);

    /** A process that a signal ended has this exit code plus the signal's number. */
    private static final int SIGNAL_EXIT_BASE = 128;

    private static final int MAX_SIGNAL = 64;

    /** A failed release is retried for this long, or for the TTL if that is shorter. */
    private static final Duration MAX_RELEASE_TIME = Duration.ofSeconds(30);

    private static final Duration RELEASE_PAUSE = Duration.ofMillis(500);

    private enum Release {
        RELEASED,
        /** The cluster reported that the lock was no longer held under this lease. */
        NOT_HELD,
        FAILED
    }

    private final Console console;
    private final KeyName name;
    private final Lease lease;
    private final Duration ttl;
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private volatile boolean terminating;

    LeasedCommand(Console console, KeyName name, Lease lease, Duration ttl) {
        this.console = console;
        this.name = name;
        this.lease = lease;
        this.ttl = ttl;
    }

    /** Returns the exit code for the CLI. */
    int run(List<String> command) {
        ShutdownHook hook = new ShutdownHook("lock-run", () -> {
            terminating = true;
            Runtime.getRuntime().halt(exitCode.join());
        });
        Marker marker = Marker.create();
        try (hook;
                CommandSignals signals = new CommandSignals(console);
                Watchdog watchdog = Watchdog.start(name.toString(), marker)) {
            console.detail("acquired " + name + " with token " + lease.token());
            Process process = start(command, marker, watchdog);
            ProcessTree tree = new ProcessTree(List.of(process.toHandle()), marker, watchdog::watch);
            signals.forwardTo(process);
            exitCode.complete(supervise(process, tree, watchdog));
        } catch (IOException cannotRun) {
            release();
            String reason =
                    Objects.requireNonNullElse(cannotRun.getCause(), cannotRun).getMessage();
            console.fail(new CommandFailure(ExitCodes.CANNOT_RUN, "cannot run '" + command.get(0) + "': " + reason));
            exitCode.complete(ExitCodes.CANNOT_RUN);
        } finally {
            exitCode.complete(ExitCodes.ERROR);
        }
        return exitCode.join();
    }

    private Process start(List<String> command, Marker marker, Watchdog watchdog) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        Map<String, String> environment = builder.environment();
        CommandEnvironment.restore(environment);
        environment.put("GRAMME_LOCK_TOKEN", Long.toString(lease.token()));
        environment.put(marker.variable(), "1");
        try {
            return builder.start();
        } catch (IOException cannotRun) {
            watchdog.dismiss();
            throw cannotRun;
        }
    }

    private int supervise(Process process, ProcessTree tree, Watchdog watchdog) {
        awaitExitOrLoss(process, tree);
        List<ProcessHandle> remaining = tree.runningWithOrphans();
        boolean valid = lease.isValid();
        boolean stopped = !valid && !remaining.isEmpty();
        if (stopped && !tree.stop()) {
            console.warn("the lease on " + name + " was lost, but processes of the command are still running after"
                    + " SIGKILL; they may belong to another user");
        } else if (valid && !remaining.isEmpty()) {
            console.warn("the command has exited, but processes that it started are still running, without the lock "
                    + name + ": pid "
                    + remaining.stream().map(left -> Long.toString(left.pid())).collect(Collectors.joining(", "))
                    + "; make the command wait for them if they need the lock");
        }
        watchdog.dismiss();
        Release release = release();
        boolean lost = release == Release.NOT_HELD || !valid;
        int commandExitCode = process.onExit().join().exitValue();
        if (lost) {
            reportLoss(stopped ? "the command was stopped" : "the command had already exited with " + commandExitCode);
        }
        report(commandExitCode, lost, release == Release.RELEASED);
        return lost ? ExitCodes.LOCK_LOST : commandExitCode;
    }

    /**
     * After a signal, waits for the command's descendants too. A signal to the whole process group can end the command
     * before this process receives it, so the tree must know them in advance.
     */
    private void awaitExitOrLoss(Process process, ProcessTree tree) {
        long lastRefreshNanos = System.nanoTime();
        while (lease.isValid() && process.isAlive() && !terminating) {
            if (System.nanoTime() - lastRefreshNanos > REFRESH_INTERVAL.toNanos()) {
                tree.refresh();
                lastRefreshNanos = System.nanoTime();
            }
            Await.pause(ProcessTree.POLL_INTERVAL);
        }
        // Java cannot distinguish a signal from an exit with the same code, by which shells pass a signal on.
        int signal = process.isAlive() ? 0 : process.exitValue() - SIGNAL_EXIT_BASE;
        boolean signalled = signal > 0 && signal <= MAX_SIGNAL;
        if (signalled && tree.isRunning()) {
            console.note("the command ended with code " + process.exitValue() + ", as after a signal; keeping " + name
                    + " until its child processes have exited");
        }
        boolean forwarded = false;
        while (lease.isValid()
                && (terminating ? !tree.runningWithOrphans().isEmpty() : signalled && tree.isRunning())) {
            if (terminating && !forwarded) {
                forwarded = true;
                tree.terminate();
            }
            Await.pause(ProcessTree.POLL_INTERVAL);
        }
    }

    private Release release() {
        // The lock of a lost lease is about to expire, so one attempt is enough.
        long retryNanos = lease.isValid() ? Math.min(ttl.toNanos(), MAX_RELEASE_TIME.toNanos()) : 0;
        long deadlineNanos = System.nanoTime() + retryNanos;
        for (boolean isRetry = false; ; isRetry = true) {
            try {
                // If a retry finds the lock gone, an earlier attempt was applied or the lock has expired since.
                return lease.release().join() || isRetry ? Release.RELEASED : Release.NOT_HELD;
            } catch (CompletionException e) {
                if (System.nanoTime() - deadlineNanos >= 0) {
                    console.warn("could not release " + name + ", which may stay held until its TTL has passed: "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage());
                    console.suggestNext("gramme lock break " + name.toCliArguments());
                    return Release.FAILED;
                }
                if (!isRetry) {
                    console.note("releasing " + name + " failed; retrying");
                }
                Await.pause(RELEASE_PAUSE);
            }
        }
    }

    private void reportLoss(String effect) {
        console.fail(new CommandFailure(
                ExitCodes.LOCK_LOST,
                "lost the lease on " + name + ": the lock was broken, or could not be renewed within its TTL; "
                        + effect,
                "check the command's work, because another holder may have overlapped with it"));
    }

    /** In table format, stdout carries only the command's own output. */
    private void report(int commandExitCode, boolean lost, boolean released) {
        console.document(
                Json.object()
                        .put("bucket", name.bucket())
                        .put("name", name.key())
                        .put("token", Long.toString(lease.token()))
                        .put("exitCode", commandExitCode)
                        .put("lost", lost)
                        .put("released", released),
                () -> "");
    }
}
