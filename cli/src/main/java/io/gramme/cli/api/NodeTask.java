package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.ProgressBar;
import java.net.URI;
import java.time.Duration;

/** Polls an asynchronous admin task (a 202 response with the task's address) until it finishes. */
public final class NodeTask {
    private static final int ACCEPTED = 202;
    /** How long polling tolerates an overloaded or disconnected node before it gives up. */
    private static final Duration SILENCE = Duration.ofSeconds(20);

    private final CliContext tool;
    private final NodeHttp http;
    private final URI admin;
    private final String address;
    private final long begun = System.nanoTime();
    private long heard = begun;
    private String waitsFor = "";

    private NodeTask(CliContext tool, NodeHttp http, URI admin, String address) {
        this.tool = tool;
        this.http = http;
        this.admin = admin;
        this.address = address;
    }

    /**
     * Waits for the task to finish, showing a progress bar and the task's status messages.
     *
     * @return the task's final document, or the response body if the node did not create a task
     * @throws CommandFailure if the task fails, is cancelled or exceeds {@code --timeout}, or if the node stops responding
     */
    public static JsonNode follow(CliContext tool, NodeHttp http, URI admin, CliResponse accepted) {
        String address = accepted.header("Location");
        if (accepted.status() != ACCEPTED || address == null) {
            return accepted.body().length == 0 ? Json.object() : accepted.json();
        }
        JsonNode begun = accepted.json();
        try (ProgressBar bar = new ProgressBar(
                tool.console(),
                begun.path("kind").asText("task"),
                begun.path("unit").asText("steps"))) {
            return new NodeTask(tool, http, admin, address).followed(begun, bar);
        }
    }

    private JsonNode followed(JsonNode accepted, ProgressBar bar) {
        JsonNode last = accepted;
        while (true) {
            last = asked(last);
            String state = last.path("state").asText();
            bar.show(last.path("done").asLong(), last.path("total").asLong());
            if (state.equals("failed") || state.equals("cancelled")) {
                throw new CommandFailure(
                        ExitCodes.ERROR,
                        last.path("kind").asText() + " " + state + ": "
                                + last.path("detail").asText("see the node's log for the reason"));
            }
            if (!state.equals("running") && !state.equals("cancelling")) {
                return last;
            }
            say(last.path("detail").asText());
            if (tool.timeout != null && since(begun).compareTo(tool.timeoutOr(SILENCE)) > 0) {
                throw unfinished(last, "has not finished after " + tool.timeout + " and is still running", "");
            }
            Await.pause();
        }
    }

    private void say(String detail) {
        if (!detail.isEmpty() && !detail.equals(waitsFor)) {
            waitsFor = detail;
            tool.console().note(detail);
        }
    }

    /** Fetches the task's state; returns the previous state if the node does not respond. */
    private JsonNode asked(JsonNode last) {
        try {
            CliResponse answer = http.send(admin, CliRequest.get(address));
            if (answer.isGood()) {
                heard = System.nanoTime();
                return answer.json();
            } else if (answer.status() == ExitCodes.HTTP_NOT_FOUND) {
                throw new CommandFailure(
                        ExitCodes.ERROR,
                        last.path("kind").asText("task") + " did not finish because its node restarted",
                        "run the command again");
            } else if (answer.status() < 500) {
                throw answer.failure();
            }
            return silent(last, String.valueOf(answer.failure().getMessage()));
        } catch (CommandFailure unanswered) {
            if (unanswered.exitCode() != ExitCodes.UNAVAILABLE && unanswered.exitCode() != ExitCodes.TIMEOUT) {
                throw unanswered;
            }
            return silent(last, String.valueOf(unanswered.getMessage()));
        }
    }

    private JsonNode silent(JsonNode last, String why) {
        if (since(heard).compareTo(SILENCE) > 0) {
            throw unfinished(last, "may still be running, but its node no longer responds", ": " + why);
        }
        return last;
    }

    private CommandFailure unfinished(JsonNode task, String how, String why) {
        String kind = task.path("kind").asText("task");
        return new CommandFailure(
                ExitCodes.TIMEOUT, kind + " " + task.path("id").asText() + " " + how + why, "gramme cluster status");
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
