package io.gramme.testkit.real;

import static io.gramme.testkit.load.Responses.describe;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.testkit.Await;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.Responses;
import io.gramme.testkit.load.RetryingClient;
import io.gramme.testkit.load.RetryingClient.FailedAttempt;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A workload that writes every key once, so that no later write can hide a lost one, and reads some keys back. Attempts
 * go to the running nodes in turn. It records all acknowledged writes and all failures. Thread-safe.
 */
final class InsertLoad implements RetryingClient.Policy, AutoCloseable {
    private static final int MAX_ATTEMPTS = 20;
    private static final int IMMEDIATE_ATTEMPTS = 3;
    private static final long RETRY_DELAY_MILLIS = 50;
    private static final int READ_EVERY = 3;

    private final KvClient kv;
    private final String prefix;
    private final int maxAttempts;
    private final RetryingClient client;
    private final Load load;
    private final long startNanos = System.nanoTime();
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final Queue<Failure> failures = new ConcurrentLinkedQueue<>();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final AtomicInteger nextKeyNumber = new AtomicInteger();
    private final AtomicInteger nextNode = new AtomicInteger();
    private volatile boolean closed;

    /** A failed attempt. The first attempt of a request is number 1. */
    record Failure(long atMillis, String request, int attempt, String reason) {}

    /** Starts writing keys that begin with {@code prefix}. */
    InsertLoad(KvClient kv, String prefix, int concurrency) {
        this(kv, prefix, concurrency, MAX_ATTEMPTS);
    }

    InsertLoad(KvClient kv, String prefix, int concurrency, int maxAttempts) {
        this.kv = kv;
        this.prefix = prefix;
        this.maxAttempts = maxAttempts;
        this.client = new RetryingClient(kv.cluster().client(), Duration.ofSeconds(20), this);
        this.load = Load.closedLoop(concurrency, this::insert).start();
    }

    private CompletableFuture<?> insert() {
        int number = nextKeyNumber.getAndIncrement();
        String key = prefix + "-" + number;
        String value = "value of " + key;
        Map<String, String> headers = Map.of("Content-Type", "text/plain", "Idempotency-Key", key);
        // Asynchronous, because choosing a node blocks while one is being killed, and the client's event loop must not.
        return client.send(key, kv.putRequest(key, value, "", headers)).thenComposeAsync(response -> {
            if (response.status() != 204) {
                errors.add("PUT " + key + ": " + describe(response));
            } else {
                acknowledged.put(key, value);
                if (number % READ_EVERY == 0) {
                    return readBack(key, value);
                }
            }
            return CompletableFuture.completedFuture(null);
        });
    }

    private CompletableFuture<Void> readBack(String key, String value) {
        return client.send(key, kv.getRequest(key, "")).thenAccept(response -> {
            if (response.status() != 200 || !Responses.text(response).equals(value)) {
                errors.add("GET " + key + ": " + describe(response));
            }
        });
    }

    @Override
    public URI node(String key) {
        List<RealNode> running = kv.cluster().running();
        List<RealNode> nodes = running.isEmpty() ? kv.cluster().nodes() : running;
        return nodes.get(Math.floorMod(nextNode.getAndIncrement(), nodes.size()))
                .data();
    }

    @Override
    public long retryDelayMillis(FailedAttempt attempt) {
        String reason = attempt.response() == null ? String.valueOf(attempt.cause()) : describe(attempt.response());
        failures.add(new Failure(elapsedMillis(), attempt.request(), attempt.number(), attempt.node() + ": " + reason));
        if (closed) {
            return RetryingClient.GIVE_UP;
        } else if (attempt.number() < maxAttempts) {
            // A killed process refuses connections for a moment before it is reported as not running.
            return attempt.number() < IMMEDIATE_ATTEMPTS ? 0 : RETRY_DELAY_MILLIS;
        }
        if (!kv.cluster().running().isEmpty()) {
            errors.add(attempt.request() + ": failed " + maxAttempts + " times");
        }
        return RetryingClient.GIVE_UP;
    }

    /** Returns the time since the start, on the clock of {@link Failure#atMillis}. */
    long elapsedMillis() {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }

    /** Waits until {@code count} more writes have been acknowledged. */
    void awaitMoreWrites(int count) {
        int goal = acknowledged.size() + count;
        Await.until(
                "too few writes were acknowledged",
                Duration.ofSeconds(60),
                () -> acknowledged.size() >= goal ? "" : acknowledged.size() + " of " + goal);
    }

    /** Stops writing and waits for the requests in flight. */
    @Override
    public void close() {
        closed = true;
        load.close();
        assertThat(load.inFlight()).as("requests that did not end").isZero();
    }

    /** Returns the acknowledged values, sorted by key. */
    Map<String, String> acknowledged() {
        return new TreeMap<>(acknowledged);
    }

    List<Failure> failures() {
        return List.copyOf(failures);
    }

    /** Returns the wrong responses and the requests that ran out of attempts. */
    List<String> errors() {
        return List.copyOf(errors);
    }
}
