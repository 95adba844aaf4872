package io.gramme.node.api.http;

import static io.gramme.node.api.http.CollectionFixture.PATH;
import static io.gramme.node.api.http.CollectionFixture.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node with too many requests waiting for its disk rejects those of its peers. The coordinator, which is the one node
 * of four that is not an owner, then uses other nodes or reports the cause, without waiting for a timeout.
 */
class DiskOverloadTest {
    private static final Key FILLER = CollectionFixture.KEY.item("filler");
    private static final String ITEM = PATH + "/a";
    private static final String STRONG_KEY = "/v1/strong/chat/room7";

    /** Longer than every timeout, so a request that is queued instead of rejected fails with 504. */
    private static final Duration READ_TIME = Duration.ofSeconds(20);

    private final SimHttpCluster cluster = SimHttpCluster.start(4).withStrongKeys();
    private final CollectionFixture collection = new CollectionFixture(cluster);
    private final int[] owners =
            collection.owners(0).stream().mapToInt(Integer::intValue).toArray();
    private final int coordinator = 0 + 1 + 2 + 3 - IntStream.of(owners).sum();

    @BeforeEach
    void fill() {
        collection.store(List.of("a", "filler"), value(1, "old"), owners);
        collection.put(coordinator, STRONG_KEY, "old");
        cluster.run(Duration.ofSeconds(5));
    }

    /** Empties the page caches of nodes, and fills their queues with a large task that waits for the disk. */
    private void overload(int... nodes) {
        for (int node : nodes) {
            cluster.nodes().slowDownReads(node, READ_TIME);
            cluster.node(node).control().execute(() -> {
                // A batch notices the cold cache without blocking the loop.
                prefetcher(node).forEach(List.of(FILLER), key -> key, Part.RECORD, key -> {}, () -> {});
                prefetcher(node).whenCached(FILLER, Part.RECORD, 64 << 20, () -> {});
            });
            cluster.runUntil("the queue is full", prefetcher(node)::isFull);
        }
    }

    private void recover(int... nodes) {
        for (int node : nodes) {
            cluster.nodes().slowDownReads(node, Duration.ofMillis(1));
        }
        cluster.runUntil(
                "the queues have room",
                () -> IntStream.of(nodes).noneMatch(node -> prefetcher(node).isFull()));
    }

    private Prefetcher prefetcher(int node) {
        return requireNonNull(cluster.node(node).records(0)).storage().prefetcher();
    }

    private Response get(String target) {
        return cluster.data(coordinator).get(target);
    }

    private Response put(String target) {
        return cluster.data(coordinator).send("PUT", target, "new");
    }

    /** Writes a value, and checks that no timer was needed to get past the overloaded owner. */
    private void assertWritesWithoutFailoverDelay(String target) {
        collection.clearMessages();
        SimRequest request = cluster.data(coordinator).begin("PUT", target, Map.of(), "new".getBytes(UTF_8));
        cluster.run(Duration.ofMillis(20));

        assertThat(request.isDone()).as("done in 20 ms of virtual time").isTrue();
        assertThat(request.response().status()).isEqualTo(204);
        assertThat(collection.sent(NotServed.class))
                .extracting(NotServed::reason)
                .contains(Reason.OVERLOADED);
    }

    private static void assertBlames(Response response, String outcome, int... nodes) {
        assertThat(response.status()).as(response.text()).isEqualTo(503);
        assertThat(response.header("Retry-After")).isNotNull();
        JsonNode problem = response.json();
        assertThat(problem.path("outcome").asText()).as(response.text()).isEqualTo(outcome);
        assertThat(problem.path("failed"))
                .filteredOn(failed -> failed.path("reason").asText().equals("overloaded"))
                .extracting(failed -> failed.path("node").asText())
                .as(response.text())
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.of(nodes).mapToObj(node -> "n" + (node + 1)).toList());
    }

    @Test
    void aReadUsesTheOtherOwnersOrReportsTheOverloadedOne() {
        overload(owners[0]);

        assertThat(get(ITEM).text()).isEqualTo("old");
        assertBlames(get(ITEM + "?r=3&pr=3"), "none", owners[0]);

        recover(owners[0]);
        assertThat(get(ITEM + "?r=3&pr=3").text()).isEqualTo("old");
    }

    @Test
    void aRangeQueryUsesTheOtherOwnersOrReportsTheOverloadedOne() {
        overload(owners[0]);

        assertThat(collection.sortKeys(coordinator, "")).containsExactly("a", "filler");
        assertBlames(get(PATH + "?r=3"), "none", owners[0]);
    }

    @Test
    void aRejectedWriteDoesNotCountAndReachesTheOwnerLater() {
        overload(owners[0]);

        assertBlames(cluster.data(owners[1]).send("PUT", ITEM + "?w=3&pw=3", "new"), "partial", owners[0]);

        recover(owners[0]);
        assertThat(collection.localRecord(owners[1], "a")).isNotEqualTo(value(1, "old"));
        cluster.runUntil(
                "the owner has the write",
                () -> requireNonNull(collection.localRecord(owners[1], "a"))
                        .equals(collection.localRecord(owners[0], "a")));
    }

    @Test
    void aForwardedWriteGoesToTheNextOwner() {
        overload(owners[0]);

        assertWritesWithoutFailoverDelay(ITEM);
    }

    @Test
    void aForwardedWriteThatEveryOwnerRejectsIsNeverApplied() {
        overload(owners);

        assertBlames(put(ITEM), "none", owners);

        recover(owners);
        assertThat(IntStream.of(owners)).allMatch(owner -> value(1, "old").equals(collection.localRecord(owner, "a")));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aStrongWriteUsesTheOtherOwners(int slot) {
        overload(owners[slot]);

        assertWritesWithoutFailoverDelay(STRONG_KEY);
        assertThat(get(STRONG_KEY).text()).isEqualTo("new");
    }

    @Test
    void aStrongWriteThatEveryOwnerRejectsIsNeverApplied() {
        overload(owners);

        assertBlames(put(STRONG_KEY), "none", owners);

        recover(owners);
        assertThat(get(STRONG_KEY).text()).isEqualTo("old");
    }
}
