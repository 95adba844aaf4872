package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.health.SimHealth;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.Patch;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups hold a value that was purged later. Nodes 0 to 2 own its key, and node 3 does not. */
@Tag("full")
class RestoredCopiesSimTest {
    private static final int NON_OWNER = 3;

    private final List<SimFiles> backups = new ArrayList<>();
    private PurgeFixture fixture;
    private Key purgedKey;
    private Key liveKey;

    @Test
    void aForwardedPutIsNotBasedOnAnUncheckedRecord() throws Exception {
        start(FeatureLevel.SUPPORTED);
        fixture.put(0, purgedKey, "deleted");
        backUp();
        purge(PurgeFixture.PURGE_CYCLE);
        restoreUnchecked(owner(0), owner(1));

        fixture.put(NON_OWNER, purgedKey, "new");

        completeChecks();
        assertThat(fixture.get(0, purgedKey)).containsExactly("new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPatchIsNotBasedOnAnUncheckedRecord(boolean forwarded) throws Exception {
        start(FeatureLevel.SUPPORTED);
        BucketSettings merge =
                new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.MERGE, null, null, null);
        Node first = fixture.nodes.get(0).node;
        first.control()
                .execute(() -> first.bucketEditor(0).replace(purgedKey.bucket(), merge, Deadline.NONE, edited -> {}));
        fixture.run(Duration.ofSeconds(3));
        increment(0, 100);
        backUp();
        purge(PurgeFixture.PURGE_CYCLE.plusMillis(PatchReceipts.RETENTION_MILLIS));
        restoreUnchecked(owner(0), owner(1));

        increment(forwarded ? NON_OWNER : owner(0), 1);

        completeChecks();
        assertThat(fixture.get(0, purgedKey)).containsExactly("{\"n\":1}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUncheckedHintDoesNotCountInARead(boolean atTheFallback) throws Exception {
        start(FeatureLevel.SUPPORTED);
        fixture.put(0, purgedKey, "deleted");
        cut(NON_OWNER, 2);
        fixture.storeHint(
                0,
                NON_OWNER,
                RingChangeFixture.index(fixture.nodes.get(2)),
                purgedKey,
                Objects.requireNonNull(fixture.storedRecord(0, purgedKey)));
        backUp();
        fixture.cluster.net.heal();
        purge(PurgeFixture.PURGE_CYCLE);
        fixture.kill(2);
        restoreUnchecked(NON_OWNER, 2);

        ReadResult read = fixture.read(atTheFallback ? NON_OWNER : 0, purgedKey, 3);

        assertThat(read).isNotInstanceOf(ReadResult.Found.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void twoRestoredOwnersDoNotConfirmEachOthersPurgedRecord(int level) throws Exception {
        start(FeatureLevel.SUPPORTED.atMost(level));
        fixture.put(0, purgedKey, "deleted");
        backUp();
        purge(PurgeFixture.PURGE_CYCLE);

        restore(1, 2);

        completeChecks();
        assertThat(fixture.isPurged(purgedKey)).isTrue();
        assertThat(fixture.get(1, liveKey)).containsExactly("kept");
    }

    @Test
    void ownersThatAreRestoredInTurnPassOnThePurgeHorizon() throws Exception {
        start(FeatureLevel.SUPPORTED);
        fixture.put(0, purgedKey, "deleted");
        backUp();
        purge(PurgeFixture.PURGE_CYCLE);

        for (int node = 0; node < 3; node++) {
            restore(node);
            completeChecks();
        }

        assertThat(fixture.isPurged(purgedKey)).isTrue();
        assertThat(fixture.get(1, liveKey)).containsExactly("kept");
    }

    @Test
    void ownersThatAreAllRestoredKeepTheirRecordsBehindThePurgeHorizon() throws Exception {
        start(FeatureLevel.SUPPORTED);
        fixture.put(0, purgedKey, "deleted");
        purge(PurgeFixture.PURGE_CYCLE);
        backUp();

        restore(0, 1, 2, NON_OWNER);

        completeChecks();
        assertThat(fixture.get(1, liveKey)).containsExactly("kept");
    }

    @Test
    void anUnmarkedOldDiskServesNothingBeforeItIsRecognised() throws Exception {
        start(FeatureLevel.SUPPORTED);
        fixture.put(0, purgedKey, "deleted");
        fixture.run(Duration.ofSeconds(1));
        fixture.nodes.forEach(node -> backups.add(node.spec.files.crashImage(Crash.syncedOnly())));
        purge(PurgeFixture.PURGE_CYCLE);

        fixture.cluster.net.addLatency(fixture.nodes.get(2).spec.address.host(), Duration.ofMillis(20));
        restore(2);
        for (int i = 0; i < 20; i++) {
            assertThat(fixture.read(2, purgedKey, null)).isNotInstanceOf(ReadResult.Found.class);
            fixture.run(Duration.ofMillis(i));
        }

        completeChecks();
        assertThat(fixture.isPurged(purgedKey)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewTermDoesNotEndTheWaitForAnOwnerThatIsOnlyDown(boolean restarts) throws Exception {
        start(FeatureLevel.SUPPORTED);
        fixture.put(0, purgedKey, "deleted");
        backUp();
        purge(PurgeFixture.PURGE_CYCLE);
        fixture.kill(2);

        restore(0, 1);
        fixture.cluster.runUntil("a new term", () -> fixture.ring().epoch().term() == 2);
        fixture.run(Duration.ofSeconds(30));
        if (restarts) {
            fixture.kill(0);
            fixture.restart(0);
            fixture.run(Duration.ofSeconds(30));
        }
        fixture.restart(2);

        completeChecks();
        assertThat(fixture.isPurged(purgedKey)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoredOwnersWaitForALeavingIntactOwnerUntilItReturnsOrIsDeclaredLost(boolean returns) throws Exception {
        start(FeatureLevel.SUPPORTED);
        fixture.put(0, purgedKey, "deleted");
        backUp();
        purge(PurgeFixture.PURGE_CYCLE);
        int intact = RingChangeFixture.index(fixture.nodes.get(2));
        fixture.kill(2);
        restore(0, 1);
        fixture.run(Duration.ofMinutes(1));
        SimCluster.Process operator = fixture.nodes.get(NON_OWNER);

        RingChangeFixture.commit(fixture.cluster, operator, PlanRequest.of(new Edit.Leave(intact)));
        fixture.run(Duration.ofMinutes(1));

        assertThat(fixture.read(NON_OWNER, purgedKey, null)).isNotInstanceOf(ReadResult.Found.class);
        List<String> lostMembers = SimHealth.membersToDeclareLost(operator.node, false);
        assertThat(lostMembers).hasSize(1);
        if (returns) {
            fixture.restart(2);
        } else {
            operator.node
                    .control()
                    .execute(
                            () -> operator.node.rebalancer().plans().recover(lostMembers, Deadline.NONE, result -> {}));
        }
        fixture.run(Duration.ofMinutes(1));
        assertThat(fixture.get(NON_OWNER, liveKey)).containsExactly("kept");
        assertThat(fixture.get(NON_OWNER, purgedKey)).hasSize(returns ? 0 : 1);
    }

    @Test
    void restoredOwnersKeepWaitingForALeavingIntactOwnerWhileOneOfThemRestarts() throws Exception {
        start(FeatureLevel.SUPPORTED);
        backUp();
        Key laterKey = keyOfAnEmptyPartition();
        fixture.put(0, laterKey, "later");
        fixture.run(Duration.ofSeconds(1));
        int intact = RingChangeFixture.index(fixture.nodes.get(2));
        fixture.kill(2);
        restore(0, 1);
        fixture.run(Duration.ofMinutes(1));
        RingChangeFixture.commit(fixture.cluster, fixture.nodes.get(NON_OWNER), PlanRequest.of(new Edit.Leave(intact)));

        fixture.kill(1);
        fixture.run(Duration.ofSeconds(30));
        fixture.restart(1);
        fixture.run(Duration.ofMinutes(2));

        assertThat(fixture.read(NON_OWNER, laterKey, null)).isInstanceOf(RequestFailure.class);
        fixture.restart(2);
        fixture.run(Duration.ofMinutes(1));
        assertThat(fixture.get(NON_OWNER, laterKey)).containsExactly("later");
    }

    @Test
    void aPartitionDoesNotMoveAwayFromItsOnlyIntactOwnerWhileThatIsDown() throws Exception {
        start(FeatureLevel.SUPPORTED);
        backUp();
        Key laterKey = keyOfAnEmptyPartition();
        fixture.put(0, laterKey, "later");
        fixture.run(Duration.ofSeconds(1));
        int intact = RingChangeFixture.index(fixture.nodes.get(2));
        fixture.kill(2);
        restore(0, 1);
        fixture.run(Duration.ofMinutes(1));

        RingChangeFixture.commit(
                fixture.cluster, fixture.nodes.get(NON_OWNER), PlanRequest.of(new Edit.SetWeight(intact, 1)));
        fixture.run(Duration.ofMinutes(2));

        assertThat(fixture.read(NON_OWNER, laterKey, null)).isInstanceOf(RequestFailure.class);
        fixture.restart(2);
        fixture.run(Duration.ofMinutes(1));
        assertThat(fixture.get(NON_OWNER, laterKey)).containsExactly("later");
        assertThat(fixture.ring().ownersOf(laterKey).contains(intact)).isFalse();
    }

    /** Returns a key that node 3 does not own. */
    private Key keyOfAnEmptyPartition() {
        Ring ring = fixture.ring();
        return IntStream.range(0, 1_000)
                .mapToObj(i -> Key.of("b", "later" + i))
                .filter(key -> ring.partition(key) != ring.partition(liveKey))
                .filter(key -> !ring.ownersOf(key).contains(RingChangeFixture.index(fixture.nodes.get(NON_OWNER))))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theSoleOwnerInASnapshotIsCheckedAgainstTheOwnersThatWereAddedSince() throws Exception {
        start(FeatureLevel.SUPPORTED);
        setReplicas(1);
        int soleOwner = owner(0);
        fixture.put(0, purgedKey, "deleted");
        backUp();
        setReplicas(3);
        purge(PurgeFixture.PURGE_CYCLE);

        fixture.cluster.net.addLatency(fixture.nodes.get(soleOwner).spec.address.host(), Duration.ofMillis(50));
        restore(soleOwner);

        completeChecks();
        assertThat(fixture.get(soleOwner, purgedKey)).isEmpty();
    }

    /** With seed 11, a new term is due between the first contact with that node and the arrival of its ring. */
    @ParameterizedTest
    @ValueSource(ints = {11, 31})
    void aRestoredMajorityKeepsARunningNodeThatJoinedAfterTheSnapshot(int seed) throws Exception {
        fixture = PurgeFixture.threeNodes(seed);
        backUp();
        SimCluster.Spec spec = new SimCluster.Spec("n4", PurgeFixture.PORTS.get(3), PurgeFixture.PORTS.subList(0, 3));
        SimCluster.Process joined = fixture.cluster.start(spec);
        fixture.run(Duration.ofSeconds(5));
        RingChangeFixture.commit(fixture.cluster, fixture.nodes.get(0), RingChangeFixture.joinPlan(joined));
        RingChangeFixture.awaitBalanced(fixture.cluster, fixture.nodes);
        fixture.run(Duration.ofMinutes(1));
        fixture.kill(2);

        restore(0, 1);
        fixture.run(Duration.ofMinutes(3));

        assertThat(fixture.ring().members().all()).hasSize(4);
    }

    @Test
    void restoredOwnersWaitForANewerRingWhileNoIntactMemberIsUp() throws Exception {
        start(FeatureLevel.SUPPORTED);
        fixture.put(0, purgedKey, "deleted");
        backUp();
        setReplicas(4);
        purge(PurgeFixture.PURGE_CYCLE);
        fixture.kill(NON_OWNER);

        restore(0, 1, 2);
        fixture.run(Duration.ofSeconds(30));
        fixture.restart(NON_OWNER);
        fixture.run(Duration.ofMinutes(2));

        assertThat(fixture.get(0, liveKey)).containsExactly("kept");
        assertThat(fixture.get(0, purgedKey)).isEmpty();
    }

    private void setReplicas(int n) {
        RingChangeFixture.commit(fixture.cluster, fixture.nodes.get(0), PlanRequest.of(new Edit.SetReplicas(0, n)));
        RingChangeFixture.awaitBalanced(fixture.cluster, fixture.nodes);
    }

    private void start(FeatureLevel level) throws Exception {
        fixture = PurgeFixture.of(31, 4, level, "repair.ledgerKeep", "1m");
        int nonOwnerIndex = RingChangeFixture.index(fixture.nodes.get(NON_OWNER));
        purgedKey = keyOf("cart", key -> !fixture.ring().ownersOf(key).contains(nonOwnerIndex));
        liveKey = keyOf(
                "other", key -> fixture.ring().partition(key) == fixture.ring().partition(purgedKey));
        fixture.put(0, liveKey, "kept");
    }

    private static Key keyOf(String bucket, Predicate<Key> filter) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> Key.of(bucket, "k" + i))
                .filter(filter)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the node in a slot of the replica set. Writes are forwarded to slot 0 first. */
    private int owner(int slot) {
        int index = fixture.ring().ownersOf(purgedKey).owner(slot);
        return IntStream.range(0, 3)
                .filter(node -> RingChangeFixture.index(fixture.nodes.get(node)) == index)
                .findFirst()
                .orElseThrow();
    }

    private void increment(int node, int amount) throws Exception {
        ValueBytes body = ValueBytes.of("{\"inc\":{\"/n\":" + amount + "}}");
        long nowMillis = fixture.nodes.get(node).clock.wallMillis();
        fixture.write(node, purgedKey, Mutation.Patch.of(Patch.Format.OPERATIONS, body, nowMillis, 0, false), null);
    }

    private void backUp() throws Exception {
        fixture.run(Duration.ofSeconds(1));
        for (SimCluster.Process node : fixture.nodes) {
            backups.add(SimSnapshots.restore(fixture.cluster.loop, SimSnapshots.begin(node.node), node.spec.files));
        }
    }

    private void purge(Duration duration) {
        fixture.delete(0, purgedKey);
        fixture.run(duration);
        assertThat(fixture.isPurged(purgedKey)).isTrue();
        assertThat(IntStream.range(0, 3)).noneMatch(node -> fixture.isInLedger(node, purgedKey));
    }

    private void restore(int... nodes) throws Exception {
        IntStream.of(nodes).forEach(fixture::kill);
        for (int node : nodes) {
            SimCluster.Spec spec = fixture.nodes.get(node).spec;
            spec.files = backups.get(node);
            fixture.nodes.set(node, fixture.cluster.start(spec));
        }
    }

    private void restoreUnchecked(int node, int unreachableOwner) throws Exception {
        cut(node, unreachableOwner);
        restore(node);
        fixture.run(Duration.ofSeconds(15));
        assertThat(fixture.records(node).isUnchecked(purgedKey)).isTrue();
    }

    private void cut(int one, int other) {
        fixture.cluster.partition(
                List.of(fixture.nodes.get(one).spec.address), List.of(fixture.nodes.get(other).spec.address));
    }

    private void completeChecks() {
        fixture.cluster.net.heal();
        fixture.run(Duration.ofMinutes(1));
        assertThat(fixture.nodes)
                .allMatch(process ->
                        process.node.shards.get(0).trust().untrusted().isEmpty());
    }
}
