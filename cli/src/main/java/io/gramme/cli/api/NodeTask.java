package io.gramme.cli.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.ProgressBar;
import java.time.Duration;

/** Polls an asynchronous admin task (a 202 response with the task's address) until it finishes. */
public final class NodeTask {
    private static final int ACCEPTED = 202;
    /** How long polling tolerates an overloaded or disconnected node before it gives up. */
    private static final Duration UNRESPONSIVE_TIMEOUT = Duration.ofSeconds(20);

    private final CliContext cli;
    private final AdminClient admin;
    private final String location;
    private final long startNanos = System.nanoTime();
    private long lastResponseNanos = startNanos;
    private String lastDetail = "";

    private NodeTask(CliContext cli, AdminClient admin, String location) {
        this.cli = cli;
        this.admin = admin;
        this.location = location;
    }

    /** Starts a task with a POST request, and {@link #follow follows} it. */
    public static Task run(CliContext cli, AdminClient admin, String path, ObjectNode body) {
        return follow(cli, admin, admin.post(path, body).orFail());
    }

    /**
     * Waits for the task to finish, showing a progress bar and the task's status messages.
     *
     * @return the task's final state, or the response body if the node did not create a task
     * @throws CommandFailure if the task fails, is cancelled or exceeds {@code --timeout}, or if the node stops
     *     responding
     */
    public static Task follow(CliContext cli, AdminClient admin, CliResponse accepted) {
        Task task = Task.of(
                AdminClient.responderName(accepted), accepted.body().length == 0 ? Json.object() : accepted.json());
        String location = accepted.header("Location");
        if (accepted.status() != ACCEPTED || location == null) {
            return task;
        }
        try (ProgressBar bar = new ProgressBar(
                cli.console(), task.kind(), task.json().path("unit").asText("steps"))) {
            return new NodeTask(cli, admin, location).awaitEnd(task, bar);
        }
    }

    private Task awaitEnd(Task accepted, ProgressBar bar) {
        Task last = accepted;
        while (true) {
            last = poll(last);
            String state = last.state();
            bar.show(last.done(), last.total());
            if (state.equals("failed") || state.equals("cancelled")) {
                throw new CommandFailure(
                        ExitCodes.ERROR,
                        last.kind() + " " + state + ": " + last.detailOr("see the node's log for the reason"));
            }
            if (!state.equals("running") && !state.equals("cancelling")) {
                return last;
            }
            showDetail(last.detailOr(""));
            if (cli.timeout != null && elapsedSince(startNanos).compareTo(cli.timeoutOr(UNRESPONSIVE_TIMEOUT)) > 0) {
                throw timeoutFailure(last, "has not finished after " + cli.timeout + " and is still running", "");
            }
            Await.pause();
        }
    }

    private void showDetail(String detail) {
        if (!detail.isEmpty() && !detail.equals(lastDetail)) {
            lastDetail = detail;
            cli.console().note(detail);
        }
    }

    /** Fetches the task's state; returns the previous state if the node does not respond. */
    private Task poll(Task last) {
        try {
            CliResponse response = admin.get(location);
            if (response.isSuccess()) {
                lastResponseNanos = System.nanoTime();
                return Task.of(last.node(), response.json());
            } else if (response.status() == ExitCodes.HTTP_NOT_FOUND) {
                throw new CommandFailure(
                        ExitCodes.ERROR,
                        last.kind() + " did not finish because its node restarted",
                        "run the command again");
            } else if (response.status() < 500) {
                throw response.failure();
            }
            return tolerateFailure(last, String.valueOf(response.failure().getMessage()));
        } catch (CommandFailure failure) {
            if (failure.exitCode() != ExitCodes.UNAVAILABLE && failure.exitCode() != ExitCodes.TIMEOUT) {
                throw failure;
            }
            return tolerateFailure(last, String.valueOf(failure.getMessage()));
        }
    }

    private Task tolerateFailure(Task last, String reason) {
        if (elapsedSince(lastResponseNanos).compareTo(UNRESPONSIVE_TIMEOUT) > 0) {
            throw timeoutFailure(last, "may still be running, but its node no longer responds", ": " + reason);
        }
        return last;
    }

    private CommandFailure timeoutFailure(Task task, String problem, String reason) {
        return new CommandFailure(
                ExitCodes.TIMEOUT, task.kind() + " " + task.id() + " " + problem + reason, "gramme cluster status");
    }

    private static Duration elapsedSince(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
