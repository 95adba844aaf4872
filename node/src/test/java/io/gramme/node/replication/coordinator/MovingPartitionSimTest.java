package io.gramme.node.replication.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.Members;
import io.gramme.ring.Ownership;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Reads and writes of a moving partition, and nodes with different ring versions. */
class MovingPartitionSimTest {
    private static final Key KEY = Key.of("cart", "alice");

    private final TestCluster cluster = new TestCluster(6);
    private final Ring oldRing = cluster.ring();
    private final int partition = oldRing.partition(KEY);
    private final ReplicaSet current = oldRing.current(partition);
    private final int[] fallbacks = oldRing.fallbacks(partition);

    private Ring with(ReplicaSet replicaSet, ReplicaSet target, Ring base) {
        Epoch epoch = base.epoch().next();
        Ownership ownership =
                base.ownership().with(Map.of(partition, new Ownership.ReplicaSets(replicaSet, target)), epoch);
        return new Ring(base.shape(), epoch, base.members(), ownership, base.voters(), base.level());
    }

    private Ring movingRing() {
        return with(current, ReplicaSet.of(fallbacks[0], fallbacks[1], fallbacks[2]), oldRing);
    }

    @Test
    void aWriteReachesBothReplicaSets() {
        cluster.publish(movingRing());
        TestNode writer = cluster.owner(KEY, 0);
        CoordinationSimTest.written(writer.put(KEY, "v", null));
        cluster.runFor(50);
        for (TestNode node : cluster.nodes) {
            assertThat(node.localRecord(KEY)).isNotNull();
            assertThat(node.targetMisses).isEmpty();
        }
    }

    @Test
    void countsFutureOwnersAsRepliesButNotAsOwners() {
        cluster.publish(with(current, ReplicaSet.of(current.owner(0), fallbacks[0], fallbacks[1]), oldRing));
        AchievedQuorum achieved = CoordinationSimTest.written(
                        cluster.owner(KEY, 0).put(KEY, "v", null))
                .achievedQuorum();
        long owners = cluster.nodes.stream()
                .filter(node -> node.localRecord(KEY) != null && current.contains(node.index))
                .count();
        assertThat(achieved.owners()).isLessThanOrEqualTo((int) owners).isLessThanOrEqualTo(current.size());
        assertThat(achieved.replies()).isGreaterThan(achieved.owners());
    }

    @Test
    void currentOwnersRecordTheMissIfTheTargetCannotReachW() {
        cluster.publish(movingRing());
        for (int i = 0; i < 3; i++) {
            cluster.kill(cluster.node(fallbacks[i]));
        }
        TestNode writer = cluster.owner(KEY, 0);
        CoordinationSimTest.written(writer.put(KEY, "v", null));
        cluster.runFor(50);
        assertThat(cluster.nodes.stream().filter(node -> node.targetMisses.contains(partition)))
                .hasSizeGreaterThanOrEqualTo(2);
    }

    @Test
    void aWriteThatMissesTheTargetFailsIfThePartitionIsSealed() {
        cluster.publish(movingRing());
        for (int i = 0; i < 3; i++) {
            cluster.kill(cluster.node(fallbacks[i]));
        }
        cluster.nodes.forEach(node -> node.sealed = true);
        RequestFailure failure =
                CoordinationSimTest.failure(cluster.owner(KEY, 0).put(KEY, "v", null));
        assertThat(failure.reason()).isEqualTo(Reason.QUORUM_FAILED);
        assertThat(failure.outcome()).isEqualTo(Outcome.PARTIAL);
    }

    private Ring ringWithLeaving(int node) {
        Member member = Objects.requireNonNull(oldRing.member(node)).withState(MemberState.LEAVING);
        Members members = oldRing.members().with(List.of(member));
        return new Ring(
                oldRing.shape(),
                oldRing.epoch().next(),
                members,
                oldRing.ownership(),
                oldRing.voters(),
                oldRing.level());
    }

    /** The sender uses an older ring, in which the leaving member is the first fallback. It must choose another. */
    @Test
    void aLeavingMemberDoesNotCoordinateAsAFallback() {
        TestNode leavingNode = cluster.node(fallbacks[0]);
        TestNode writer = cluster.node(fallbacks[1]);
        leavingNode.publish(ringWithLeaving(leavingNode.index));
        for (int slot = 0; slot < current.size(); slot++) {
            cluster.kill(cluster.owner(KEY, slot));
        }
        WriteRequest.Options writeQuorumOne = new WriteRequest.Options(1, null, Preconditions.NONE, false);
        CoordinationSimTest.written(writer.put(TestCluster.request(KEY, "v", null, null, writeQuorumOne)));
        assertThat(leavingNode.hints.lookup(KEY)).isEqualTo(HintStore.Missing.MISSING);
        assertThat(writer.hints.lookup(KEY)).isInstanceOf(HintStore.Hint.class);
    }

