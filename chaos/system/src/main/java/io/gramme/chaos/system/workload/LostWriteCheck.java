package io.gramme.chaos.system.workload;

import io.gramme.client.GrammeClient;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Responses;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/** Finds lost writes by reading all keys from all replicas. Used by one thread. */
public final class LostWriteCheck {
    private static final int CONCURRENCY = 48;
    private static final int MAX_ATTEMPTS = 40;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** The check skips the remaining keys if no read succeeds for this long. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    private final GrammeClient client;
    private final WriteTracker writes;
    private final Map<String, String> headers;
    private final Duration idleTimeout;
    private volatile long lastReadNanos;
    private int replicas = 3;

    public LostWriteCheck(GrammeClient client, WriteTracker writes) {
        this(client, writes, Map.of("Accept", "*/*"));
    }

    /** @param headers the headers to send with reads */
    public LostWriteCheck(GrammeClient client, WriteTracker writes, Map<String, String> headers) {
        this(client, writes, headers, IDLE_TIMEOUT);
    }

    LostWriteCheck(GrammeClient client, WriteTracker writes, Map<String, String> headers, Duration idleTimeout) {
        this.client = client;
        this.headers = headers;
        this.writes = writes;
        this.idleTimeout = idleTimeout;
    }

    /**
     * Reads every key through one node. Terminates even if the node never responds.
     *
     * @return descriptions of the missing, wrong and unreadable keys
     */
    public List<String> findAt(URI node) {
        Queue<String> violations = new ConcurrentLinkedQueue<>();
        AtomicBoolean skipping = new AtomicBoolean();
        lastReadNanos = System.nanoTime();
        BulkRunner.run(writes.keyCount(), CONCURRENCY, key -> {
            if (hasTimedOut() && !skipping.getAndSet(true)) {
                violations.add(WriteTracker.keyName(key) + " and later keys were skipped: no key could be read for "
                        + idleTimeout.toSeconds() + " s");
            }
            return skipping.get() ? CompletableFuture.completedFuture(null) : check(node, key, violations, 1);
        });
        return List.copyOf(violations);
    }

    /** Like {@link #findAt}, for a cluster in which an owner is down. */
    public List<String> findWithMajorityAt(URI node) {
        replicas = 2;
        return findAt(node);
    }

    private boolean hasTimedOut() {
        return System.nanoTime() - lastReadNanos > idleTimeout.toNanos();
    }

    private CompletableFuture<Void> check(URI node, int key, Queue<String> violations, int attempt) {
        WriteTracker.Acknowledged lastBeforeRead = writes.lastAcknowledged(key);
        RawRequest get = RawRequest.of("GET", writes.path(key) + "?r=" + replicas, headers);
        return client.exchange(node, get, TIMEOUT.compareTo(idleTimeout) < 0 ? TIMEOUT : idleTimeout)
                .thenAccept(response -> {
                    String violation = writes.findViolation(key, lastBeforeRead, Responses.values(response));
                    lastReadNanos = System.nanoTime();
                    if (violation != null) {
                        violations.add(violation);
                    }
                })
                .exceptionallyCompose(failure -> {
                    if (attempt < MAX_ATTEMPTS && !hasTimedOut()) {
                        return check(node, key, violations, attempt + 1);
                    }
                    violations.add(WriteTracker.keyName(key) + " cannot be read with r=" + replicas + ": "
                            + failure.getMessage());
                    return CompletableFuture.completedFuture(null);
                });
    }
}
