package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.NodeTask;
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
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    /** The time allowed for other nodes that were just restarted or just missed a probe. */
    private static final Duration OTHERS = Duration.ofSeconds(30);

    /** The time allowed for the old process to exit, because the command may only have signalled it. */
    private static final Duration GOING = Duration.ofMinutes(1);

    private static final int LAST_WORDS = 3;

    private final CliContext tool;
    private final RestartStatusPoller sights;
    private final CommandTemplate command;

    RestartStep(CliContext tool, RestartStatusPoller sights, CommandTemplate command) {
        this.tool = tool;
        this.sights = sights;
        this.command = command;
    }

    /**
     * The result of a completed restart.
     *
     * @param was the previous release; empty if the node did not respond
     * @param is the current release
     * @param seconds the time from the drain until all nodes were serving again
     */
    record Done(String was, String is, long seconds) {}

    /** @throws CommandFailure at the first failure; if the old process is still running, it is undrained first */
    Done restart(String name) {
        Await.until(
                "another node is unavailable",
                ExitCodes.UNHEALTHY,
                OTHERS,
                () -> RestartPlan.hindrance(sights.all(), name));
        RestartStatus before = sight(sights.all(), name);
        long begun = System.nanoTime();
        ShutdownHook interrupted = new ShutdownHook("take-back", () -> takeBack(name, seconds(begun)));
        try {
            if (before.serves()) {
                tool.console().note(name + ": draining");
                drain(name, "drain");
            }
            run(name, command.of(before.member()));
            awaitBack(name, begun);
        } catch (CommandFailure fault) {
            takeBack(name, seconds(begun));
            throw fault;
        } finally {
            interrupted.close();
        }
        RestartStatus now = sight(sights.all(), name);
        Done done = new Done(before.version(), now.version(), Math.round(seconds(begun)));
        tool.console().note(name + ": serving again after " + done.seconds() + " s, release " + done.is());
        return done;
    }

    private static RestartStatus sight(List<RestartStatus> all, String name) {
        return all.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(ExitCodes.CONFLICT, name + " is no longer a member"));
    }

    private void drain(String name, String what) {
        AdminClient peek = AdminClient.of(tool, name);
        CliResponse accepted = peek.http()
                .send(peek.admin(), CliRequest.json("POST", "/v1/admin/" + what, Json.object()))
                .orFail();
        JsonNode task = NodeTask.follow(tool, peek.http(), peek.admin(), accepted);
        tool.console().detail(name + ": " + task.path("detail").asText());
    }

    private void run(String name, String line) {
        tool.console().note(name + ": " + line);
        Deque<String> last = new ArrayDeque<>();
        int code = CommandTemplate.run(line, tool.timeoutOr(PATIENCE), said -> {
            tool.console().note("  " + said);
            synchronized (last) {
                last.add(said);
                if (last.size() > LAST_WORDS) {
                    last.remove();
                }
            }
        });
        if (code != 0) {
            String how = code < 0
                    ? "the command did not finish within " + CliContext.text(tool.timeoutOr(PATIENCE))
                    : "the command exited with code " + code;
            synchronized (last) {
                throw new CommandFailure(ExitCodes.ERROR, last.isEmpty() ? how : how + ": " + String.join(" / ", last));
            }
        }
    }

    private void awaitBack(String name, long begun) {
        Await.until(name + " was not restarted by its command", ExitCodes.ERROR, GOING, () -> {
            List<RestartStatus> all = seen();
            boolean runsOn = !all.isEmpty() && RestartPlan.isTheSame(sight(all, name), seconds(begun));
            return runsOn ? "the old process is still running" : "";
        });
        Await.until("not all nodes are serving", ExitCodes.UNHEALTHY, tool.timeoutOr(PATIENCE), () -> {
            List<RestartStatus> all = seen();
            return all.isEmpty() ? "no node responds" : RestartPlan.missing(all, name);
        });
    }

    /** The status of all members; empty if no node responds. */
    private List<RestartStatus> seen() {
        try {
            return sights.all();
        } catch (CommandFailure silent) {
            tool.console().detail(String.valueOf(silent.getMessage()));
            return List.of();
        }
    }

    private static double seconds(long begun) {
        return (System.nanoTime() - begun) / 1e9;
    }

    /**
     * Undrains a node that was drained but not restarted. Synchronized, because Ctrl-C both fails the command and runs
     * the shutdown hook, so two threads may call it.
     */
    private synchronized void takeBack(String name, double sinceSeconds) {
        try {
            RestartStatus now = sight(sights.all(), name);
            if (!now.serves() && RestartPlan.isTheSame(now, sinceSeconds)) {
                drain(name, "undrain");
                tool.console().note(name + ": was not restarted, and is serving clients again");
            }
        } catch (CommandFailure gone) {
            tool.console().detail(String.valueOf(gone.getMessage()));
        }
    }
}
