package io.gramme.testkit.load;

import io.gramme.client.GrammeClient;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import java.net.URI;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends plain HTTP requests and retries them after a 503, a 504 or no response. Unlike the SDK, it lets a test choose
 * the nodes and observe every failed attempt. Writes must carry an idempotency key. Thread-safe.
 */
public final class RetryingClient {
    public static final long GIVE_UP = -1;

    /** Further attempts wait in a queue, which the load's own limit bounds. */
    private static final int MAX_ATTEMPTS_IN_FLIGHT = 160;

    /** Routes attempts and decides on retries. Called from several threads. */
    public interface Policy {
        /** Chooses the node for the next attempt. */
        URI node(String key);

        /** Called after every attempt, with a {@code null} response if none arrived. */
        default void onAttemptEnded(URI node, @Nullable RawAnswer response, long elapsedNanos) {}

        /** Returns the delay before the next attempt, or {@link RetryingClient#GIVE_UP}. */
        long retryDelayMillis(FailedAttempt attempt);
    }

    /**
     * An attempt that may be retried.
     *
     * @param request the method and the key
     * @param number 1 for a request's first attempt
     * @param requestAge the time since the request was submitted
     * @param response the 503 or 504, or {@code null} if no response arrived
     * @param cause the reason why no response arrived, or {@code null} if one did
     */
    public record FailedAttempt(
            String request,
            int number,
            Duration requestAge,
            URI node,
            @Nullable RawAnswer response,
            @Nullable Throwable cause) {}

    private final GrammeClient client;
    private final Duration attemptTimeout;
    private final Policy policy;
    private final Semaphore permits = new Semaphore(MAX_ATTEMPTS_IN_FLIGHT);
    private final Queue<Call> queuedCalls = new ConcurrentLinkedQueue<>();

    public RetryingClient(GrammeClient client, Duration attemptTimeout, Policy policy) {
        this.client = client;
        this.attemptTimeout = attemptTimeout;
        this.policy = policy;
    }

    /** Returns the first response that is not retryable. The future fails if the policy gives up. */
    public CompletableFuture<RawAnswer> send(String key, RawRequest request) {
        Call call = new Call(key, request);
        call.enqueue();
        return call.result;
    }

    private void sendQueuedCalls() {
        while (!queuedCalls.isEmpty() && permits.tryAcquire()) {
            Call next = queuedCalls.poll();
            if (next == null) {
                permits.release();
            } else {
                next.attempt();
            }
        }
    }

    private final class Call {
        private final String key;
        private final RawRequest request;
        private final long submittedNanos = System.nanoTime();
        private final CompletableFuture<RawAnswer> result = new CompletableFuture<>();
        private int attempts;

        Call(String key, RawRequest request) {
            this.key = key;
            this.request = request;
        }

        void enqueue() {
            queuedCalls.add(this);
            sendQueuedCalls();
        }

        void attempt() {
            URI node = policy.node(key);
            long sentNanos = System.nanoTime();
            attempts++;
            client.exchange(node, request, attemptTimeout).whenComplete((response, cause) -> {
                policy.onAttemptEnded(node, response, System.nanoTime() - sentNanos);
                permits.release();
                sendQueuedCalls();
                if (response != null && response.status() != 503 && response.status() != 504) {
                    result.complete(response);
                } else {
                    Duration age = Duration.ofNanos(System.nanoTime() - submittedNanos);
                    retry(new FailedAttempt(request.method() + " " + key, attempts, age, node, response, cause));
                }
            });
        }

        private void retry(FailedAttempt attempt) {
            long delayMillis = policy.retryDelayMillis(attempt);
            if (delayMillis == GIVE_UP) {
                RawAnswer lastResponse = attempt.response();
                result.completeExceptionally(new IllegalStateException(
                        "gave up after " + (lastResponse == null ? "no response" : "status " + lastResponse.status())));
            } else {
                CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(this::enqueue);
            }
        }
    }
}