    @Test
    void aLeavingMemberRejectsHintsFromANodeWithAnOlderRing() {
        TestNode leavingNode = cluster.node(fallbacks[0]);
        leavingNode.publish(ringWithLeaving(leavingNode.index));
        cluster.kill(cluster.owner(KEY, 1));
        cluster.kill(cluster.owner(KEY, 2));
        TestNode writer = cluster.owner(KEY, 0);
        WriteRequest.Options writeQuorumTwo = new WriteRequest.Options(2, null, Preconditions.NONE, false);
        writer.put(TestCluster.request(KEY, "v", null, null, writeQuorumTwo));
        cluster.runFor(3_000);
        assertThat(leavingNode.hints.lookup(KEY)).isEqualTo(HintStore.Missing.MISSING);
    }

    @Test
    void readsUseOnlyTheCurrentReplicaSet() {
        cluster.publish(movingRing());
        TestNode reader = cluster.node(fallbacks[0]);
        assertThat(reader.get(KEY)).isInstanceOf(ReadResult.NotFound.class);
        assertThat(cluster.network.log).allMatch(line -> current.contains(Integer.parseInt(line.split(" ")[2])));
    }

    @Test
    void aCoordinatorWithAnOldRingFetchesTheNewOneAndCompletesUnderIt() {
        ReplicaSet switched = ReplicaSet.of(current.owner(0), fallbacks[0], fallbacks[1]);
        Ring newRing = with(switched, ReplicaSet.EMPTY, oldRing);
        TestNode writer = cluster.node(current.owner(0));
        cluster.nodes.stream().filter(node -> node != writer).forEach(node -> node.publish(newRing));
        AtomicReference<WriteResult> result = new AtomicReference<>();
        writer.coordinator.execute(
                TestCluster.request(KEY, "v", null, null, WriteRequest.Options.DEFAULT), result::set);
        cluster.runFor(50);
        assertThat(writer.requestedEpochs).contains(newRing.epoch());
        assertThat(result.get()).isNull();
        cluster.publish(newRing);
        cluster.runFor(50);
        CoordinationSimTest.written(result.get());
        for (int slot = 0; slot < 3; slot++) {
            assertThat(cluster.node(switched.owner(slot)).localRecord(KEY)).isNotNull();
        }
    }

    /** The former owner has no space for a hint, and the ring changes again before the write completes. */
    @Test
    void aWriteThatItsCoordinatorCannotStoreEndsDespiteTwoRingChanges() {
        Ring secondRing = with(ReplicaSet.of(fallbacks[0], fallbacks[1], current.owner(1)), ReplicaSet.EMPTY, oldRing);
        Ring thirdRing =
                with(ReplicaSet.of(fallbacks[0], fallbacks[1], current.owner(2)), ReplicaSet.EMPTY, secondRing);
        TestNode writer = cluster.node(current.owner(0));
        writer.hints.full = true;
        cluster.nodes.stream().filter(node -> node != writer).forEach(node -> node.publish(thirdRing));
        AtomicReference<WriteResult> result = new AtomicReference<>();
        writer.coordinator.execute(
                TestCluster.request(KEY, "v", null, null, WriteRequest.Options.DEFAULT), result::set);
        cluster.runFor(50);
        writer.publish(secondRing);
        cluster.runFor(50);
        assertThat(result.get()).isNull();
        cluster.publish(thirdRing);
        cluster.runFor(50);
        CoordinationSimTest.written(result.get());
        cluster.runFor(10_000);
        assertThat(writer.shard.inFlight()).isZero();
    }

    /** The other owner satisfies W; the newer ring arrives long after the response. */
    @Test
    void anOwnerWithANewerRingGetsAHintForAnAcknowledgedWrite() {
        TestNode writer = cluster.owner(KEY, 0);
        TestNode newerRingOwner = cluster.owner(KEY, 2);
        Ring newRing = with(ReplicaSet.of(current.owner(0), current.owner(2), fallbacks[0]), ReplicaSet.EMPTY, oldRing);
        cluster.nodes.stream()
                .filter(node -> node != writer && node != cluster.owner(KEY, 1))
                .forEach(node -> node.publish(newRing));
        CoordinationSimTest.written(writer.put(KEY, "v", null));
        cluster.runFor(3_000);
        assertThat(newerRingOwner.localRecord(KEY)).isNull();
        assertThat(writer.hints.lookup(KEY)).isInstanceOf(HintStore.Hint.class);
        assertThat(writer.shard.inFlight()).isZero();
    }

