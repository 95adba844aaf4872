package io.gramme.chaos.system.storm;

import io.gramme.chaos.system.storm.Mix.Group;
import io.gramme.chaos.system.storm.Mix.Protocol;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * A client that finishes its work: it follows cursors, and repeats the refused operations of a batch. Confined to one
 * thread.
 *
 * <p>It retries a refusal after its {@code Retry-After}. A refusal within a body, and a connection that is closed
 * between responses, count as refusals for one second. It gives up after any other error, including a timeout and a
 * response that is cut short, because the node has then wasted work that it had admitted.
 */
final class HonestClient {
    private static final int DEFAULT_RETRY_SECONDS = 1;
    /** A proxy's report that the node has closed the connection. */
    private static final int BAD_GATEWAY = 502;

    private static final Pattern DONE_ROW = Pattern.compile("\"status\":2");
    /** 413 marks the reads that did not fit into a batch's response. */
    private static final Pattern FAILED_ROW = Pattern.compile("\"status\":(?!2|408|413|503).{0,300}");

    private static final Pattern CURSOR = Pattern.compile("\"cursor\":\"([^\"]+)\"");
    private static final Pattern LAST_PAGE = Pattern.compile("\"(end|caughtUp)\":true");

    private record Task(Request request, int rows, int refusals) {}

    private final Trial trial;
    private final Transfers crowd;
    private final Group group;
    private final int client;
    private final Queue<Task> unfinished = new ArrayDeque<>();
    private final Map<Integer, Task> inFlight = new HashMap<>();
    private int started;
    private int sent;
    private long retryNanos = System.nanoTime();

    HonestClient(Trial trial, Transfers crowd, int client) {
        this.trial = trial;
        this.crowd = crowd;
        this.group = crowd.group();
        this.client = client;
    }

    void run() throws InterruptedException {
        while (hasUnsent()) {
            TimeUnit.NANOSECONDS.sleep(retryNanos - System.nanoTime());
            try (Socket socket = trial.newSocket()) {
                converse(trial.connect(socket, group, client));
            } catch (IOException e) {
                pause(DEFAULT_RETRY_SECONDS);
            }
            inFlight.values().forEach(task -> refuse(task, "closed", DEFAULT_RETRY_SECONDS));
            inFlight.clear();
            sent = 0;
        }
    }

    private boolean hasUnsent() {
        return started < crowd.rounds() || !unfinished.isEmpty();
    }

    private void converse(Connection connection) throws IOException, InterruptedException {
        if (group.style().protocol() == Protocol.STREAM && connection.upgrade() != 101) {
            throw new IOException("the stream was refused");
        }
        while (connection.isReusable() && (hasUnsent() || !inFlight.isEmpty())) {
            fillPipeline(connection);
            try {
                onResponse(connection.receive(true));
            } catch (IOException e) {
                if (connection.isInResponse()) {
                    throw new AssertionError("a response was cut short", e);
                }
                throw e;
            }
        }
    }

    private void fillPipeline(Connection connection) throws InterruptedException {
        if (inFlight.isEmpty()) {
            TimeUnit.NANOSECONDS.sleep(retryNanos - System.nanoTime());
        }
        try {
            while (hasUnsent()
                    && inFlight.size() < group.style().depth()
                    && connection.isReusable()
                    && (inFlight.isEmpty() || System.nanoTime() - retryNanos >= 0)) {
                Task task = unfinished.isEmpty() ? nextRound(connection.etag()) : unfinished.remove();
                inFlight.put(++sent, task);
                connection.send(task.request);
            }
            connection.flush();
        } catch (IOException closed) {
            // The node may have responded before it closed the connection, so the next read decides.
        }
    }

    private Task nextRound(String etag) {
        int slot = started++ % group.style().depth();
        return group.route().isBatch() ? batch(crowd.rows()) : task(trial.workload.next(group, client, slot, etag), 1);
    }

    private Task batch(int rows) {
        return task(trial.workload.batch(group, client, rows), rows);
    }

    private Task task(Request request, int rows) {
        return new Task(request.withParameter(crowd.query()), rows, 0);
    }

    private void onResponse(Response response) {
        Task task = inFlight.remove(response.id());
        String retryAfter = response.headers().get("retry-after");
        if (task != null && response.isSuccess()) {
            onSuccess(task, response.outline());
        } else if (task != null && (retryAfter != null || response.status() == BAD_GATEWAY)) {
            int seconds = retryAfter == null ? DEFAULT_RETRY_SECONDS : Integer.parseInt(retryAfter);
            refuse(task, response.status() + " " + response.outline(), seconds);
        } else {
            throw new AssertionError("a request got " + response.status() + " " + response.outline());
        }
    }

    private void onSuccess(Task task, String outline) {
        FAILED_ROW.matcher(outline).results().findFirst().ifPresent(row -> {
            throw new AssertionError("a response contains " + row.group());
        });
        Optional<Task> rest = group.route().isBatch() ? restOfBatch(task, outline) : nextPage(task, outline);
        // After a pause, a node reports a batch's refusals as 408.
        if (outline.contains("\"status\":503") || outline.contains("\"status\":408")) {
            refuse(rest.orElse(task), "a refusal within a response", DEFAULT_RETRY_SECONDS);
        } else {
            rest.ifPresent(unfinished::add);
        }
    }

    private Optional<Task> restOfBatch(Task task, String outline) {
        int done = (int) DONE_ROW.matcher(outline).results().count();
        return done == task.rows ? Optional.empty() : Optional.of(done == 0 ? task : batch(task.rows - done));
    }

    private static Optional<Task> nextPage(Task task, String outline) {
        Request first = task.request.withTarget(task.request.target().replaceAll("from=start&|&cursor=.*", ""));
        return CURSOR.matcher(outline)
                .results()
                .reduce((earlier, later) -> later)
                .filter(cursor -> !LAST_PAGE.matcher(outline).find())
                .map(cursor -> new Task(first.withParameter("cursor=" + cursor.group(1)), 1, 0));
    }

    private void refuse(Task task, String reason, int seconds) {
        trial.refusals.increment();
        if (task.refusals >= crowd.patience()) {
            throw new AssertionError("a request was refused " + (task.refusals + 1) + " times: " + reason);
        }
        unfinished.add(new Task(task.request, task.rows, task.refusals + 1));
        pause(seconds);
    }

    private void pause(int seconds) {
        retryNanos = System.nanoTime() + Math.max(retryNanos - System.nanoTime(), TimeUnit.SECONDS.toNanos(seconds));
    }
}
