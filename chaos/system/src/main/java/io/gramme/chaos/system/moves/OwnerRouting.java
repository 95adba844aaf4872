package io.gramme.chaos.system.moves;

import io.gramme.chaos.system.workload.HttpApplication;
import io.gramme.chaos.system.workload.OwnerSelector;
import io.gramme.chaos.system.workload.WriteTracker;
import io.gramme.chaos.system.workload.WriteTracker.Acknowledged;
import io.gramme.client.GrammeClient;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.load.Responses;
import io.gramme.testkit.load.RetryingClient;
import io.gramme.testkit.load.RetryingClient.FailedAttempt;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends plain HTTP requests to their keys' owners, and retries with exponential backoff. It reports what the SDK would
 * hide: every retry, and every stale read. Thread-safe.
 */
final class OwnerRouting implements HttpApplication.Sender, RetryingClient.Policy {
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);
    private static final long MIN_BACKOFF_MILLIS = 20;
    private static final long MAX_BACKOFF_MILLIS = 640;
    private static final int MAX_REPORTED_ERRORS = 20;

    private final RetryingClient client;
    private final WriteTracker writes;
    private final OwnerSelector targets;
    private final Consumer<String> onRetry;
    private final LongAdder staleReads = new LongAdder();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();

    /** @param onRetry receives the kind of each failure that is retried */
    OwnerRouting(GrammeClient client, WriteTracker writes, OwnerSelector targets, Consumer<String> onRetry) {
        this.client = new RetryingClient(client, ATTEMPT_TIMEOUT, this);
        this.writes = writes;
        this.targets = targets;
        this.onRetry = onRetry;
    }

    /** Counts reads that missed a write acknowledged before they started, which sloppy quorums allow. */
    long staleReads() {
        return staleReads.sum();
    }

    /** Describes the first requests that failed permanently. */
    List<String> errors() {
        return List.copyOf(errors);
    }

    @Override
    public CompletableFuture<RawAnswer> send(String key, RawRequest request) {
        int index = WriteTracker.keyIndex(key);
        Acknowledged lastAcknowledged = writes.lastAcknowledged(index);
        return client.send(key, request).thenApply(response -> {
            if (!HttpApplication.succeeded(request, response)) {
                recordError(request.method() + " " + key + ": " + failureKind(response));
            } else if (request.method().equals("GET") && lastAcknowledged != null && response.status() != 300) {
                int readNumber = response.status() == 200 ? WriteTracker.parseWriteNumber(index, response.body()) : 0;
                staleReads.add(readNumber < lastAcknowledged.number() ? 1 : 0);
            }
            return response;
        });
    }

    private void recordError(String error) {
        if (errors.size() < MAX_REPORTED_ERRORS) {
            errors.add(error);
        }
    }

    @Override
    public URI node(String key) {
        return targets.select(WriteTracker.keyIndex(key));
    }

    @Override
    public void onAttemptEnded(URI node, @Nullable RawAnswer response, long elapsedNanos) {
        if (response != null && response.status() < 500) {
            targets.onSuccess(node, elapsedNanos);
            return;
        }
        targets.release(node);
        if (response == null) {
            targets.markFailed(node);
        }
    }

    @Override
    public long retryDelayMillis(FailedAttempt attempt) {
        String kind = attempt.response() == null ? "no response" : failureKind(attempt.response());
        if (attempt.requestAge().compareTo(REQUEST_TIMEOUT) > 0) {
            recordError(attempt.request() + ": gave up after " + (attempt.cause() == null ? kind : attempt.cause()));
            return RetryingClient.GIVE_UP;
        }
        onRetry.accept(kind);
        return Math.min(MAX_BACKOFF_MILLIS, MIN_BACKOFF_MILLIS << Math.min(10, attempt.number() - 1));
    }

    private static String failureKind(RawAnswer response) {
        try {
            String type = Responses.json(response).path("type").asText();
            return response.status() + " " + type.substring(type.lastIndexOf('/') + 1);
        } catch (AssertionError e) {
            return response.status() + " without a problem document";
        }
    }
}
