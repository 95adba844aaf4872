package io.gramme.cli.lock;

import io.gramme.cli.api.Await;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShutdownHook;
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
import java.util.stream.Stream;
import org.jline.utils.Signals;

/**
 * Runs one command for at most as long as a lease is valid, and then releases the lock. The calling thread does all the
 * work; a shutdown hook only requests termination and keeps the JVM running until that work is done.
 */
final class LeasedCommand {
    /** The cluster keeps a lock for 3 s after its TTL, of which 2 s allow for differences between clocks. */
    private static final Duration KILL_GRACE_PERIOD = Duration.ofSeconds(1);

    /** How often the command's descendants are listed, which reads the whole process table. */
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(1);

    /** A process that a signal ended has this exit code plus the signal's number. */
    private static final int SIGNAL_EXIT_BASE = 128;

    private final Console console;
    private final KeyName name;
    private final Lease lease;
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private volatile boolean terminating;

    LeasedCommand(Console console, KeyName name, Lease lease) {
        this.console = console;
        this.name = name;
        this.lease = lease;
    }

    /** Returns the exit code for the CLI. */
    int run(List<String> command) {
        ShutdownHook hook = new ShutdownHook("lock-run", () -> {
            terminating = true;
            Runtime.getRuntime().halt(exitCode.join());
        });
        // A terminal sends Ctrl-C to the command as well, which decides whether to exit.
        Object previousHandler = hasTerminal() ? Signals.register("INT", () -> {}) : null;
        try (hook) {
            console.detail("acquired " + name + " with token " + lease.token());
            exitCode.complete(supervise(start(command)));
        } catch (IOException cannotRun) {
            release();
            String reason =
                    Objects.requireNonNullElse(cannotRun.getCause(), cannotRun).getMessage();
            console.fail(new CommandFailure(ExitCodes.CANNOT_RUN, "cannot run '" + command.get(0) + "': " + reason));
            exitCode.complete(ExitCodes.CANNOT_RUN);
        } finally {
            exitCode.complete(ExitCodes.ERROR);
            if (previousHandler != null) {
                Signals.unregister("INT", previousHandler);
            }
        }
        return exitCode.join();
    }

    private static boolean hasTerminal() {
        return Stream.of("gramme.inTerminal", "gramme.terminal", "gramme.errTerminal")
                .anyMatch(Boolean::getBoolean);
    }

    private Process start(List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        Map<String, String> environment = builder.environment();
        environment.put("GRAMME_LOCK_TOKEN", Long.toString(lease.token()));
        // The start script may have changed the locale for Java. The command gets the user's own.
        String locale = System.getProperty("gramme.userLocale");
        if (locale != null) {
            environment.compute("LC_ALL", (variable, currentValue) -> locale.isEmpty() ? null : locale);
        }
        return builder.start();
    }

    private int supervise(Process process) {
        ProcessTree tree = new ProcessTree(process.toHandle());
        awaitExitOrLoss(process, tree);
        boolean valid = lease.isValid();
        boolean stopped = !valid && tree.isRunning();
        if (stopped) {
            stop(tree);
        }
        boolean lost = !release() || !valid;
        int commandExitCode = process.onExit().join().exitValue();
        if (lost) {
            reportLoss(stopped ? "the command was stopped" : "the command had already exited with " + commandExitCode);
        }
        report(commandExitCode, lost);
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
        boolean signalled = !process.isAlive() && process.exitValue() > SIGNAL_EXIT_BASE;
        if (signalled && tree.isRunning()) {
            console.note("a signal ended the command; keeping " + name + " until its child processes have exited");
        }
        boolean forwarded = false;
        while (lease.isValid() && (signalled || terminating) && tree.isRunning()) {
            if (terminating && !forwarded) {
                forwarded = true;
                tree.terminate();
            }
            Await.pause(ProcessTree.POLL_INTERVAL);
        }
    }

    private void stop(ProcessTree tree) {
        tree.terminate();
        if (tree.awaitExit(KILL_GRACE_PERIOD)) {
            return;
        }
        tree.kill();
        if (!tree.awaitExit(KILL_GRACE_PERIOD)) {
            console.warn("the lease on " + name + " was lost, but processes of the command are still running after"
                    + " SIGKILL; they may belong to another user");
        }
    }

    /** Releases the lock. Returns false if the cluster reports that it was no longer held under this lease. */
    private boolean release() {
        try {
            return lease.release().join();
        } catch (CompletionException e) {
            console.warn("could not release " + name + ", which will expire after its TTL: "
                    + Objects.requireNonNullElse(e.getCause(), e).getMessage());
            return true;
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
    private void report(int commandExitCode, boolean lost) {
        console.document(
                Json.object()
                        .put("bucket", name.bucket())
                        .put("name", name.key())
                        .put("token", Long.toString(lease.token()))
                        .put("exitCode", commandExitCode)
                        .put("lost", lost),
                () -> "");
    }
}
