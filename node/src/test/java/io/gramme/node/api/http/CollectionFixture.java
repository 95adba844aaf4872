package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.app.SimNodes;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The collection {@code chat/room7} in a {@link SimHttpCluster} cluster. A test can store different records on each
 * owner, and count the messages that a request causes.
 */
final class CollectionFixture {
    static final Key KEY = Key.of("chat", "room7");
    static final String PATH = "/v1/items/chat/room7";

    /** The records stored in one event loop task, which must fit the log's queue. */
    private static final int BATCH_SIZE = 1_000;

    final SimHttpCluster cluster;
    private final List<Message> sent = new ArrayList<>();

    CollectionFixture(SimHttpCluster cluster) {
        this.cluster = cluster;
        intercept((node, message) -> message);
    }

    /** Three nodes, which are all owners. */
    static CollectionFixture ofThree() {
        return new CollectionFixture(SimHttpCluster.start(3));
    }

    /** Sets an interceptor and keeps counting messages. */
    void intercept(SimNodes.Interceptor interceptor) {
        cluster.nodes().intercept((node, message) -> {
            sent.add(message);
            return interceptor.onSend(node, message);
        });
    }

    /** Runs an action once, when a node next sends a message of the given type. */
    void onNextSend(Class<? extends Message> type, Runnable action) {
        intercept((node, message) -> {
            if (type.isInstance(message)) {
                intercept((sender, laterMessage) -> laterMessage);
                action.run();
            }
            return message;
        });
    }

    /** The messages of a type that the nodes have sent since {@link #clearMessages}. */
    <M extends Message> List<M> sent(Class<M> type) {
        return sent.stream().filter(type::isInstance).map(type::cast).toList();
    }

    void clearMessages() {
        sent.clear();
    }

    /** Sort keys that consist of a prefix and a number, in ascending order. */
    static List<String> numbered(String prefix, int count) {
        return IntStream.range(100_000, 100_000 + count)
                .mapToObj(number -> prefix + number)
                .toList();
    }

    /** A record with one value. It supersedes the records with lower versions. */
    static KeyRecord value(int version, String text) {
        return record(1, version, Content.value(ValueBytes.of(text), "text/plain", SimClock.START_MILLIS));
    }

    static KeyRecord tombstone(int version) {
        return record(1, version, Content.deletion(SimClock.START_MILLIS));
    }

    /** Records of different actors are concurrent, and the higher actor has the later timestamp. */
    static KeyRecord record(int actor, int version, Content content) {
        long hlc = HybridClock.of(SimClock.START_MILLIS) + 100L * actor + version;
        CausalContext context = CausalContext.EMPTY;
        for (int counter = 1; counter <= version; counter++) {
            context = context.with(new Dot(actor, counter), hlc);
        }
        Sibling sibling = new Sibling(new Dot(actor, version), hlc, content, null, List.of());
        return new KeyRecord(context, List.of(sibling), SiblingsMode.KEEP, List.of());
    }

    /** Merges a record into items on some nodes, without replication. */
    void store(List<String> sortKeys, KeyRecord record, int... nodes) {
        storeKeys(sortKeys.stream().map(KEY::item).toList(), record, nodes);
    }

    /** Like {@link #store}, for any keys. The nodes must have one shard. */
    void storeKeys(List<Key> keys, KeyRecord record, int... nodes) {
        for (int from = 0; from < keys.size(); from += BATCH_SIZE) {
            List<Key> batch = keys.subList(from, Math.min(keys.size(), from + BATCH_SIZE));
            AtomicInteger pending = new AtomicInteger(batch.size() * nodes.length);
            for (int node : nodes) {
                cluster.node(node).control().execute(() -> batch.forEach(key -> merge(node, key, record, pending)));
            }
            cluster.runUntil("the records are durable", () -> pending.get() == 0);
        }
    }

    private void merge(int node, Key key, KeyRecord record, AtomicInteger pending) {
        RecordStore.MergeResult result = records(node)
                .receive(WriteKind.ORDINARY, ChangeCause.CLIENT, key, record, done -> pending.decrementAndGet());
        assertThat(result).isInstanceOf(RecordStore.Merged.class);
    }

    private RecordStore records(int node) {
        return Objects.requireNonNull(cluster.node(node).records(0));
    }

    /** A node's own record of an item, or {@code null}. */
    @Nullable
    KeyRecord localRecord(int node, String sort) {
        return records(node).lookup(KeySpace.LIVE, KEY.item(sort)) instanceof RecordStore.Present record
                ? record.stored().record()
                : null;
    }

    /** The nodes that own the collection, according to a node's ring. */
    List<Integer> owners(int node) {
        List<Integer> owners = new ArrayList<>();
        for (JsonNode name :
                assertOk(cluster.data(node).get("/v1/locate/chat/room7")).path("owners")) {
            owners.add(Integer.parseInt(name.asText().substring(1)) - 1);
        }
        return owners;
    }

    void put(int node, String target, String value) {
        Map<String, String> headers = Map.of("Content-Type", "text/plain");
        Response response = cluster.data(node).request("PUT", target, headers, value.getBytes(UTF_8));
        assertThat(response.status()).as(response.text()).isEqualTo(204);
    }

    void delete(int node, String target) {
        Response response = cluster.data(node).send("DELETE", target + "?force=true", "");
        assertThat(response.status()).as(response.text()).isEqualTo(204);
    }

    static JsonNode assertOk(Response response) {
        assertThat(response.status()).as(response::text).isEqualTo(200);
        return response.json();
    }

    Response get(int node, String query) {
        return cluster.data(node).get(PATH + "?" + query);
    }

    JsonNode page(int node, String query) {
        return assertOk(get(node, query));
    }

    /** Follows the cursors to the end of a range. */
    List<JsonNode> pages(int node, String query) {
        List<JsonNode> pages = new ArrayList<>(List.of(page(node, query)));
        Set<String> cursors = new HashSet<>();
        for (JsonNode last = pages.get(0); last.has("next"); pages.add(last)) {
            String cursor = last.path("next").asText();
            assertThat(cursors.add(cursor)).as("every page makes progress").isTrue();
            last = page(node, query + "&cursor=" + cursor);
        }
        return pages;
    }

    /** The sort keys of all pages of a range. */
    List<String> sortKeys(int node, String query) {
        return sortKeys(pages(node, query));
    }

    static List<String> sortKeys(List<JsonNode> pages) {
        return pages.stream()
                .flatMap(page -> page.findValuesAsText("sort").stream())
                .toList();
    }
}
