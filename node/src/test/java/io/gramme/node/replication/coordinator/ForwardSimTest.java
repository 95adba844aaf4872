package io.gramme.node.replication.coordinator;

import static io.gramme.node.replication.coordinator.CoordinationSimTest.failure;
import static io.gramme.node.replication.coordinator.CoordinationSimTest.values;
import static io.gramme.node.replication.coordinator.CoordinationSimTest.written;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.replication.coordinator.FakeNetwork.Fault;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Writes that a node forwards because it is not an owner or may not assign timestamps. */
class ForwardSimTest {
    private static final Key KEY = Key.of("cart", "alice");
    /** A forward step of the clock looks like a suspend, after which changes are refused for a moment. */
    private static final long STEP_WINDOW_MILLIS = 2_200;

    private static final long HOUR_MILLIS = 3_600_000;

    private final TestCluster cluster = new TestCluster(5);
    private final TestNode forwarder = cluster.fallback(KEY, 1);

    private long measureMillis(Runnable task) {
        long startNanos = cluster.loop.nowNanos();
        task.run();
        return (cluster.loop.nowNanos() - startNanos) / 1_000_000;
    }

    private void dropRequestsToOwner(int slot) {
        cluster.network.setFault(forwarder.id, cluster.owner(KEY, slot).id, Fault.REQUEST_LOST);
    }

    @Test
    void triesASuspectedOwnerAfterTheLiveOnes() {
        TestNode suspect = cluster.owner(KEY, 0);
        dropRequestsToOwner(0);
        forwarder.setLiveness(suspect, Liveness.SUSPECT);
        long elapsedMillis = measureMillis(() -> written(forwarder.put(KEY, "v", null)));
        assertThat(elapsedMillis).isLessThan(50);
    }

    @Test
    void unresponsiveOwnersLeaveTimeForAResponsiveOne() {
        cluster.nodes.forEach(other -> forwarder.setLiveness(other, Liveness.ALIVE));
        dropRequestsToOwner(0);
        dropRequestsToOwner(1);
        long elapsedMillis = measureMillis(() -> written(forwarder.put(KEY, "v", null)));
        assertThat(elapsedMillis).isLessThan(1_600);
        cluster.setFault(forwarder, Fault.NONE);
        assertThat(values(forwarder.get(KEY))).containsExactly("v");
    }

    @Test
    void triesEachOwnerBrieflyIfAllAreSuspected() {
        for (int slot = 0; slot < 3; slot++) {
            forwarder.setLiveness(cluster.owner(KEY, slot), Liveness.SUSPECT);
        }
        dropRequestsToOwner(0);
        dropRequestsToOwner(1);
        long elapsedMillis = measureMillis(() -> written(forwarder.put(KEY, "v", null)));
        assertThat(elapsedMillis).isLessThan(1_000);
    }

    @Test
    void aDeleteWithoutContextIsRefusedWithoutContactingAnyOwner() {
        for (int slot = 0; slot < 3; slot++) {
            dropRequestsToOwner(slot);
        }
        Content deletion = Content.deletion(SimClock.START_MILLIS);
        RequestFailure failed = failure(forwarder.put(new WriteRequest(
                KEY,
                Mutation.of(deletion, false),
                null,
                null,
                WriteRequest.Options.DEFAULT,
                "d",
                Deadline.after(2_000))));
        assertThat(failed.reason()).isEqualTo(RequestFailure.Reason.CONTEXT_REQUIRED);
        assertThat(failed.outcome()).isEqualTo(Outcome.NONE);
    }

    private static WriteRequest create(String value) {
        WriteRequest.Options ifAbsent =
                new WriteRequest.Options(null, 2, new Preconditions(List.of(), true, false), false);
        return TestCluster.request(KEY, value, null, null, ifAbsent);
    }

    @Test
    void ownersWhoseClocksAreAheadOfEveryStartTimeStillAcceptWrites() {
        cluster.publish(cluster.ring().with(FeatureLevel.SUPPORTED));
        for (int slot = 0; slot < 3; slot++) {
            cluster.owner(KEY, slot).clock.stepWall(5_000);
        }
        cluster.runFor(STEP_WINDOW_MILLIS);

        assertThat(written(forwarder.put(create("conditional")))
                        .achievedQuorum()
                        .owners())
                .isEqualTo(2);
        assertThat(cluster.network.log)
                .filteredOn(line -> line.contains("Forward"))
                .containsOnly(forwarder.index + " -> " + cluster.owner(KEY, 0).index + " Forward NONE");
        assertThat(measureMillis(() -> written(forwarder.put(KEY, "hedged", null))))
                .isLessThan(50);
    }

