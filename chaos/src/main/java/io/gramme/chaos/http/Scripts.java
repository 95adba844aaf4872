package io.gramme.chaos.http;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Generates the requests of one client, with keys and values that no other client uses. */
final class Scripts {
    static final String BUCKET = "http";
    static final String LWW_BUCKET = "http-lww";
    static final String DOCUMENT_BUCKET = "http-docs";

    /** More than the request ids that a record remembers. */
    private static final int OVERWRITES = 12;
    /** More than the operations of a batch, or the deletes of a clear, that run at once. */
    private static final int ITEMS = 36;

    private static final int MAX_KEY_DRAWS = 32;

    private final String name;
    private final RunningNode target;
    private final Randomness random;
    private int valueCount;

    /**
     * @param setup the request that precedes the others by a moment
     * @param changes the requests that the client then sends one after another
     */
    record Script(HttpChange setup, List<HttpChange> changes) {}

    /** @param target the node that may pause, which becomes the first owner of the keys */
    Scripts(String name, RunningNode target, Randomness random) {
        this.name = name;
        this.target = target;
        this.random = random;
    }

    Script next(boolean strongKeys) {
        Key key = ownedKey(random.nextInt(2) == 0 ? BUCKET : LWW_BUCKET);
        return switch (random.nextInt(strongKeys ? 10 : 8)) {
            case 0 -> repeated(number -> put(key, Map.of()));
            case 1 -> repeated(number -> put(key, number == 0 ? Map.of() : Map.of("If-Match", "*")));
            case 2 -> repeated(number -> number % 2 == 0 ? put(key, Map.of("If-None-Match", "*")) : delete(key));
            case 3 -> {
                Key document = ownedKey(DOCUMENT_BUCKET);
                yield repeated(number -> patch(document));
            }
            case 4 -> new Script(put(key, Map.of()), List.of(batch(key), batch(key)));
            case 5 -> new Script(batch(key), List.of(clear(key), batch(key)));
            case 6 -> new Script(put(key, Map.of()), List.of(settings()));
            case 7 -> new Script(put(key, Map.of()), List.of(index()));
            default -> {
                Key strong = ownedKey(BUCKET).strong();
                yield repeated(number -> put(strong, Map.of()));
            }
        };
    }

    private static Script repeated(IntFunction<HttpChange> change) {
        return new Script(
                change.apply(0),
                IntStream.rangeClosed(1, OVERWRITES).mapToObj(change).toList());
    }

    private Key ownedKey(String bucket) {
        Ring ring = target.ring();
        int self = target.node().views(0).current().selfIndex();
        return IntStream.range(0, MAX_KEY_DRAWS)
                .mapToObj(draw -> Key.of(bucket, name + "-" + draw))
                .filter(key -> ring != null
                        && ring.current(ring.shape().partitions().of(key.hash()))
                                        .owner(0)
                                == self)
                .findFirst()
                .orElse(Key.of(bucket, name));
    }

    private HttpChange.Writes newValue(List<Key> keys) {
        return new HttpChange.Writes(keys, "\"" + name + "." + valueCount++ + "\"");
    }

    private HttpChange put(Key key, Map<String, String> headers) {
        HttpChange.Writes writes = newValue(List.of(key));
        return new HttpChange("PUT", path(key.isStrong() ? "strong" : "kv", key), "", headers, writes.value(), writes);
    }

    private static HttpChange delete(Key key) {
        return new HttpChange(
                "DELETE", path("kv", key), "force=true", Map.of(), "", new HttpChange.Deletes(List.of(key)));
    }

    private HttpChange patch(Key key) {
        HttpChange.Writes writes = newValue(List.of(key));
        Map<String, String> headers = Map.of("Content-Type", "application/vnd.gramme.patch+json");
        return new HttpChange(
                "PATCH", path("kv", key), "", headers, "{\"set\":{\"/f\":" + writes.value() + "}}", writes);
    }

    private HttpChange batch(Key collection) {
        HttpChange.Writes writes = newValue(items(collection));
        String body = IntStream.range(0, ITEMS)
                .mapToObj(item -> "{\"op\":\"put\",\"bucket\":\"" + text(collection.bucket()) + "\",\"key\":\""
                        + text(collection.name()) + "\",\"sort\":\"i" + item + "\",\"value\":" + writes.value() + "}")
                .collect(Collectors.joining(",", "[", "]"));
        return new HttpChange("POST", "/v1/batch", "", Map.of(), body, writes);
    }

    private static HttpChange clear(Key collection) {
        return new HttpChange(
                "POST", path("clear", collection), "", Map.of(), "", new HttpChange.Deletes(items(collection)));
    }

    private HttpChange settings() {
        byte[] bucket = name.getBytes(StandardCharsets.UTF_8);
        HttpChange.Defines effect = new HttpChange.Defines(
                node -> node.bucketTimestamps(bucket).values().stream().anyMatch(timestamp -> timestamp > 0), false);
        return new HttpChange("PATCH", "/v1/buckets/" + name, "", Map.of(), "{\"w\":1}", effect);
    }

    private HttpChange index() {
        byte[] bucket = name.getBytes(StandardCharsets.UTF_8);
        HttpChange.Defines effect = new HttpChange.Defines(node -> node.hasIndex(bucket, "f"), true);
        return new HttpChange("PUT", "/v1/indexes/" + name + "/f", "", Map.of(), "{\"fields\":[\"/f\"]}", effect);
    }

    private static List<Key> items(Key collection) {
        return IntStream.range(0, ITEMS)
                .mapToObj(item -> collection.item("i" + item))
                .toList();
    }

    private static String path(String route, Key key) {
        return "/v1/" + route + "/" + text(key.bucket()) + "/" + text(key.name());
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
