package io.gramme.chaos.system.storm;

import static io.gramme.chaos.system.storm.Mix.LARGE;
import static io.gramme.chaos.system.storm.Mix.MEDIUM;
import static io.gramme.chaos.system.storm.Mix.SMALL;
import static io.gramme.chaos.system.storm.Request.JSON;
import static io.gramme.chaos.system.storm.Request.text;

import io.gramme.chaos.system.storm.Mix.Group;
import io.gramme.client.transport.RawAnswer;
import io.gramme.testkit.load.Responses;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Creates the requests for one cluster, and verifies the acknowledged writes. Thread-safe.
 *
 * <p>Each value has a unique stamp. An overwritten key has one client, and never two writes in flight unless one has
 * failed. It must hold its last acknowledged value, or one whose write failed and may have been applied later.
 */
final class Workload {
    private static final int PAGES = 256;
    private static final int SHARED_KEYS = 2;
    private static final int MAX_BATCH_ROWS = 1_000;
    private static final int MAX_BATCH_VALUE_BYTES = 16_600_000;
    private static final long FIRST_STAMP = 1_000_000_000;
    private static final Pattern STAMP = Pattern.compile("\"stamp\":(\\d+)");
    private static final Pattern STORED_ROW = Pattern.compile("\"key\":\"\\d+-(\\d+)\"[^{}]*\"status\":2");
    private static final String LONG_ROW = "{\"op\":\"put\",\"bucket\":\"b\",\"key\":\"12345\",\"value\":1},";
    private static final ByteBuffer LONG_ROWS = text(LONG_ROW.repeat(MAX_BATCH_VALUE_BYTES / LONG_ROW.length()));
    private static final byte[] FILLER = filler();
    private static final Map<String, String> LARGE_HEADERS =
            Map.of("X-Padding", "x".repeat(50_000), "Gramme-Meta-Padding", "x".repeat(8_000));

    private final StormCluster cluster;
    private final AtomicLong stamps = new AtomicLong(FIRST_STAMP);
    private final Map<String, Value> unverified = new ConcurrentHashMap<>();
    private final Set<Long> unacknowledged = ConcurrentHashMap.newKeySet();
    private final Map<Long, String> siblingPaths = new ConcurrentHashMap<>();
    private final AtomicLongArray increments = new AtomicLongArray(SHARED_KEYS);

    /** A JSON document of exactly this size. */
    private record Value(long stamp, int bytes) {
        List<ByteBuffer> parts() {
            ByteBuffer head = text("{\"stamp\":" + stamp + ",\"group\":1,\"text\":\"");
            return List.of(head, ByteBuffer.wrap(FILLER, 0, bytes - head.remaining() - 2), text("\"}"));
        }
    }

    /** Creates the buckets, and the data that the storms read. */
    Workload(StormCluster cluster) {
        this.cluster = cluster;
        for (String bucket : List.of("values", "pages", "sized")) {
            cluster.require("PUT", "/v1/buckets/" + bucket, List.of(text("{\"siblings\":\"lww\"}")));
        }
        cluster.nodes.enableDocuments("documents");
        cluster.require("PUT", "/v1/indexes/pages/group", List.of(text("{\"fields\":[\"/group\"]}")));
        IntStream.range(0, PAGES).parallel().forEach(key -> store("/v1/kv/pages/" + key, MEDIUM));
        IntStream.range(0, 10).forEach(sort -> store("/v1/items/sized/collection/" + sort, LARGE));
        IntStream.of(SMALL, LARGE, cluster.maxValueBytes).forEach(bytes -> store("/v1/kv/sized/" + bytes, bytes));
        IntStream.range(0, SHARED_KEYS).forEach(key -> store("/v1/kv/documents/" + key, LARGE));
        store("/v1/kv/values/watched", SMALL);
        cluster.require("GET", "/v1/find/pages/group?limit=1", List.of());
    }

    private static byte[] filler() {
        byte[] random = new byte[Mix.LARGEST / 4 * 3];
        new Random(1).nextBytes(random);
        return Base64.getEncoder().encode(random);
    }

    private void store(String path, int bytes) {
        cluster.require("PUT", path + "?timeout=15s", new Value(0, bytes).parts());
    }

    /**
     * Returns a client's next request.
     *
     * @param slot the position among the requests that the client has in flight
     * @param etag the ETag of the client's latest response
     */
    Request next(Group group, int client, int slot, String etag) {
        int bytes = group.valueBytes();
        String key = client + "-" + slot;
        return switch (group.kind()) {
            case PUT -> overwrite("/v1/kv/values/" + key, JSON, bytes);
            case STRONG -> overwrite("/v1/strong/registers/" + key, JSON, bytes);
            case HEADERS -> overwrite("/v1/kv/values/" + key, LARGE_HEADERS, SMALL);
            case SIBLINGS -> addSibling("/v1/kv/siblings/" + client % SHARED_KEYS, bytes);
            case PATCH -> increment(client % SHARED_KEYS);
            case PUT_BATCH -> putBatch(client, bytes);
            case GET_BATCH -> getBatch(bytes);
            case LONG_BATCH -> longBatch(bytes);
            case GET -> get(bytes == MEDIUM ? "/v1/kv/pages/" + slot : "/v1/kv/sized/" + bytes);
            case LIST -> get("/v1/kv/" + (bytes > MEDIUM ? "values" : "pages") + "?values=true&limit=1000");
            case RANGE -> get("/v1/items/sized/collection?limit=1000");
            case FIND -> get("/v1/find/pages/group?limit=1000");
            case FEED -> get("/v1/changes/" + (bytes > MEDIUM ? "values" : "pages") + "?from=start");
            case WATCH ->
                client % 16 == 0
                        ? new Request(
                                "PUT",
                                "/v1/kv/values/watched",
                                JSON,
                                newValue(bytes).parts(),
                                response -> {})
                        : Request.get("/v1/kv/values/watched", Map.of("If-None-Match", etag, "Prefer", "wait=2"));
        };
    }

