package io.gramme.node.replication.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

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
    private final Ring before = cluster.ring();
    private final int partition = before.partition(KEY);
    private final ReplicaSet current = before.current(partition);
    private final int[] others = before.fallbacks(partition);

    private Ring with(ReplicaSet row, ReplicaSet target, Ring base) {
        Epoch epoch = base.epoch().next();
        Ownership ownership = base.ownership().with(Map.of(partition, new Ownership.ReplicaSets(row, target)), epoch);
        return new Ring(base.shape(), epoch, base.members(), ownership, base.group(), base.level());
    }

    private Ring moving() {
        return with(current, ReplicaSet.of(others[0], others[1], others[2]), before);
    }

    @Test
    void aWriteReachesBothReplicaSets() {
        cluster.publish(moving());
        TestNode writer = cluster.owner(KEY, 0);
        CoordinationSimTest.written(writer.put(KEY, "v", null));
        cluster.runFor(50);
        for (TestNode node : cluster.nodes) {
            assertThat(node.localRecord(KEY)).isNotNull();
            assertThat(node.missed).isEmpty();
        }
    }

    @Test
    void countsFutureOwnersAsRepliesButNotAsOwners() {
        cluster.publish(with(current, ReplicaSet.of(current.owner(0), others[0], others[1]), before));
        AchievedQuorum achieved = CoordinationSimTest.written(
                        cluster.owner(KEY, 0).put(KEY, "v", null))
                .achieved();
        long owners = cluster.nodes.stream()
                .filter(node -> node.localRecord(KEY) != null && current.contains(node.index))
                .count();
        assertThat(achieved.owners()).isLessThanOrEqualTo((int) owners).isLessThanOrEqualTo(current.size());
        assertThat(achieved.replies()).isGreaterThan(achieved.owners());
    }

    @Test
    void currentOwnersRecordTheMissIfTheTargetCannotReachW() {
        cluster.publish(moving());
        for (int i = 0; i < 3; i++) {
            cluster.kill(cluster.node(others[i]));
        }
        TestNode writer = cluster.owner(KEY, 0);
        CoordinationSimTest.written(writer.put(KEY, "v", null));
        cluster.runFor(50);
        assertThat(cluster.nodes.stream().filter(node -> node.missed.contains(partition)))
                .hasSizeGreaterThanOrEqualTo(2);
    }

    @Test
    void aMarkedWriteThatACheckedPartitionRefusesFails() {
        cluster.publish(moving());
        for (int i = 0; i < 3; i++) {
            cluster.kill(cluster.node(others[i]));
        }
        cluster.nodes.forEach(node -> node.refusesMarks = true);
        RequestFailure failure =
                CoordinationSimTest.failure(cluster.owner(KEY, 0).put(KEY, "v", null));
        assertThat(failure.reason()).isEqualTo(Reason.QUORUM_FAILED);
        assertThat(failure.outcome()).isEqualTo(Outcome.PARTIAL);
    }

    private Ring leaving(int node) {
        Member member = Objects.requireNonNull(before.member(node)).withState(MemberState.LEAVING);
        Members members = before.members().with(List.of(member));
        return new Ring(
                before.shape(), before.epoch().next(), members, before.ownership(), before.group(), before.level());
    }

    /** The sender uses an older ring, in which the leaving member is the first fallback. It must choose another. */
    @Test
    void aMemberThatLeavesCoordinatesNothingForAbsentOwners() {
        TestNode leaver = cluster.node(others[0]);
        TestNode writer = cluster.node(others[1]);
        leaver.publish(leaving(leaver.index));
        for (int slot = 0; slot < current.size(); slot++) {
            cluster.kill(cluster.owner(KEY, slot));
        }
        WriteRequest.Options one = new WriteRequest.Options(1, null, Preconditions.NONE, false);
        CoordinationSimTest.written(writer.put(TestCluster.request(KEY, "v", null, null, one)));
        assertThat(leaver.hints.lookup(KEY)).isEqualTo(HintStore.Missing.MISSING);
        assertThat(writer.hints.lookup(KEY)).isInstanceOf(HintStore.Held.class);
    }

    @Test
    void aLeavingMemberRejectsHintsFromANodeWithAnOlderRing() {
        TestNode leaver = cluster.node(others[0]);
        leaver.publish(leaving(leaver.index));
        cluster.kill(cluster.owner(KEY, 1));
        cluster.kill(cluster.owner(KEY, 2));
        TestNode writer = cluster.owner(KEY, 0);
        WriteRequest.Options two = new WriteRequest.Options(2, null, Preconditions.NONE, false);
        writer.put(TestCluster.request(KEY, "v", null, null, two));
        cluster.runFor(3_000);
        assertThat(leaver.hints.lookup(KEY)).isEqualTo(HintStore.Missing.MISSING);
    }

    @Test
    void readsUseOnlyTheCurrentReplicaSet() {
        cluster.publish(moving());
        TestNode reader = cluster.node(others[0]);
        assertThat(reader.get(KEY)).isInstanceOf(ReadResult.NotFound.class);
        assertThat(cluster.network.log).allMatch(line -> current.contains(Integer.parseInt(line.split(" ")[2])));
    }

    @Test
    void aCoordinatorWithAnOldRingFetchesTheNewOneAndCompletesUnderIt() {
        ReplicaSet switched = ReplicaSet.of(current.owner(0), others[0], others[1]);
        Ring after = with(switched, ReplicaSet.EMPTY, before);
        TestNode writer = cluster.node(current.owner(0));
        cluster.nodes.stream().filter(node -> node != writer).forEach(node -> node.publish(after));
        AtomicReference<WriteResult> result = new AtomicReference<>();
        writer.coordinator.execute(
                TestCluster.request(KEY, "v", null, null, WriteRequest.Options.DEFAULT), result::set);
        cluster.runFor(50);
        assertThat(writer.requestedEpochs).contains(after.epoch());
        assertThat(result.get()).isNull();
        cluster.publish(after);
        cluster.runFor(50);
        CoordinationSimTest.written(result.get());
        for (int slot = 0; slot < 3; slot++) {
            assertThat(cluster.node(switched.owner(slot)).localRecord(KEY)).isNotNull();
        }
    }

    /** The former owner has no space for a hint, and the ring changes again before the write completes. */
    @Test
    void aWriteThatItsCoordinatorCannotStoreEndsDespiteTwoRingChanges() {
        Ring next = with(ReplicaSet.of(others[0], others[1], current.owner(1)), ReplicaSet.EMPTY, before);
        Ring last = with(ReplicaSet.of(others[0], others[1], current.owner(2)), ReplicaSet.EMPTY, next);
        TestNode writer = cluster.node(current.owner(0));
        writer.hints.full = true;
        cluster.nodes.stream().filter(node -> node != writer).forEach(node -> node.publish(last));
        AtomicReference<WriteResult> result = new AtomicReference<>();
        writer.coordinator.execute(
                TestCluster.request(KEY, "v", null, null, WriteRequest.Options.DEFAULT), result::set);
        cluster.runFor(50);
        writer.publish(next);
        cluster.runFor(50);
        assertThat(result.get()).isNull();
        cluster.publish(last);
        cluster.runFor(50);
        CoordinationSimTest.written(result.get());
        cluster.runFor(10_000);
        assertThat(writer.shard.inFlight()).isZero();
    }

    /** The other owner satisfies W; the newer ring arrives long after the response. */
    @Test
    void anOwnerThatRefusedAnAnsweredWriteForItsNewerRingGetsAHint() {
        TestNode writer = cluster.owner(KEY, 0);
        TestNode ahead = cluster.owner(KEY, 2);
        Ring after = with(ReplicaSet.of(current.owner(0), current.owner(2), others[0]), ReplicaSet.EMPTY, before);
        cluster.nodes.stream()
                .filter(node -> node != writer && node != cluster.owner(KEY, 1))
                .forEach(node -> node.publish(after));
        CoordinationSimTest.written(writer.put(KEY, "v", null));
        cluster.runFor(3_000);
        assertThat(ahead.localRecord(KEY)).isNull();
        assertThat(writer.hints.lookup(KEY)).isInstanceOf(HintStore.Held.class);
        assertThat(writer.shard.inFlight()).isZero();
    }

    @Test
    void aReadUnderAnOldRingRestartsUnderTheNewOne() {
        ReplicaSet switched = ReplicaSet.of(others[0], others[1], others[2]);
        Ring after = with(switched, ReplicaSet.EMPTY, before);
        TestNode reader = cluster.node(current.owner(0));
        cluster.nodes.stream().filter(node -> node != reader).forEach(node -> node.publish(after));
        cluster.node(others[0]).put(KEY, "v", null);
        AtomicReference<ReadResult> result = new AtomicReference<>();
        reader.coordinator.execute(new ReadRequest(KEY, null, null, 2_000, false, null, "r"), result::set);
        cluster.runFor(50);
        assertThat(result.get()).isNull();
        cluster.publish(after);
        cluster.runFor(50);
        assertThat(CoordinationSimTest.values(result.get())).containsExactly("v");
        cluster.runFor(3_000);
        assertThat(reader.shard.inFlight()).isZero();
    }

    @Test
    void aReplicaWithAnOldRingPullsTheNewOneBeforeItServes() {
        ReplicaSet switched = ReplicaSet.of(current.owner(0), current.owner(1), others[0]);
        Ring after = with(switched, ReplicaSet.EMPTY, before);
        TestNode late = cluster.node(others[0]);
        cluster.nodes.stream().filter(node -> node != late).forEach(node -> node.publish(after));
        CoordinationSimTest.written(cluster.node(current.owner(0)).put(KEY, "v", null));
        cluster.runFor(20);
        assertThat(late.requestedEpochs).contains(after.epoch());
        assertThat(late.localRecord(KEY)).isNull();
        cluster.publish(after);
        cluster.runFor(50);
        assertThat(late.localRecord(KEY)).isNotNull();
    }

    /** Returns a ring in which another partition has different replica sets. */
    private Ring elsewhere(int term) {
        int other = (partition + 1) % before.shape().partitions().count();
        Epoch epoch = new Epoch(term, before.epoch().number() + 1);
        ReplicaSet row = ReplicaSet.of(current.owner(0), current.owner(1), current.owner(2));
        ReplicaSet target = ReplicaSet.of(others[0], others[1], others[2]);
        Ownership ownership = before.ownership().with(Map.of(other, new Ownership.ReplicaSets(row, target)), epoch);
        return new Ring(before.shape(), epoch, before.members(), ownership, before.group(), before.level());
    }

    @Test
    void aReplicaWithAnOldRingServesUnchangedPartitionsImmediately() {
        Ring after = elsewhere(before.epoch().term());
        TestNode writer = cluster.owner(KEY, 0);
        writer.publish(after);
        CoordinationSimTest.written(writer.put(KEY, "v", null));
        cluster.runFor(20);
        for (int slot = 1; slot < current.size(); slot++) {
            assertThat(cluster.owner(KEY, slot).localRecord(KEY)).isNotNull();
            assertThat(cluster.owner(KEY, slot).requestedEpochs).contains(after.epoch());
        }
        assertThat(CoordinationSimTest.values(writer.get(KEY))).containsExactly("v");
    }

    /** After a recovery, a ring of another term may assign this partition differently. */
    @Test
    void aReplicaWithARingOfAnotherTermWaits() {
        TestNode writer = cluster.owner(KEY, 0);
        Ring after = elsewhere(before.epoch().term() + 1);
        writer.publish(after);
        writer.coordinator.execute(
                TestCluster.request(KEY, "v", null, null, WriteRequest.Options.DEFAULT), result -> {});
        cluster.runFor(20);
        assertThat(cluster.owner(KEY, 1).localRecord(KEY)).isNull();
        assertThat(cluster.owner(KEY, 1).requestedEpochs).contains(after.epoch());
        cluster.publish(after);
        cluster.runFor(50);
        assertThat(cluster.owner(KEY, 1).localRecord(KEY)).isNotNull();
    }

    /** A hint identifies its owners by their node indices in the sender's ring. */
    @Test
    void aHintWaitsForItsSendersRing() {
        cluster.kill(cluster.owner(KEY, 1));
        cluster.kill(cluster.owner(KEY, 2));
        TestNode writer = cluster.owner(KEY, 0);
        TestNode fallback = cluster.node(others[0]);
        Ring after = elsewhere(before.epoch().term());
        writer.publish(after);
        writer.coordinator.execute(
                TestCluster.request(KEY, "v", null, null, WriteRequest.Options.DEFAULT), result -> {});
        cluster.runFor(50);
        assertThat(fallback.hints.lookup(KEY)).isEqualTo(HintStore.Missing.MISSING);
        assertThat(fallback.requestedEpochs).contains(after.epoch());
        fallback.publish(after);
        cluster.runFor(50);
        assertThat(fallback.hints.lookup(KEY)).isInstanceOf(HintStore.Held.class);
    }
}
