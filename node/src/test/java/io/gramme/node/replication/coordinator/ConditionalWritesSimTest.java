package io.gramme.node.replication.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.replication.coordinator.WriteRequest.Options;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Competing conditional writes have one winner, whichever nodes receive them. */
class ConditionalWritesSimTest {
    private static final Key KEY = Key.of("names", "alice");
    private static final Preconditions ABSENT = new Preconditions(List.of(), true, false);

    private final TestCluster cluster = new TestCluster(5);
    private final List<TestNode> nodes =
            IntStream.range(0, 5).mapToObj(cluster::node).toList();

    private void assertOneWinner(
            List<TestNode> entryNodes, Preconditions preconditions, CausalContext context, Reason loserReason) {
        List<WriteResult> results = new ArrayList<>();
        Options options = new Options(null, null, preconditions, false);
        for (TestNode node : entryNodes) {
            node.coordinator.execute(
                    TestCluster.request(KEY, "by " + node.index, context, null, options), results::add);
        }
        cluster.runFor(3_000);
        assertThat(results).hasSameSizeAs(entryNodes);
        assertThat(results).filteredOn(WriteResult.Written.class::isInstance).hasSize(1);
        assertThat(results)
                .filteredOn(RequestFailure.class::isInstance)
                .extracting("reason")
                .containsOnly(loserReason);
        assertThat(CoordinationSimTest.values(entryNodes.get(0).get(KEY))).hasSize(1);
    }

    @Test
    void oneCreateWins() {
        assertOneWinner(nodes, ABSENT, null, Reason.PRECONDITION_FAILED);
    }

    @Test
    void oneWriteWithTheSameEtagWins() {
        WriteResult.Written first = CoordinationSimTest.written(cluster.node(0).put(KEY, "v", null));
        Preconditions ifMatch = new Preconditions(List.of(first.etag()), false, false);
        assertOneWinner(nodes, ifMatch, null, Reason.PRECONDITION_FAILED);
    }

    @Test
    void oneWriteThatRejectsSiblingsWins() {
        WriteResult.Written first = CoordinationSimTest.written(cluster.node(0).put(KEY, "v", null));
        assertOneWinner(nodes, new Preconditions(List.of(), false, true), first.context(), Reason.CONFLICT);
    }

    @Test
    void oneCreateWinsWhileTheFirstOwnerIsDown() {
        TestNode first = cluster.owner(KEY, 0);
        cluster.kill(first);
        List<TestNode> others = nodes.stream().filter(node -> node != first).toList();
        others.forEach(node -> node.setLiveness(first, false));
        assertOneWinner(others, ABSENT, null, Reason.PRECONDITION_FAILED);
    }

    @Test
    void oneCreateWinsBeforeTheFirstOwnersFailureIsDetected() {
        TestNode first = cluster.owner(KEY, 0);
        cluster.kill(first);
        List<TestNode> others = nodes.stream().filter(node -> node != first).toList();
        assertOneWinner(others, ABSENT, null, Reason.PRECONDITION_FAILED);
    }
}
