package io.gramme.cli.cluster;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeTask;
import io.gramme.cli.api.StopPermission;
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

    private final CliContext cli;
    private final RestartStatusPoller poller;
    private final CommandTemplate template;
    private final boolean force;

    RestartStep(CliContext cli, RestartStatusPoller poller, CommandTemplate template, boolean force) {
        this.cli = cli;
        this.poller = poller;
        this.template = template;
        this.force = force;
    }

    /**
     * The result of a completed restart.
     *
     * @param oldVersion the previous release; empty if the node did not respond
     * @param newVersion the current release
     * @param seconds the time from the drain until all nodes were serving again
     */
    record Result(String oldVersion, String newVersion, long seconds) {}

    /** @throws CommandFailure at the first failure; if the old process is still running, it is undrained first */
    Result restart(String name) {
        Await.until(
                "another node is unavailable",
                ExitCodes.UNHEALTHY,
                OTHER_NODES_TIMEOUT,
                () -> RestartPlan.describeBlocker(poller.poll(), name));
        RestartStatus before = statusOf(poller.poll(), name);
        requireSafeRestart(before);
        long startNanos = System.nanoTime();
        ShutdownHook undrainHook =
                new ShutdownHook("undrain", () -> undrainIfNotRestarted(name, secondsSince(startNanos)));
        try {
            if (before.isServing()) {
                cli.console().note(name + ": draining");
                runTask(name, "drain");
                // Delivering the hints can take minutes.
                requireSafeRestart(before);
            }
            runCommand(name, template.expand(before.member()));
            awaitRestart(name, startNanos);
        } catch (CommandFailure failure) {
            undrainIfNotRestarted(name, secondsSince(startNanos));
            throw failure;
        } finally {
            undrainHook.close();
        }
        RestartStatus after = statusOf(poller.poll(), name);
        Result result = new Result(before.version(), after.version(), Math.round(secondsSince(startNanos)));
        cli.console().note(name + ": serving again after " + result.seconds() + " s, release " + result.newVersion());
        return result;
    }

    /** The restart of a node that responds neither to this command nor to the cluster can make nothing worse. */
    private void requireSafeRestart(RestartStatus node) {
        if (!force && (node.uptimeSeconds() >= 0 || node.member().isAlive())) {
            StopPermission.require(() -> StopPermission.refusalOfRestart(AdminClient.of(cli, node.name())));
        }
    }

    private static RestartStatus statusOf(List<RestartStatus> statuses, String name) {
        return statuses.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(ExitCodes.CONFLICT, name + " is no longer a member"));
    }

    private void runTask(String name, String action) {
        Task task = NodeTask.run(cli, AdminClient.of(cli, name), "/v1/admin/" + action, Json.object());
        cli.console().detail(name + ": " + task.detailOr(""));
    }

    private void runCommand(String name, String commandLine) {
        cli.console().note(name + ": " + commandLine);
        Deque<String> lastLines = new ArrayDeque<>();
        int exitCode = CommandTemplate.run(commandLine, cli.timeoutOr(TIMEOUT), line -> {
            cli.console().note("  " + line);
            synchronized (lastLines) {
                lastLines.add(line);
                if (lastLines.size() > QUOTED_OUTPUT_LINES) {
                    lastLines.remove();
                }
            }
        });
        if (exitCode != 0) {
            String problem = exitCode < 0
                    ? "the command did not finish within " + CliContext.formatDuration(cli.timeoutOr(TIMEOUT))
                    : "the command exited with code " + exitCode;
            synchronized (lastLines) {
                throw new CommandFailure(
                        ExitCodes.ERROR,
                        lastLines.isEmpty() ? problem : problem + ": " + String.join(" / ", lastLines));
            }
        }
    }

    private void awaitRestart(String name, long startNanos) {
        Await.until(name + " was not restarted by its command", ExitCodes.ERROR, EXIT_TIMEOUT, () -> {
            List<RestartStatus> statuses = pollOrEmpty();
            boolean stillRunning = !statuses.isEmpty()
                    && RestartPlan.isSameProcess(statusOf(statuses, name), secondsSince(startNanos));
            return stillRunning ? "the old process is still running" : "";
        });
        Await.until("not all nodes are serving", ExitCodes.UNHEALTHY, cli.timeoutOr(TIMEOUT), () -> {
            List<RestartStatus> statuses = pollOrEmpty();
            return statuses.isEmpty() ? "no node responds" : RestartPlan.describeNotServing(statuses, name);
        });
    }

    /** The status of all members; empty if no node responds. */
    private List<RestartStatus> pollOrEmpty() {
        try {
            return poller.poll();
        } catch (CommandFailure unavailable) {
            cli.console().detail(String.valueOf(unavailable.getMessage()));
            return List.of();
        }
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /**
     * Undrains a node that was drained but not restarted. Synchronized, because Ctrl-C both fails the command and runs
     * the shutdown hook, so two threads may call it.
     */
    private synchronized void undrainIfNotRestarted(String name, double elapsedSeconds) {
        try {
            RestartStatus status = statusOf(poller.poll(), name);
            if (!status.isServing() && RestartPlan.isSameProcess(status, elapsedSeconds)) {
                runTask(name, "undrain");
                cli.console().note(name + ": was not restarted, and is serving clients again");
            }
        } catch (CommandFailure unavailable) {
            cli.console().detail(String.valueOf(unavailable.getMessage()));
        }
    }
}
