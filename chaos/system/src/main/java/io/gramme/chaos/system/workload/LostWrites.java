package io.gramme.chaos.system.workload;

import io.gramme.client.GrammeClient;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.load.Burst;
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
public final class LostWrites {
    private static final int CONCURRENCY = 48;
    private static final int MAX_ATTEMPTS = 40;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** The check skips the remaining keys if no read succeeds for this long. */
    private static final Duration SILENCE = Duration.ofSeconds(30);

    private final GrammeClient client;
    private final KnownWrites writes;
    private final Map<String, String> headers;
    private final Duration silence;
    private volatile long lastReadNanos;

    public LostWrites(GrammeClient client, KnownWrites writes) {
        this(client, writes, Map.of("Accept", "*/*"));
    }

    /** @param headers the headers to send with reads */
    public LostWrites(GrammeClient client, KnownWrites writes, Map<String, String> headers) {
        this(client, writes, headers, SILENCE);
    }

    LostWrites(GrammeClient client, KnownWrites writes, Map<String, String> headers, Duration silence) {
        this.client = client;
        this.headers = headers;
        this.writes = writes;
        this.silence = silence;
    }

    /**
     * Reads every key through one node. Terminates even if the node never responds.
     *
     * @return descriptions of the missing, wrong and unreadable keys
     */
    public List<String> findAt(URI node) {
        Queue<String> wrong = new ConcurrentLinkedQueue<>();
        AtomicBoolean skipping = new AtomicBoolean();
        lastReadNanos = System.nanoTime();
        Burst.run(writes.keys(), CONCURRENCY, key -> {
            if (isSilent() && !skipping.getAndSet(true)) {
                wrong.add(KnownWrites.name(key) + " and later keys were skipped: no key could be read for "
                        + silence.toSeconds() + " s");
            }
            return skipping.get() ? CompletableFuture.completedFuture(null) : check(node, key, wrong, 1);
        });
        return List.copyOf(wrong);
    }

    private boolean isSilent() {
        return System.nanoTime() - lastReadNanos > silence.toNanos();
    }

    private CompletableFuture<Void> check(URI node, int key, Queue<String> wrong, int attempt) {
        KnownWrites.Acknowledged before = writes.last(key);
        RawRequest get = RawRequest.of("GET", writes.path(key) + "?r=3", headers);
        return client.exchange(node, get, TIMEOUT.compareTo(silence) < 0 ? TIMEOUT : silence)
                .thenAccept(response -> {
                    String violation = writes.wrong(key, before, Responses.values(response));
                    lastReadNanos = System.nanoTime();
                    if (violation != null) {
                        wrong.add(violation);
                    }
                })
                .exceptionallyCompose(failure -> {
                    if (attempt < MAX_ATTEMPTS && !isSilent()) {
                        return check(node, key, wrong, attempt + 1);
                    }
                    wrong.add(KnownWrites.name(key) + " cannot be read with r=3: " + failure.getMessage());
                    return CompletableFuture.completedFuture(null);
                });
    }
}
