package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.admin.SimHealth;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups hold a value that was purged later. Nodes 0 to 2 own its key, and node 3 does not. */
class RestoredCopiesSimTest {
    private static final int OUTSIDER = 3;

    private final List<SimFiles> backups = new ArrayList<>();
    private PurgeScene scene;
    private Key purged;
    private Key kept;

    @Test
    void aForwardedPutIsNotBasedOnAnUncheckedRecord() throws Exception {
        start(FeatureLevel.SUPPORTED);
        scene.put(0, purged, "deleted");
        backUp();
        purge(PurgeScene.LONG);
        restoreUnchecked(owner(0), owner(1));

        scene.put(OUTSIDER, purged, "new");

        completeChecks();
        assertThat(scene.get(0, purged)).containsExactly("new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPatchIsNotBasedOnAnUncheckedRecord(boolean forwarded) throws Exception {
        start(FeatureLevel.SUPPORTED);
        BucketSettings merge =
                new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.MERGE, null, null, null);
        Node first = scene.nodes.get(0).node;
        first.control().execute(() -> first.bucketEditor(0).replace(purged.bucket(), merge, edited -> {}));
        scene.run(Duration.ofSeconds(3));
        increment(0, 100);
        backUp();
        purge(PurgeScene.LONG.plusMillis(PatchReceipts.KEEP_MILLIS));
        restoreUnchecked(owner(0), owner(1));

        increment(forwarded ? OUTSIDER : owner(0), 1);

        completeChecks();
        assertThat(scene.get(0, purged)).containsExactly("{\"n\":1}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUncheckedHintDoesNotCountInARead(boolean atTheFallback) throws Exception {
        start(FeatureLevel.SUPPORTED);
        scene.put(0, purged, "deleted");
        cut(OUTSIDER, 2);
        scene.keepAsHint(
                0,
                OUTSIDER,
                RingMoves.index(scene.nodes.get(2)),
                purged,
                Objects.requireNonNull(scene.storedRecord(0, purged)));
        backUp();
        scene.cluster.net.heal();
        purge(PurgeScene.LONG);
        scene.kill(2);
        restoreUnchecked(OUTSIDER, 2);

        ReadResult read = scene.read(atTheFallback ? OUTSIDER : 0, purged, 3);

        assertThat(read).isNotInstanceOf(ReadResult.Found.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void twoRestoredOwnersDoNotConfirmEachOthersPurgedRecord(int level) throws Exception {
        start(FeatureLevel.SUPPORTED.atMost(level));
        scene.put(0, purged, "deleted");
        backUp();
        purge(PurgeScene.LONG);

        restore(1, 2);

        completeChecks();
        assertThat(scene.isPurged(purged)).isTrue();
        assertThat(scene.get(1, kept)).containsExactly("kept");
    }

    @Test
    void ownersThatAreRestoredInTurnPassOnThePurgeHorizon() throws Exception {
        start(FeatureLevel.SUPPORTED);
        scene.put(0, purged, "deleted");
        backUp();
        purge(PurgeScene.LONG);

        for (int node = 0; node < 3; node++) {
            restore(node);
            completeChecks();
        }

        assertThat(scene.isPurged(purged)).isTrue();
        assertThat(scene.get(1, kept)).containsExactly("kept");
    }

    @Test
    void ownersThatAreAllRestoredKeepTheirRecordsBehindThePurgeHorizon() throws Exception {
        start(FeatureLevel.SUPPORTED);
        scene.put(0, purged, "deleted");
        purge(PurgeScene.LONG);
        backUp();

        restore(0, 1, 2, OUTSIDER);

        completeChecks();
        assertThat(scene.get(1, kept)).containsExactly("kept");
    }

    @Test
    void anUnmarkedOldDiskServesNothingBeforeItIsRecognised() throws Exception {
        start(FeatureLevel.SUPPORTED);
        scene.put(0, purged, "deleted");
        scene.run(Duration.ofSeconds(1));
        scene.nodes.forEach(node -> backups.add(node.spec.files.image(Crash.syncedOnly())));
        purge(PurgeScene.LONG);

        scene.cluster.net.lag(scene.nodes.get(2).spec.at.host(), Duration.ofMillis(20));
        restore(2);
        for (int i = 0; i < 20; i++) {
            assertThat(scene.read(2, purged, null)).isNotInstanceOf(ReadResult.Found.class);
            scene.run(Duration.ofMillis(i));
        }

        completeChecks();
        assertThat(scene.isPurged(purged)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewTermDoesNotEndTheWaitForAnOwnerThatIsOnlyDown(boolean restarts) throws Exception {
        start(FeatureLevel.SUPPORTED);
        scene.put(0, purged, "deleted");
        backUp();
        purge(PurgeScene.LONG);
        scene.kill(2);

        restore(0, 1);
        scene.cluster.runUntil("a new term", () -> scene.ring().epoch().term() == 2);
        scene.run(Duration.ofSeconds(30));
        if (restarts) {
            scene.kill(0);
            scene.restart(0);
            scene.run(Duration.ofSeconds(30));
        }
        scene.restart(2);

        completeChecks();
        assertThat(scene.isPurged(purged)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoredOwnersWaitForALeavingIntactOwnerUntilItReturnsOrIsDeclaredLost(boolean returns) throws Exception {
        start(FeatureLevel.SUPPORTED);
        scene.put(0, purged, "deleted");
        backUp();
        purge(PurgeScene.LONG);
        int intact = RingMoves.index(scene.nodes.get(2));
        scene.kill(2);
        restore(0, 1);
        scene.run(Duration.ofMinutes(1));
        SimCluster.Process operator = scene.nodes.get(OUTSIDER);

        RingMoves.commit(scene.cluster, operator, PlanRequest.of(new Edit.Leave(intact)));
        scene.run(Duration.ofMinutes(1));

        assertThat(scene.read(OUTSIDER, purged, null)).isNotInstanceOf(ReadResult.Found.class);
        List<String> advised = SimHealth.advisedAsLost(operator.node, false);
        assertThat(advised).hasSize(1);
        if (returns) {
            scene.restart(2);
        } else {
            operator.node.control().execute(() -> operator.node.moves().plans().recover(advised, result -> {}));
        }
        scene.run(Duration.ofMinutes(1));
        assertThat(scene.get(OUTSIDER, kept)).containsExactly("kept");
        assertThat(scene.get(OUTSIDER, purged)).hasSize(returns ? 0 : 1);
    }

    @Test
    void restoredOwnersKeepWaitingForALeavingIntactOwnerWhileOneOfThemRestarts() throws Exception {
        start(FeatureLevel.SUPPORTED);
        backUp();
        Key later = keyOfAnEmptyPartition();
        scene.put(0, later, "later");
        scene.run(Duration.ofSeconds(1));
        int intact = RingMoves.index(scene.nodes.get(2));
        scene.kill(2);
        restore(0, 1);
        scene.run(Duration.ofMinutes(1));
        RingMoves.commit(scene.cluster, scene.nodes.get(OUTSIDER), PlanRequest.of(new Edit.Leave(intact)));

        scene.kill(1);
        scene.run(Duration.ofSeconds(30));
        scene.restart(1);
        scene.run(Duration.ofMinutes(2));

        assertThat(scene.read(OUTSIDER, later, null)).isInstanceOf(RequestFailure.class);
        scene.restart(2);
        scene.run(Duration.ofMinutes(1));
        assertThat(scene.get(OUTSIDER, later)).containsExactly("later");
    }

    @Test
    void aPartitionDoesNotMoveAwayFromItsOnlyIntactOwnerWhileThatIsDown() throws Exception {
        start(FeatureLevel.SUPPORTED);
        backUp();
        Key later = keyOfAnEmptyPartition();
        scene.put(0, later, "later");
        scene.run(Duration.ofSeconds(1));
        int intact = RingMoves.index(scene.nodes.get(2));
        scene.kill(2);
        restore(0, 1);
        scene.run(Duration.ofMinutes(1));

        RingMoves.commit(scene.cluster, scene.nodes.get(OUTSIDER), PlanRequest.of(new Edit.Weight(intact, 1)));
        scene.run(Duration.ofMinutes(2));

        assertThat(scene.read(OUTSIDER, later, null)).isInstanceOf(RequestFailure.class);
        scene.restart(2);
        scene.run(Duration.ofMinutes(1));
        assertThat(scene.get(OUTSIDER, later)).containsExactly("later");
        assertThat(scene.ring().lookup(later).contains(intact)).isFalse();
    }

    /** Returns a key that the outsider does not own. */
    private Key keyOfAnEmptyPartition() {
        Ring ring = scene.ring();
        return IntStream.range(0, 1_000)
                .mapToObj(i -> Key.of("b", "later" + i))
                .filter(key -> ring.partition(key) != ring.partition(kept))
                .filter(key -> !ring.lookup(key).contains(RingMoves.index(scene.nodes.get(OUTSIDER))))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theSoleOwnerInASnapshotIsCheckedAgainstTheOwnersThatWereAddedSince() throws Exception {
        start(FeatureLevel.SUPPORTED);
        setReplicas(1);
        int sole = owner(0);
        scene.put(0, purged, "deleted");
        backUp();
        setReplicas(3);
        purge(PurgeScene.LONG);

        scene.cluster.net.lag(scene.nodes.get(sole).spec.at.host(), Duration.ofMillis(50));
        restore(sole);

        completeChecks();
        assertThat(scene.get(sole, purged)).isEmpty();
    }

    /** With seed 11, a new term is due between the first contact with that node and the arrival of its ring. */
    @ParameterizedTest
    @ValueSource(ints = {11, 31})
    void aRestoredMajorityKeepsARunningNodeThatJoinedAfterTheSnapshot(int seed) throws Exception {
        scene = PurgeScene.of(seed, 3, FeatureLevel.SUPPORTED);
        backUp();
        SimCluster.Spec spec = new SimCluster.Spec("n4", PurgeScene.PORTS.get(3), PurgeScene.PORTS.subList(0, 3));
        spec.maxLevel = FeatureLevel.SUPPORTED;
        SimCluster.Process joined = scene.cluster.start(spec);
        scene.run(Duration.ofSeconds(5));
        RingMoves.commit(scene.cluster, scene.nodes.get(0), RingMoves.join(joined));
        RingMoves.untilBalanced(scene.cluster, scene.nodes);
        scene.run(Duration.ofMinutes(1));
        scene.kill(2);

        restore(0, 1);
        scene.run(Duration.ofMinutes(3));

        assertThat(scene.ring().members().all()).hasSize(4);
    }

    @Test
    void restoredOwnersWaitForANewerRingWhileNoIntactMemberIsUp() throws Exception {
        start(FeatureLevel.SUPPORTED);
        scene.put(0, purged, "deleted");
        backUp();
        setReplicas(4);
        purge(PurgeScene.LONG);
        scene.kill(OUTSIDER);

        restore(0, 1, 2);
        scene.run(Duration.ofSeconds(30));
        scene.restart(OUTSIDER);
        scene.run(Duration.ofMinutes(2));

        assertThat(scene.get(0, kept)).containsExactly("kept");
        assertThat(scene.get(0, purged)).isEmpty();
    }

    private void setReplicas(int n) {
        RingMoves.commit(scene.cluster, scene.nodes.get(0), PlanRequest.of(new Edit.Replicas(0, n)));
        RingMoves.untilBalanced(scene.cluster, scene.nodes);
    }

    private void start(FeatureLevel level) throws Exception {
        scene = PurgeScene.of(31, 4, level, "repair.ledgerKeep", "1m");
        int outsider = RingMoves.index(scene.nodes.get(OUTSIDER));
        purged = keyOf("cart", key -> !scene.ring().lookup(key).contains(outsider));
        kept = keyOf("other", key -> scene.ring().partition(key) == scene.ring().partition(purged));
        scene.put(0, kept, "kept");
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
        int index = scene.ring().lookup(purged).owner(slot);
        return IntStream.range(0, 3)
                .filter(node -> RingMoves.index(scene.nodes.get(node)) == index)
                .findFirst()
                .orElseThrow();
    }

    private void increment(int at, int by) throws Exception {
        ValueBytes body = ValueBytes.of("{\"inc\":{\"/n\":" + by + "}}");
        long now = scene.nodes.get(at).clock.wallMillis();
        scene.write(at, purged, Mutation.Patch.of(Patch.Format.OPERATIONS, body, now, 0, false), null);
    }

    private void backUp() throws Exception {
        scene.run(Duration.ofSeconds(1));
        for (SimCluster.Process node : scene.nodes) {
            backups.add(SimSnapshots.restore(scene.cluster.loop, SimSnapshots.begin(node.node), node.spec.files));
        }
    }

    private void purge(Duration wait) {
        scene.delete(0, purged);
        scene.run(wait);
        assertThat(scene.isPurged(purged)).isTrue();
        assertThat(IntStream.range(0, 3)).noneMatch(node -> scene.isListed(node, purged));
    }

    private void restore(int... nodes) throws Exception {
        IntStream.of(nodes).forEach(scene::kill);
        for (int node : nodes) {
            SimCluster.Spec spec = scene.nodes.get(node).spec;
            spec.files = backups.get(node);
            scene.nodes.set(node, scene.cluster.start(spec));
        }
    }

    private void restoreUnchecked(int node, int unreachableOwner) throws Exception {
        cut(node, unreachableOwner);
        restore(node);
        scene.run(Duration.ofSeconds(15));
        assertThat(scene.records(node).isUnchecked(purged)).isTrue();
    }

    private void cut(int one, int other) {
        scene.cluster.cut(List.of(scene.nodes.get(one).spec.at), List.of(scene.nodes.get(other).spec.at));
    }

    private void completeChecks() {
        scene.cluster.net.heal();
        scene.run(Duration.ofMinutes(1));
        assertThat(scene.nodes)
                .allMatch(each -> each.node.shards.get(0).trust().untrusted().isEmpty());
    }
}
