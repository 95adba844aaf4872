package io.gramme.chaos.system.storm;

import static io.gramme.chaos.system.storm.Dataset.FILES;
import static io.gramme.chaos.system.storm.Dataset.PAGES;
import static io.gramme.chaos.system.storm.Dataset.SHARED_KEYS;
import static io.gramme.chaos.system.storm.Mix.LARGE;
import static io.gramme.chaos.system.storm.Mix.MEDIUM;
import static io.gramme.chaos.system.storm.Mix.SMALL;
import static io.gramme.chaos.system.storm.Request.text;
import static io.gramme.chaos.system.storm.Route.JSON;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.gramme.chaos.system.storm.Mix.Group;
import io.gramme.client.transport.RawAnswer;
import io.gramme.testkit.load.Responses;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Creates a request for each {@link Route}, and verifies the acknowledged writes. Thread-safe.
 *
 * <p>Each value has a unique stamp. An overwritten key has one client, and never two writes in flight unless one has
 * failed. It must hold its last acknowledged value, or one whose write failed and may have been applied later.
 */
final class Workload {
    static final int MAX_BATCH_ROWS = 1_000;
    static final int MAX_BATCH_VALUE_BYTES = 16_600_000;
    private static final String MERGE_PATCH = "application/merge-patch+json";
    private static final String PATCH = "application/vnd.gramme.patch+json";
    private static final long FIRST_STAMP = 1_000_000_000;
    private static final Pattern STAMP = Pattern.compile("\"stamp\":(\\d+)");
    /** The same in Base64, which a list of siblings has for a value that was not stored as JSON. */
    private static final Pattern ENCODED_STAMP = Pattern.compile("eyJzdGFtcCI6[A-Za-z0-9+/]{16}");

    private static final Pattern STORED_ROW = Pattern.compile("\"key\":\"\\d+-(\\d+)\"[^{}]*\"status\":2");
    private static final String LONG_ROW = "{\"op\":\"put\",\"bucket\":\"b\",\"key\":\"12345\",\"value\":1},";
    private static final ByteBuffer LONG_ROWS = text(LONG_ROW.repeat(MAX_BATCH_VALUE_BYTES / LONG_ROW.length()));
    private static final Map<String, String> LARGE_HEADERS =
            Map.of("X-Padding", "x".repeat(50_000), "Gramme-Meta-Padding", "x".repeat(8_000));

    private final Dataset dataset;
    private final AtomicLong stamps = new AtomicLong(FIRST_STAMP);
    private final Map<String, Value> unverified = new ConcurrentHashMap<>();
    private final Set<Long> unacknowledged = ConcurrentHashMap.newKeySet();
    private final Map<Long, String> siblingPaths = new ConcurrentHashMap<>();
    private final AtomicLongArray increments = new AtomicLongArray(SHARED_KEYS);

    Workload(Dataset dataset) {
        this.dataset = dataset;
    }

    /**
     * Returns a client's next request.
     *
     * @param slot the position among the requests that the client has in flight
     * @param etag the ETag of the client's latest response
     * @throws IllegalArgumentException if the route or the media type of its body is unknown
     */
    Request next(Group group, int client, int slot, String etag) {
        Route route = group.route();
        int bytes = group.valueBytes();
        String key = client + "-" + slot;
        return switch (route.name()) {
            case "put" -> returning(route, write(route, "values", key, bytes));
            case "putItem" -> returning(route, write(route, "items", key, bytes));
            case "putStrong" -> overwrite(route, route.path("registers", key), bytes);
            case "putHeaders" ->
                overwrite(route, route.path("values", key), SMALL).withHeaders(LARGE_HEADERS);
            case "putSibling" -> addSibling(route, key, bytes);
            case "post" -> upload(route, route.path("scratch") + "?ttl=10s", new Value(0, bytes), response -> {});
            case "patch", "patchItem" -> returning(route, patch(route, client % SHARED_KEYS));
            case "batch" -> batch(group, client, Math.min(MAX_BATCH_ROWS, MAX_BATCH_VALUE_BYTES / bytes));
            case "getBatch" -> batch(group, client, bytes > MEDIUM ? 40 : MAX_BATCH_ROWS);
            case "longBatch" -> longBatch(route, bytes);
            case "watch" ->
                client % 16 == 0
                        ? upload(Mix.PUT, Mix.PUT.path("values", "watched"), new Value(0, bytes), response -> {})
                        : watch(etag, 2);
            case "putBucket", "patchBucket" ->
                route.request(
                        route.path("settings"), texts(JSON, "{\"w\":1}", MERGE_PATCH, "{\"r\":1}"), response -> {});
            case "createIndex" ->
                route.request(
                        route.path("indexed", "group"),
                        Map.of(JSON, List.of(text("{\"fields\":[\"/group\"]}"))),
                        response -> {});
            default -> route.request(target(route, bytes, slot));
        };
    }

