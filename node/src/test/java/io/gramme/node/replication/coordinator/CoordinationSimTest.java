package io.gramme.node.replication.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class CoordinationSimTest {
    private static final Key KEY = Key.of("cart", "alice");

    static WriteResult.Written written(WriteResult result) {
        assertThat(result).isInstanceOf(WriteResult.Written.class);
        return (WriteResult.Written) result;
    }

    static RequestFailure failure(Object result) {
        assertThat(result).isInstanceOf(RequestFailure.class);
        return (RequestFailure) result;
    }

    static List<String> values(ReadResult result) {
        assertThat(result).isInstanceOf(ReadResult.Found.class);
        return ((ReadResult.Found) result)
                .view().siblings().stream()
                        .map(sibling -> sibling.content().value().toString())
                        .sorted()
                        .toList();
    }

    @Test
    void aWriteThroughAnyNodeIsReadThroughAnyOther() {
        TestCluster cluster = new TestCluster(5);
        for (TestNode writer : cluster.nodes) {
            Key key = Key.of("b", "k" + writer.index);
            WriteResult.Written put = written(writer.put(key, "v" + writer.index, null));
            assertThat(put.achievedQuorum().durable()).isGreaterThanOrEqualTo(2);
            for (TestNode reader : cluster.nodes) {
                assertThat(values(reader.get(key))).containsExactly("v" + writer.index);
            }
            cluster.runFor(100);
            for (int slot = 0; slot < 3; slot++) {
                assertThat(cluster.owner(key, slot).localRecord(key)).isNotNull();
            }
        }
    }

    @Test
    void aQuorumOfOwnersReportsAnUnwrittenKeyAsNotFound() {
        TestCluster cluster = new TestCluster(5);
        ReadResult result = cluster.node(0).get(KEY);
        assertThat(result).isInstanceOf(ReadResult.NotFound.class);
        assertThat(((ReadResult.NotFound) result).context()).isNull();
        assertThat(((ReadResult.NotFound) result).achievedQuorum().owners()).isGreaterThanOrEqualTo(2);
    }

    @Test
    void anOverwriteWithTheContextReplacesAndOneWithoutIsASibling() {
        TestCluster cluster = new TestCluster(3);
        CausalContext first = written(cluster.node(0).put(KEY, "one", null)).context();
        written(cluster.node(1).put(KEY, "two", first));
        assertThat(values(cluster.node(2).get(KEY))).containsExactly("two");
        written(cluster.node(2).put(KEY, "three", null));
        assertThat(values(cluster.node(0).get(KEY))).containsExactly("three", "two");
    }

    @Test
    void aWriteWithOneOfThreeDeadSucceedsAndLeavesAHintAtAnOwner() {
        TestCluster cluster = new TestCluster(3);
        TestNode dead = cluster.owner(KEY, 2);
        cluster.kill(dead);
        TestNode writer = cluster.owner(KEY, 0);
        WriteResult.Written put = written(writer.put(KEY, "v", null));
        assertThat(put.achievedQuorum().durable()).isEqualTo(2);
        assertThat(put.achievedQuorum().hinted()).isZero();
        cluster.runFor(2_000);
        assertThat(writer.hints.byKey).containsKey(KEY);
        assertThat(Objects.requireNonNull(writer.hints.byKey.get(KEY)).owners()).containsExactly(dead.index);
        assertThat(values(cluster.owner(KEY, 1).get(KEY))).containsExactly("v");
    }

    @Test
    void aWriteWithTwoOfThreeDeadFailsWithCountsAndFailedNodes() {
        TestCluster cluster = new TestCluster(3);
        cluster.kill(cluster.owner(KEY, 1));
        cluster.kill(cluster.owner(KEY, 2));
        TestNode writer = cluster.owner(KEY, 0);
        RequestFailure first = failure(writer.put(KEY, "v", null));
        assertThat(first.outcome()).isEqualTo(Outcome.PARTIAL);
        RequestFailure second = failure(writer.put(KEY, "w", null));
        assertThat(second.reason()).isEqualTo(RequestFailure.Reason.NOT_ENOUGH_REPLICAS);
        assertThat(second.outcome()).isEqualTo(Outcome.NONE);
        assertThat(second.needed()).isEqualTo(2);
        assertThat(second.received()).isEqualTo(1);
        assertThat(second.failed())
                .extracting(RequestFailure.FailedNode::reason)
                .containsOnly("unreachable");
        WriteRequest.Options writeQuorumOne = new WriteRequest.Options(1, null, Preconditions.NONE, false);
        written(writer.put(TestCluster.request(KEY, "w", null, null, writeQuorumOne)));
    }

    @Test
    void aFallbackCoordinatesIfAllOwnersAreDeadAndReadsFindTheHints() {
        TestCluster cluster = new TestCluster(6);
        for (int slot = 0; slot < 3; slot++) {
            cluster.kill(cluster.owner(KEY, slot));
        }
        TestNode writer = cluster.fallback(KEY, 1);
        WriteResult.Written put = written(writer.put(KEY, "v", null));
        assertThat(put.achievedQuorum().owners()).isZero();
        assertThat(put.achievedQuorum().hinted()).isGreaterThanOrEqualTo(2);
        assertThat(values(cluster.fallback(KEY, 0).get(KEY))).containsExactly("v");
    }

    @Test
    void aReadRepairsTheOwnerThatMissedAWrite() {
        TestCluster cluster = new TestCluster(3);
        TestNode downOwner = cluster.owner(KEY, 1);
        cluster.kill(downOwner);
        written(cluster.owner(KEY, 0).put(KEY, "v", null));
        cluster.revive(downOwner);
        assertThat(downOwner.localRecord(KEY)).isNull();
        assertThat(values(cluster.owner(KEY, 2).get(KEY))).containsExactly("v");
        cluster.runFor(200);
        KeyRecord repaired = downOwner.localRecord(KEY);
        assertThat(repaired).isNotNull();
    }
}