    private static Request get(String target) {
        return Request.get(target, Map.of());
    }

    private Value newValue(int bytes) {
        Value value = new Value(stamps.incrementAndGet(), bytes);
        unacknowledged.add(value.stamp);
        return value;
    }

    private void onAcknowledged(String path, Value value) {
        unacknowledged.remove(value.stamp);
        unverified.put(path, value);
    }

    private Request overwrite(String path, Map<String, String> headers, int bytes) {
        Value value = newValue(bytes);
        return new Request("PUT", path, headers, value.parts(), response -> onAcknowledged(path, value));
    }

    private Request addSibling(String path, int bytes) {
        Value value = newValue(bytes);
        return new Request("PUT", path, JSON, value.parts(), response -> siblingPaths.put(value.stamp, path));
    }

    private Request increment(int key) {
        return new Request(
                "PATCH",
                "/v1/kv/documents/" + key,
                Map.of("Content-Type", "application/vnd.gramme.patch+json"),
                List.of(text("{\"inc\":{\"/count\":1}}")),
                response -> increments.incrementAndGet(key));
    }

    private Request putBatch(int client, int bytes) {
        List<Value> values = new ArrayList<>();
        List<ByteBuffer> body = new ArrayList<>();
        for (int row = 0; row < Math.min(MAX_BATCH_ROWS, MAX_BATCH_VALUE_BYTES / bytes); row++) {
            values.add(newValue(bytes));
            body.add(text((row == 0 ? "{\"operations\":[" : "},") + "{\"op\":\"put\",\"bucket\":\"values\",\"key\":\""
                    + client + "-" + row + "\",\"value\":"));
            body.addAll(values.get(row).parts());
        }
        body.add(text("}]}"));
        return new Request("POST", "/v1/batch", JSON, body, response -> {
            Matcher stored = STORED_ROW.matcher(response);
            while (stored.find()) {
                int row = Integer.parseInt(stored.group(1));
                onAcknowledged("/v1/kv/values/" + client + "-" + row, values.get(row));
            }
        });
    }

    private static Request getBatch(int bytes) {
        String body = IntStream.range(0, bytes > MEDIUM ? 40 : MAX_BATCH_ROWS)
                .mapToObj(row -> bytes == MEDIUM ? "pages\",\"key\":\"" + row % PAGES : "sized\",\"key\":\"" + bytes)
                .collect(Collectors.joining(
                        "\"},{\"op\":\"get\",\"bucket\":\"",
                        "{\"operations\":[{\"op\":\"get\",\"bucket\":\"",
                        "\"}]}"));
        return new Request("POST", "/v1/batch", JSON, List.of(text(body)), response -> {});
    }

    /** Has more rows than a batch may have, and fills the largest body if the group's values are large. */
    private static Request longBatch(int bytes) {
        int length = bytes >= LARGE ? LONG_ROWS.remaining() : (bytes + 1) * LONG_ROW.length();
        List<ByteBuffer> body = List.of(text("{\"operations\":["), LONG_ROWS.slice(0, length - 1), text("]}"));
        return new Request("POST", "/v1/batch", JSON, body, response -> {
            throw new IllegalStateException("a batch with too many rows was accepted");
        });
    }

    /** Reads the writes that were acknowledged since the last call, and returns how many it checked. */
    int verify() {
        int checked = unverified.size() + siblingPaths.size();
        unverified.entrySet().parallelStream().forEach(write -> verifyValue(write.getKey(), write.getValue()));
        unverified.clear();
        Set.copyOf(siblingPaths.values()).forEach(this::verifyAndDeleteSiblings);
        siblingPaths.clear();
        for (int key = 0; key < SHARED_KEYS; key++) {
            long count = Responses.json(read("/v1/kv/documents/" + key))
                    .path("count")
                    .asLong();
            if (count < increments.get(key)) {
                throw new AssertionError("document " + key + " has " + count + " of " + increments.get(key)
                        + " acknowledged increments");
            }
        }
        return checked;
    }

    private RawAnswer read(String path) {
        String quorum = path.startsWith("/v1/strong/") ? "" : "&r=3";
        return cluster.await("GET", path + "?timeout=15s" + quorum, List.of(), status -> status < 500);
    }

    private static Set<Long> stampsIn(RawAnswer response) {
        return STAMP.matcher(Responses.text(response))
                .results()
                .map(stamp -> Long.valueOf(stamp.group(1)))
                .collect(Collectors.toSet());
    }

    private void verifyValue(String path, Value value) {
        RawAnswer response = read(path);
        if (!Arrays.equals(response.body(), Request.join(value.parts()))
                && stampsIn(response).stream().noneMatch(unacknowledged::contains)) {
            throw new AssertionError(
                    path + " lost " + value + ": status " + response.status() + ", stamps " + stampsIn(response));
        }
    }

    private void verifyAndDeleteSiblings(String path) {
        RawAnswer response = read(path);
        Set<Long> found = stampsIn(response);
        siblingPaths.forEach((stamp, written) -> {
            if (written.equals(path) && !found.contains(stamp)) {
                throw new AssertionError(path + " lost the sibling " + stamp + ": status " + response.status());
            }
        });
        cluster.delete(path, Responses.header(response, "Gramme-Context"));
    }
}