    /** Returns the target of a request without a body. */
    private String target(Route route, int bytes, int slot) {
        String scanned = bytes <= MEDIUM ? "pages" : bytes == LARGE ? "files" : "values";
        return switch (route.name()) {
            case "get", "getItem", "getStrong" -> {
                if (route.responseType().equals(Route.SIBLINGS)) {
                    yield route.path("forked", "key", 0);
                }
                boolean isPage = route.name().equals("get") && bytes == MEDIUM;
                yield isPage ? route.path("pages", slot) : route.path("sized", bytes, 0);
            }
            case "list" -> route.path(scanned) + "?values=true&limit=1000";
            case "listStrong" -> route.path("sized") + "?values=true&limit=1000";
            case "range" -> route.path("sized", "collection") + "?limit=1000";
            case "find" -> route.path("pages", "group") + "?limit=1000";
            case "changes", "clusterChanges" -> route.path(scanned) + "?from=start";
            case "countBucket", "countItems", "locate" -> route.path("sized", "collection");
            case "delete", "deleteItem" -> route.path("scratch", slot, 0) + "?force=true";
            case "deleteStrong", "clearBucket", "clearItems" -> route.path("scratch", slot);
            case "add" -> route.path("counters", slot) + "?add=1";
            case "acquireLock" -> route.path("locks", stamps.incrementAndGet()) + "?ttl=1s";
            case "renewLock" -> route.path("locks", "held") + "?ttl=24h&token=" + dataset.leaseToken();
            case "releaseLock" -> route.path("locks", "held") + "?token=1";
            case "getLock", "listLocks" -> route.path("locks", "held");
            case "buckets", "bucket", "indexes", "index", "ring" -> route.path("pages", "group");
            case "deleteBucket" -> route.path("settings");
            case "dropIndex" -> route.path("indexed", "group");
            default ->
                throw new IllegalArgumentException("the storm has no request for " + route + "; add one to Workload");
        };
    }

    /** Whether this error is the correct response to the route's request, even from an idle node. */
    static boolean isIntended(Route route, int status) {
        return switch (route.name()) {
            case "longBatch" -> status == 400;
            case "dropIndex" -> status == 404;
            case "releaseLock" -> status == 409;
            default -> false;
        };
    }

    static Request watch(String etag, int seconds) {
        return Request.get("/v1/kv/values/watched", Map.of("If-None-Match", etag, "Prefer", "wait=" + seconds));
    }

    private static Map<String, List<ByteBuffer>> texts(String type, String body, String otherType, String otherBody) {
        return Map.of(type, List.of(text(body)), otherType, List.of(text(otherBody)));
    }

    private static Request returning(Route route, Request write) {
        return route.responseType().equals(Route.NONE) ? write : write.withParameter("returnbody=true");
    }

    private Value newValue(int bytes) {
        Value value = new Value(stamps.incrementAndGet(), bytes);
        unacknowledged.add(value.stamp());
        return value;
    }

    private void onAcknowledged(String path, Value value) {
        unacknowledged.remove(value.stamp());
        unverified.put(path, value);
    }

    private static Request upload(Route route, String target, Value value, Consumer<String> onSuccess) {
        return route.request(
                target, Map.of(Route.ANY, value.parts(), "application/octet-stream", value.parts()), onSuccess);
    }

    private Request write(Route route, String bucket, String key, int bytes) {
        return route.responseType().equals(Route.SIBLINGS)
                ? addSibling(route, key, bytes)
                : overwrite(route, route.path(bucket, key, 0), bytes);
    }

    private Request overwrite(Route route, String path, int bytes) {
        Value value = newValue(bytes);
        return upload(route, path, value, response -> onAcknowledged(path, value));
    }

    private Request addSibling(Route route, String key, int bytes) {
        String path = route.path("siblings", Math.floorMod(key.hashCode(), SHARED_KEYS), 0);
        Value value = newValue(bytes);
        return upload(route, path, value, response -> siblingPaths.put(value.stamp(), path));
    }

    private Request patch(Route route, int key) {
        boolean isCounted = route.name().equals("patch") && route.bodyType().equals(PATCH);
        return route.request(
                route.path("documents", key, 0),
                texts(PATCH, "{\"inc\":{\"/count\":1}}", MERGE_PATCH, "{\"patched\":true}"),
                response -> increments.addAndGet(key, isCounted ? 1 : 0));
    }