    @Test
    void aReadUnderAnOldRingRestartsUnderTheNewOne() {
        ReplicaSet switched = ReplicaSet.of(fallbacks[0], fallbacks[1], fallbacks[2]);
        Ring newRing = with(switched, ReplicaSet.EMPTY, oldRing);
        TestNode reader = cluster.node(current.owner(0));
        cluster.nodes.stream().filter(node -> node != reader).forEach(node -> node.publish(newRing));
        cluster.node(fallbacks[0]).put(KEY, "v", null);
        AtomicReference<ReadResult> result = new AtomicReference<>();
        reader.coordinator.execute(
                new ReadRequest(KEY, null, null, Deadline.after(2_000), false, null, "r"), result::set);
        cluster.runFor(50);
        assertThat(result.get()).isNull();
        cluster.publish(newRing);
        cluster.runFor(50);
        assertThat(CoordinationSimTest.values(result.get())).containsExactly("v");
        cluster.runFor(3_000);
        assertThat(reader.shard.inFlight()).isZero();
    }

    @Test
    void aReplicaWithAnOldRingPullsTheNewOneBeforeItServes() {
        ReplicaSet switched = ReplicaSet.of(current.owner(0), current.owner(1), fallbacks[0]);
        Ring newRing = with(switched, ReplicaSet.EMPTY, oldRing);
        TestNode staleReplica = cluster.node(fallbacks[0]);
        cluster.nodes.stream().filter(node -> node != staleReplica).forEach(node -> node.publish(newRing));
        CoordinationSimTest.written(cluster.node(current.owner(0)).put(KEY, "v", null));
        cluster.runFor(20);
        assertThat(staleReplica.requestedEpochs).contains(newRing.epoch());
        assertThat(staleReplica.localRecord(KEY)).isNull();
        cluster.publish(newRing);
        cluster.runFor(50);
        assertThat(staleReplica.localRecord(KEY)).isNotNull();
    }

    /** Returns a ring in which another partition has different replica sets. */
    private Ring ringWithAnotherMove(int term) {
        int otherPartition = (partition + 1) % oldRing.shape().partitions().count();
        Epoch epoch = new Epoch(term, oldRing.epoch().number() + 1);
        ReplicaSet replicaSet = ReplicaSet.of(current.owner(0), current.owner(1), current.owner(2));
        ReplicaSet target = ReplicaSet.of(fallbacks[0], fallbacks[1], fallbacks[2]);
        Ownership ownership =
                oldRing.ownership().with(Map.of(otherPartition, new Ownership.ReplicaSets(replicaSet, target)), epoch);
        return new Ring(oldRing.shape(), epoch, oldRing.members(), ownership, oldRing.voters(), oldRing.level());
    }

    @Test
    void aReplicaWithAnOldRingServesUnchangedPartitionsImmediately() {
        Ring newRing = ringWithAnotherMove(oldRing.epoch().term());
        TestNode writer = cluster.owner(KEY, 0);
        writer.publish(newRing);
        CoordinationSimTest.written(writer.put(KEY, "v", null));
        cluster.runFor(20);
        for (int slot = 1; slot < current.size(); slot++) {
            assertThat(cluster.owner(KEY, slot).localRecord(KEY)).isNotNull();
            assertThat(cluster.owner(KEY, slot).requestedEpochs).contains(newRing.epoch());
        }
        assertThat(CoordinationSimTest.values(writer.get(KEY))).containsExactly("v");
    }

    /** After a recovery, a ring of another term may assign this partition differently. */
    @Test
    void aReplicaWithARingOfAnotherTermWaits() {
        TestNode writer = cluster.owner(KEY, 0);
        Ring newRing = ringWithAnotherMove(oldRing.epoch().term() + 1);
        writer.publish(newRing);
        writer.coordinator.execute(
                TestCluster.request(KEY, "v", null, null, WriteRequest.Options.DEFAULT), result -> {});
        cluster.runFor(20);
        assertThat(cluster.owner(KEY, 1).localRecord(KEY)).isNull();
        assertThat(cluster.owner(KEY, 1).requestedEpochs).contains(newRing.epoch());
        cluster.publish(newRing);
        cluster.runFor(50);
        assertThat(cluster.owner(KEY, 1).localRecord(KEY)).isNotNull();
    }

    /** A hint identifies its owners by their node indices in the sender's ring. */
    @Test
    void aHintWaitsForItsSendersRing() {
        cluster.kill(cluster.owner(KEY, 1));
        cluster.kill(cluster.owner(KEY, 2));
        TestNode writer = cluster.owner(KEY, 0);
        TestNode fallback = cluster.node(fallbacks[0]);
        Ring newRing = ringWithAnotherMove(oldRing.epoch().term());
        writer.publish(newRing);
        writer.coordinator.execute(
                TestCluster.request(KEY, "v", null, null, WriteRequest.Options.DEFAULT), result -> {});
        cluster.runFor(50);
        assertThat(fallback.hints.lookup(KEY)).isEqualTo(HintStore.Missing.MISSING);
        assertThat(fallback.requestedEpochs).contains(newRing.epoch());
        fallback.publish(newRing);
        cluster.runFor(50);
        assertThat(fallback.hints.lookup(KEY)).isInstanceOf(HintStore.Hint.class);
    }
}
