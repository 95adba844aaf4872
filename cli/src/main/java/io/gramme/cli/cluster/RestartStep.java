package io.gramme.cli.cluster;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeTask;
import io.gramme.cli.api.Task;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShutdownHook;
import io.gramme.cli.output.Json;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Restarts one node while the rest of the cluster keeps serving. */
final class RestartStep {
    /** The timeout for the command, and again for readiness: a large store may take minutes to open. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    /** The time allowed for other nodes that were just restarted or just missed a probe. */
    private static final Duration OTHER_NODES_TIMEOUT = Duration.ofSeconds(30);

    /** The time allowed for the old process to exit, because the command may only have signalled it. */
    private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(1);

    private static final int QUOTED_OUTPUT_LINES = 3;

    private final CliContext tool;
    private final RestartStatusPoller poller;
    private final CommandTemplate command;

    RestartStep(CliContext tool, RestartStatusPoller poller, CommandTemplate command) {
        this.tool = tool;
        this.poller = poller;
        this.command = command;
    }

    /**
     * The result of a completed restart.
     *
     * @param oldVersion the previous release; empty if the node did not respond
     * @param newVersion the current release
     * @param seconds the time from the drain until all nodes were serving again
     */
    record Done(String oldVersion, String newVersion, long seconds) {}

    /** @throws CommandFailure at the first failure; if the old process is still running, it is undrained first */
    Done restart(String name) {
        Await.until(
                "another node is unavailable",
                ExitCodes.UNHEALTHY,
                OTHER_NODES_TIMEOUT,
                () -> RestartPlan.blocker(poller.poll(), name));
        RestartStatus before = statusOf(poller.poll(), name);
        long startNanos = System.nanoTime();
        ShutdownHook interrupted = new ShutdownHook("undrain", () -> undrainIfNotRestarted(name, seconds(startNanos)));
        try {
            if (before.isServing()) {
                tool.console().note(name + ": draining");
                runTask(name, "drain");
            }
            run(name, command.of(before.member()));
            awaitRestart(name, startNanos);
        } catch (CommandFailure failure) {
            undrainIfNotRestarted(name, seconds(startNanos));
            throw failure;
        } finally {
            interrupted.close();
        }
        RestartStatus now = statusOf(poller.poll(), name);
        Done done = new Done(before.version(), now.version(), Math.round(seconds(startNanos)));
        tool.console().note(name + ": serving again after " + done.seconds() + " s, release " + done.newVersion());
        return done;
    }

    private static RestartStatus statusOf(List<RestartStatus> all, String name) {
        return all.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(ExitCodes.CONFLICT, name + " is no longer a member"));
    }

    private void runTask(String name, String action) {
        Task task = NodeTask.run(tool, AdminClient.of(tool, name), "/v1/admin/" + action, Json.object());
        tool.console().detail(name + ": " + task.detailOr(""));
    }

    private void run(String name, String commandLine) {
        tool.console().note(name + ": " + commandLine);
        Deque<String> lastLines = new ArrayDeque<>();
        int code = CommandTemplate.run(commandLine, tool.timeoutOr(TIMEOUT), line -> {
            tool.console().note("  " + line);
            synchronized (lastLines) {
                lastLines.add(line);
                if (lastLines.size() > QUOTED_OUTPUT_LINES) {
                    lastLines.remove();
                }
            }
        });
        if (code != 0) {
            String problem = code < 0
                    ? "the command did not finish within " + CliContext.text(tool.timeoutOr(TIMEOUT))
                    : "the command exited with code " + code;
            synchronized (lastLines) {
                throw new CommandFailure(
                        ExitCodes.ERROR,
                        lastLines.isEmpty() ? problem : problem + ": " + String.join(" / ", lastLines));
            }
        }
    }

    private void awaitRestart(String name, long startNanos) {
        Await.until(name + " was not restarted by its command", ExitCodes.ERROR, EXIT_TIMEOUT, () -> {
            List<RestartStatus> all = pollOrEmpty();
            boolean stillRunning =
                    !all.isEmpty() && RestartPlan.isSameProcess(statusOf(all, name), seconds(startNanos));
            return stillRunning ? "the old process is still running" : "";
        });
        Await.until("not all nodes are serving", ExitCodes.UNHEALTHY, tool.timeoutOr(TIMEOUT), () -> {
            List<RestartStatus> all = pollOrEmpty();
            return all.isEmpty() ? "no node responds" : RestartPlan.missing(all, name);
        });
    }

    /** The status of all members; empty if no node responds. */
    private List<RestartStatus> pollOrEmpty() {
        try {
            return poller.poll();
        } catch (CommandFailure unavailable) {
            tool.console().detail(String.valueOf(unavailable.getMessage()));
            return List.of();
        }
    }

    private static double seconds(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /**
     * Undrains a node that was drained but not restarted. Synchronized, because Ctrl-C both fails the command and runs
     * the shutdown hook, so two threads may call it.
     */
    private synchronized void undrainIfNotRestarted(String name, double sinceSeconds) {
        try {
            RestartStatus now = statusOf(poller.poll(), name);
            if (!now.isServing() && RestartPlan.isSameProcess(now, sinceSeconds)) {
                runTask(name, "undrain");
                tool.console().note(name + ": was not restarted, and is serving clients again");
            }
        } catch (CommandFailure unavailable) {
            tool.console().detail(String.valueOf(unavailable.getMessage()));
        }
    }
}