    /** Returns a batch that writes this many values, or reads them if the group's route is {@code getBatch}. */
    Request batch(Group group, int client, int rows) {
        Route route = group.route();
        if (route.name().equals("getBatch")) {
            List<List<ByteBuffer>> gets = IntStream.range(0, rows)
                    .mapToObj(row -> List.of(getRow(group.valueBytes(), row)))
                    .toList();
            return route.request(route.path(), batchBodies(gets), response -> {});
        }
        List<Value> values = new ArrayList<>();
        List<List<ByteBuffer>> puts = new ArrayList<>();
        for (int row = 0; row < rows; row++) {
            values.add(newValue(group.valueBytes()));
            List<ByteBuffer> put = new ArrayList<>(values.get(row).parts());
            put.add(0, text("{\"op\":\"put\",\"bucket\":\"values\",\"key\":\"" + client + "-" + row + "\",\"value\":"));
            put.add(text("}"));
            puts.add(put);
        }
        return route.request(route.path(), batchBodies(puts), response -> {
            Matcher stored = STORED_ROW.matcher(response);
            while (stored.find()) {
                int row = Integer.parseInt(stored.group(1));
                onAcknowledged("/v1/kv/values/" + client + "-" + row, values.get(row));
            }
        });
    }

    private static ByteBuffer getRow(int bytes, int row) {
        String bucket = bytes == MEDIUM ? "pages" : bytes == LARGE ? "files" : "sized";
        int key = bytes == MEDIUM ? row % PAGES : bytes == LARGE ? row % FILES : bytes;
        return text("{\"op\":\"get\",\"bucket\":\"" + bucket + "\",\"key\":\"" + key + "\"}");
    }

    private static Map<String, List<ByteBuffer>> batchBodies(List<List<ByteBuffer>> rows) {
        List<ByteBuffer> array = new ArrayList<>();
        List<ByteBuffer> lines = new ArrayList<>();
        for (List<ByteBuffer> row : rows) {
            array.add(text(array.isEmpty() ? "{\"operations\":[" : ","));
            array.addAll(row);
            lines.addAll(row);
            lines.add(text("\n"));
        }
        array.add(text("]}"));
        return Map.of(JSON, array, Route.NDJSON, lines);
    }

    /** Has more rows than a batch may have, and fills the largest body if the group's values are large. */
    private static Request longBatch(Route route, int bytes) {
        int length = bytes >= LARGE ? LONG_ROWS.remaining() : (bytes + 1) * LONG_ROW.length();
        List<ByteBuffer> body = List.of(text("{\"operations\":["), LONG_ROWS.slice(0, length - 1), text("]}"));
        return route.request(route.path(), Map.of(JSON, body), response -> {
            throw new IllegalStateException("a batch with too many rows was accepted");
        });
    }

    /** Reads the writes that were acknowledged since the last call, and returns how many it checked. */
    int verify(StormCluster cluster) {
        int checked = unverified.size() + siblingPaths.size();
        unverified.entrySet().parallelStream().forEach(write -> verifyValue(cluster, write.getKey(), write.getValue()));
        unverified.clear();
        Set.copyOf(siblingPaths.values()).forEach(path -> verifyAndDeleteSiblings(cluster, path));
        siblingPaths.clear();
        for (int key = 0; key < SHARED_KEYS; key++) {
            long count = Responses.json(read(cluster, "/v1/kv/documents/" + key))
                    .path("count")
                    .asLong();
            if (count < increments.get(key)) {
                throw new AssertionError("document " + key + " has " + count + " of " + increments.get(key)
                        + " acknowledged increments");
            }
        }
        return checked;
    }

    private static RawAnswer read(StormCluster cluster, String path) {
        String quorum = path.startsWith("/v1/strong/") ? "" : "&r=3";
        return cluster.await("GET", path + "?timeout=15s" + quorum, List.of(), status -> status < 500);
    }

    private static Set<Long> stampsIn(RawAnswer response) {
        String text = ENCODED_STAMP
                .matcher(Responses.text(response))
                .replaceAll(encoded -> new String(Base64.getDecoder().decode(encoded.group()), ISO_8859_1));
        return STAMP.matcher(text)
                .results()
                .map(stamp -> Long.valueOf(stamp.group(1)))
                .collect(Collectors.toSet());
    }

    private void verifyValue(StormCluster cluster, String path, Value value) {
        RawAnswer response = read(cluster, path);
        if (!Arrays.equals(response.body(), Request.join(value.parts()))
                && stampsIn(response).stream().noneMatch(unacknowledged::contains)) {
            throw new AssertionError(
                    path + " lost " + value + ": status " + response.status() + ", stamps " + stampsIn(response));
        }
    }

    private void verifyAndDeleteSiblings(StormCluster cluster, String path) {
        RawAnswer response = read(cluster, path);
        Set<Long> found = stampsIn(response);
        siblingPaths.forEach((stamp, written) -> {
            if (written.equals(path) && !found.contains(stamp)) {
                throw new AssertionError(path + " lost the sibling " + stamp + ": status " + response.status());
            }
        });
        cluster.delete(path, Responses.header(response, "Gramme-Context"));
    }
}
