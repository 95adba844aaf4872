package io.gramme.chaos.system.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gramme.client.GrammeClient;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Writes all keys, or reads all keys through one node, with bounded concurrency. */
public final class Bulk {
    private static final int CONCURRENCY = 48;
    private static final int MAX_ATTEMPTS = 40;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** The check skips the remaining keys if no read succeeds for this long. */
    private static final Duration SILENCE = Duration.ofSeconds(30);

    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final GrammeClient client;
    private final KnownWrites writes;
    private final Map<String, String> headers;
    private final Duration silence;
    private final Semaphore permits = new Semaphore(CONCURRENCY);
    private volatile long lastReadNanos;

    public Bulk(GrammeClient client, KnownWrites writes) {
        this(client, writes, Map.of("Accept", "*/*"));
    }

    /** @param headers the headers to send with reads */
    public Bulk(GrammeClient client, KnownWrites writes, Map<String, String> headers) {
        this(client, writes, headers, SILENCE);
    }

    Bulk(GrammeClient client, KnownWrites writes, Map<String, String> headers, Duration silence) {
        this.client = client;
        this.headers = headers;
        this.writes = writes;
        this.silence = silence;
    }

    /** Writes the first value of every key. */
    public void fill(Targets targets) throws InterruptedException {
        Queue<String> failed = new ConcurrentLinkedQueue<>();
        for (int key = 0; key < writes.keys(); key++) {
            permits.acquire();
            writes.begin(key);
            fill(targets, new Put(key, writes.next(key), failed), 1);
        }
        drain();
        if (!failed.isEmpty()) {
            throw new IllegalStateException("the data set cannot be written: " + failed.peek());
        }
    }

    private record Put(int key, int number, Queue<String> failed) {}

    /** Retries failures, because the first requests reach nodes that have just started. */
    private void fill(Targets targets, Put put, int attempt) {
        RawRequest request = new RawRequest(
                "PUT",
                writes.path(put.key),
                Map.of("Content-Type", "application/octet-stream", "Idempotency-Key", put.key + "-" + put.number),
                writes.value(put.key, put.number));
        URI node = targets.next(put.key);
        client.exchange(node, request, TIMEOUT).whenComplete((response, fault) -> {
            targets.release(node);
            String context = response == null ? null : response.header("Gramme-Context");
            if (response != null && response.status() == 204 && context != null) {
                writes.acknowledged(put.key, put.number, context);
                permits.release();
            } else if (attempt < MAX_ATTEMPTS) {
                fill(targets, put, attempt + 1);
            } else {
                put.failed.add(
                        response == null ? fault.toString() : new String(response.body(), StandardCharsets.UTF_8));
                permits.release();
            }
        });
    }

    private void drain() throws InterruptedException {
        permits.acquire(CONCURRENCY);
        permits.release(CONCURRENCY);
    }

    /**
     * Reads every key from all replicas through one node. Terminates even if the node never responds.
     *
     * @return descriptions of the missing, wrong and unreadable keys
     */
    public List<String> check(URI node) throws InterruptedException {
        Queue<String> wrong = new ConcurrentLinkedQueue<>();
        lastReadNanos = System.nanoTime();
        for (int key = 0; key < writes.keys(); key++) {
            permits.acquire();
            if (isSilent()) {
                permits.release();
                wrong.add(KnownWrites.name(key) + " and later keys were skipped: no key could be read for "
                        + silence.toSeconds() + " s");
                break;
            }
            check(node, key, wrong, 1);
        }
        drain();
        return List.copyOf(wrong);
    }

    private boolean isSilent() {
        return System.nanoTime() - lastReadNanos > silence.toNanos();
    }

    private void check(URI node, int key, Queue<String> wrong, int attempt) {
        KnownWrites.Acknowledged before = writes.last(key);
        RawRequest get = RawRequest.of("GET", writes.path(key) + "?r=3", headers);
        client.exchange(node, get, TIMEOUT.compareTo(silence) < 0 ? TIMEOUT : silence)
                .whenComplete((response, fault) -> {
                    List<byte[]> values = response == null ? null : values(response);
                    if (values != null) {
                        lastReadNanos = System.nanoTime();
                    } else if (attempt < MAX_ATTEMPTS && !isSilent()) {
                        check(node, key, wrong, attempt + 1);
                        return;
                    }
                    String description = values == null
                            ? KnownWrites.name(key) + " cannot be read with r=3: "
                                    + (response == null ? fault : response.status())
                            : writes.wrong(key, before, values);
                    if (description != null) {
                        wrong.add(description);
                    }
                    permits.release();
                });
    }

    /** Returns the values in a response, or {@code null} if it is an error or malformed. */
    private static @Nullable List<byte[]> values(RawAnswer response) {
        if (response.status() == 200) {
            return List.of(response.body());
        } else if (response.status() == 404) {
            return List.of();
        } else if (response.status() != 300) {
            return null;
        }
        List<byte[]> values = new ArrayList<>();
        try {
            for (JsonNode sibling : JSON.readTree(response.body()).path("siblings")) {
                values.add(
                        sibling.has("base64")
                                ? Base64.getDecoder()
                                        .decode(sibling.path("base64").asText())
                                : sibling.path("text").asText().getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException broken) {
            return null;
        }
        return values;
    }
}