    @Test
    void aReplacedAttemptsSuccessWaitsUntilTheNextAttemptCannotStart() {
        cluster.nodes.forEach(other -> forwarder.setLiveness(other, Liveness.ALIVE));
        dropRequestsToOwner(1);
        cluster.nodes.forEach(other -> other.logWriter.pause());
        List<WriteResult> results = new ArrayList<>();
        forwarder.enter(create("v").withDeadline(Deadline.after(1_000)), results::add);
        cluster.runFor(550);
        cluster.nodes.forEach(other -> other.logWriter.resume());

        cluster.runFor(100);
        assertThat(results).isEmpty();
        cluster.runFor(100);
        assertThat(results).singleElement().isInstanceOf(WriteResult.Written.class);
    }

    @Test
    void aWriteForwardedToTwoNodesCreatesOneVersion() {
        cluster.nodes.forEach(other -> forwarder.setLiveness(other, Liveness.ALIVE));
        cluster.network.setFault(forwarder.id, cluster.owner(KEY, 0).id, Fault.REPLY_LOST);
        written(forwarder.put(KEY, "v", null));
        cluster.runFor(2_000);
        assertThat(values(forwarder.get(KEY))).containsExactly("v");
    }

    @Test
    void reportsAnUnknownOutcomeOnlyAtTheDeadlineIfNoNodeReplies() {
        for (TestNode other : cluster.nodes) {
            cluster.network.setFault(forwarder.id, other.id, Fault.REQUEST_LOST);
        }
        TestNode self = forwarder;
        self.mayCoordinate = false;
        self.publish(cluster.ring());
        long elapsedMillis = measureMillis(() -> {
            RequestFailure failed = failure(self.put(KEY, "v", null));
            assertThat(failed.reason()).isEqualTo(RequestFailure.Reason.QUORUM_TIMEOUT);
            assertThat(failed.outcome()).isEqualTo(Outcome.UNKNOWN);
        });
        assertThat(elapsedMillis).isBetween(1_500L, 2_100L);
    }

    @Test
    void anOwnerWhoseClockIsFarAheadForwardsWrites() {
        TestNode skewedNode = cluster.owner(KEY, 0);
        skewedNode.peerTimeMillis = skewedNode.clock.wallMillis();
        skewedNode.clock.stepWall(HOUR_MILLIS);
        cluster.runFor(STEP_WINDOW_MILLIS);
        written(skewedNode.put(KEY, "v", null));
        KeyRecord stored = Objects.requireNonNull(skewedNode.localRecord(KEY));
        long timestampMillis = HybridClock.millis(stored.siblings().get(0).hlc());
        assertThat(timestampMillis).isLessThan(skewedNode.clock.wallMillis() - HOUR_MILLIS / 2);
    }

    @Test
    void aNodeWhoseClockIsFarAheadCoordinatesNoForwardedWrite() {
        TestNode skewedNode = cluster.owner(KEY, 0);
        skewedNode.peerTimeMillis = skewedNode.clock.wallMillis();
        skewedNode.clock.stepWall(HOUR_MILLIS);
        for (int slot = 1; slot < 3; slot++) {
            forwarder.setLiveness(cluster.owner(KEY, slot), Liveness.SUSPECT);
        }
        written(forwarder.put(KEY, "v", null));
        KeyRecord stored = Objects.requireNonNull(cluster.owner(KEY, 1).localRecord(KEY));
        assertThat(HybridClock.millis(stored.siblings().get(0).hlc()))
                .isLessThan(skewedNode.clock.wallMillis() - HOUR_MILLIS / 2);
    }

    @Test
    void reportsItsReasonForRefusingIfNoOtherNodeIsReachable() {
        TestCluster threeNodes = new TestCluster(3);
        TestNode skewedNode = threeNodes.owner(KEY, 0);
        threeNodes.kill(threeNodes.owner(KEY, 1));
        threeNodes.kill(threeNodes.owner(KEY, 2));
        skewedNode.peerTimeMillis = skewedNode.clock.wallMillis();
        skewedNode.clock.stepWall(HOUR_MILLIS);
        threeNodes.runFor(STEP_WINDOW_MILLIS);
        WriteRequest.Options writeQuorumOne = new WriteRequest.Options(1, null, Preconditions.NONE, false);
        for (int i = 0; i < 2; i++) {
            RequestFailure failed = failure(skewedNode.put(TestCluster.request(KEY, "v", null, null, writeQuorumOne)));
            assertThat(failed.reason()).isEqualTo(RequestFailure.Reason.NOT_ENOUGH_REPLICAS);
            assertThat(failed.outcome()).isEqualTo(Outcome.NONE);
            assertThat(failed.detail()).contains("clock is far ahead");
            assertThat(failed.failed())
                    .extracting(RequestFailure.FailedNode::node)
                    .contains(skewedNode.name());
        }
        assertThat(skewedNode.localRecord(KEY)).isNull();
    }

    @Test
    void aWriteThatEveryNodeRefusedHasNoEffect() {
        for (TestNode node : cluster.nodes()) {
            node.peerTimeMillis = node.clock.wallMillis();
            node.clock.stepWall(HOUR_MILLIS);
        }
        assertThat(failure(forwarder.put(KEY, "v", null)).outcome()).isEqualTo(Outcome.NONE);
    }
}
