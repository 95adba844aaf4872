package io.gramme.chaos.system.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.client.Change;
import io.gramme.client.ChangePage;
import io.gramme.client.Codec;
import io.gramme.client.From;
import io.gramme.client.GrammeClient;
import io.gramme.client.Sibling;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.FeedConsumer;
import io.gramme.testkit.load.Responses;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** A copy of a bucket with text values, which one SDK consumer keeps current from the initial copy on. Thread-safe. */
final class BucketCopy implements AutoCloseable {
    final String bucket;

    private final Map<String, State> copy = new ConcurrentHashMap<>();
    private final AtomicLong events = new AtomicLong();
    private final AtomicInteger completedCopies = new AtomicInteger();
    private final FeedConsumer follower;

    private record State(String etag, List<String> values) {}

    BucketCopy(GrammeClient client, String bucket) {
        this.bucket = bucket;
        this.follower = new FeedConsumer(
                client.bucket(bucket, Codec.utf8(), Codec.utf8()).changes(From.start()), this::apply);
    }

    private void apply(ChangePage<String, String> page) {
        for (Change<String, String> change : page) {
            if (change.isDeleted()) {
                copy.remove(change.key());
            } else {
                List<String> values =
                        change.siblings().all().stream().map(Sibling::value).toList();
                copy.put(change.key(), new State(change.etag(), values));
            }
        }
        events.addAndGet(page.changes().size());
        if (page.synced() && completedCopies.incrementAndGet() > 1) {
            throw new AssertionError("the feed of " + bucket + " reported the end of its initial copy twice");
        }
    }

    /** Returns whether the initial copy is complete. Throws if the consumer has stopped. */
    boolean isSynced() {
        follower.requireRunning();
        return completedCopies.get() > 0;
    }

    /** Describes how the copy differs from a list of the bucket through a node, or returns an empty string. */
    String difference(RealCluster cluster, RealNode node) {
        follower.requireRunning();
        Map<String, State> stored = new HashMap<>();
        String cursor = "";
        do {
            String target = "/v1/kv/" + bucket + "?values=true&limit=1000&timeout=15s"
                    + (cursor.isEmpty() ? "" : "&cursor=" + cursor);
            RawAnswer response = cluster.exchange(node, RawRequest.of("GET", target, Map.of()));
            if (response.status() != 200 || !"full".equals(response.header("Gramme-Coverage"))) {
                return "the list is incomplete, with status " + response.status();
            }
            JsonNode page = Responses.json(response);
            page.path("keys").forEach(entry -> stored.put(entry.path("key").asText(), parseState(entry)));
            cursor = page.path("cursor").asText("");
        } while (!cursor.isEmpty());
        return Stream.concat(stored.keySet().stream(), copy.keySet().stream())
                .filter(key -> !Objects.equals(stored.get(key), copy.get(key)))
                .map(key -> key + " is " + stored.get(key) + " in the bucket, but " + copy.get(key) + " in the copy")
                .findFirst()
                .orElse("");
    }

    private static State parseState(JsonNode entry) {
        return new State(entry.path("etag").asText(), Responses.texts(Responses.siblings(entry)));
    }

    @Override
    public String toString() {
        return "the copy of " + bucket + " has " + copy.size() + " keys after " + events + " events";
    }

    @Override
    public void close() {
        follower.close();
    }
}
