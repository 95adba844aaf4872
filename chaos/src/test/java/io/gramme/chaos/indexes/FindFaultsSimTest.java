package io.gramme.chaos.indexes;

import static io.gramme.chaos.indexes.FindFixture.key;
import static io.gramme.chaos.indexes.FindFixture.numberRows;
import static io.gramme.chaos.indexes.FindFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.cluster.RegionTopology;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.app.NodeMetrics;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.base.runtime.sim.SimPageCache;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.transport.FindMessage;
import io.gramme.node.replication.coordinator.FindResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.find.IndexStatus;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.ring.Epoch;
import io.gramme.ring.RegionState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A find is complete or fails, during ring changes, builds, failures and overload. */
@Tag("full")
class FindFaultsSimTest {
    private static final List<String> ROWS = numberRows(0, 30);

    private FindFixture fixture;
    private Cluster cluster;

    private void start(ClusterShape shape) throws IOException {
        fixture = new FindFixture(shape.withShards(2));
        cluster = fixture.cluster;
    }

    private void startWithRows(ClusterShape shape) throws IOException {
        start(shape);
        fixture.putNumbers(0, ROWS.size());
        fixture.build("/n");
    }

    private int addMachine() throws IOException {
        int added = cluster.addMachine(NodeMetrics.NONE);
        cluster.start(added);
        cluster.run(Duration.ofSeconds(10));
        return added;
    }

    /** Walks through the index again and again, on one node after another, until the ring has changed. */
    private void walkUntil(int machines, BooleanSupplier changed) {
        Set<Epoch> epochs = new HashSet<>();
        for (int walks = 0; !changed.getAsBoolean(); walks++) {
            assertThat(walks).as("walks before the change has ended").isLessThan(300);
            FindResult.Page first = fixture.page(fixture.all(false), null, 12);
            epochs.add(first.epoch());
            cluster.run(Duration.ofMillis(100));
            fixture.machine = walks % machines;
            assertThat(fixture.walkFrom(first, fixture.all(false), 12)).isEqualTo(ROWS);
        }
        epochs.add(fixture.node().ring().epoch());
        assertThat(epochs).hasSizeGreaterThan(1);
    }

    private boolean haveMovesEnded() {
        return IntStream.range(0, cluster.shape().partitions())
                .allMatch(partition -> cluster.newestRing().target(partition).isEmpty());
    }

    @Test
    void walksAreCompleteWhileANodeJoinsAndNRises() throws IOException {
        startWithRows(ClusterShape.of(3));
        int joining = addMachine();

        fixture.commit(new PlanEdit.Join(cluster.node(joining).id().toString()));
        walkUntil(4, this::haveMovesEnded);
        fixture.commit(new PlanEdit.SetReplicas(fixture.node().ring().region().name(), 4));
        walkUntil(4, this::haveMovesEnded);

        cluster.run(Duration.ofSeconds(1));
        fixture.machine = joining;
        fixture.r = 1;
        assertThat(fixture.walk(fixture.all(false), 100)).isEqualTo(ROWS);
    }

    @Test
    void aFillingRegionRefusesFindsUntilItHasAllRows() throws IOException {
        startWithRows(ClusterShape.of(3).with(RegionTopology.of(List.of("eu", "eu", "eu", "us"))));
        int remote = addMachine();
        fixture.commit(new PlanEdit.AddRegion("us", 1));
        RunningNode node = cluster.node(remote);
        fixture.await("the region is filling", () -> node.ring().region().state() == RegionState.FILLING);
        fixture.machine = remote;
        assertThat(fixture.failure().reason()).isEqualTo(RequestFailure.Reason.REGION_NOT_SERVING);

        fixture.machine = 0;
        walkUntil(3, () -> node.ring().region().state() == RegionState.SERVING);

        fixture.machine = remote;
        assertThat(fixture.walk(fixture.all(false), 12)).isEqualTo(ROWS);
    }

    @Test
    void ownersThatAreStillBuildingDecline() throws IOException {
        start(ClusterShape.of(3));
        fixture.putNumbers(0, ROWS.size());
        fixture.stopBackgroundWork(1, 2);
        fixture.define("/n");
        cluster.run(Duration.ofSeconds(5));

        assertThat(fixture.failure().reason()).isEqualTo(RequestFailure.Reason.INDEX_BUILDING);
        assertThat(fixture.status().isReady()).isFalse();
        assertThat(fixture.status().pendingNodes()).containsExactly("n2", "n3");
        fixture.machine = 1;
        fixture.r = 1;
        assertThat(fixture.walk(fixture.all(false), 100)).isEqualTo(ROWS);
    }

    @Test
    void anIndexThatTheOwnersDoNotKnowGivesAnError() throws IOException {
        startWithRows(ClusterShape.of(3));
        fixture.index = new IndexSpec(key("any").bucket(), List.of("/n", "/other"));

        assertThat(fixture.failure().reason()).isEqualTo(RequestFailure.Reason.INDEX_BUILDING);
        assertThat(fixture.status()).isEqualTo(new IndexStatus(0, 16, List.of("n1", "n2", "n3"), false));
    }

    @Test
    void oneUnavailablePartitionFailsAFindUnlessOneOwnerSuffices() throws IOException {
        startWithRows(ClusterShape.of(5));
        cluster.machine(4).kill(Crash.syncedOnly());
        assertThat(fixture.walk(fixture.all(false), 12)).isEqualTo(ROWS);
        assertThat(fixture.status()).isEqualTo(new IndexStatus(16, 16, List.of("n5"), false));

        cluster.machine(3).kill(Crash.syncedOnly());

        assertThat(fixture.failure().detail()).contains("a find needs every partition");
        assertThat(cluster.await(fixture.send(fixture.equalTo("-1"), null, 1))).isInstanceOf(RequestFailure.class);
        assertThat(fixture.status().readyPartitions()).isBetween(1, 15);
        fixture.r = 1;
        assertThat(fixture.walk(fixture.all(false), 12)).isEqualTo(ROWS);
    }

    @Test
    void aRestoredOwnerDoesNotReportRowsAsAbsent() throws IOException {
        start(ClusterShape.of(3));
        fixture.build("/n");
        SimFiles withoutRows = cluster.machine(0).disk().crashImage(Crash.syncedOnly());
        fixture.putNumbers(0, ROWS.size());
        cluster.machines().forEach(machine -> machine.kill(Crash.syncedOnly()));
        cluster.machine(0).insertDisk(withoutRows);
        cluster.start(0);
        cluster.run(Duration.ofSeconds(3));
        fixture.r = 1;

        assertThat(fixture.failure().failed())
                .anyMatch(owner -> owner.node().equals("n1") && owner.reason().contains("not repaired"));
    }

    @Test
    void anotherOwnerIsQueriedIfOneHangs() throws IOException {
        startWithRows(ClusterShape.of(3));
        fixture.budgetMillis = 400;
        Set<Integer> scansPerFind = new HashSet<>();
        for (int i = 0; i < 8; i++) {
            List<FindMessage.ScanTerms> scans = fixture.sent(FindMessage.ScanTerms.class);
            cluster.machine(1).pause();
            assertThat(fixture.walk(fixture.equalTo("-1"), 1)).isEmpty();
            scansPerFind.add(scans.size());
            cluster.machine(1).resume();
            cluster.run(Duration.ofMillis(100));
        }

        assertThat(scansPerFind).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void aFindQueriesTheRemainingOwnerIfAnotherIsLate() throws IOException {
        startWithRows(ClusterShape.of(3));
        for (int late : new int[] {1, 2}) {
            cluster.machine(late).pause();
            List<Call<FindResult>> calls = IntStream.range(0, 8)
                    .mapToObj(i -> fixture.send(fixture.equalTo("7"), null, 5))
                    .toList();

            // Less than the timeout of the paused owner, which would also lead to the other one.
            cluster.run(Duration.ofMillis(300));

            assertThat(calls).allMatch(Call::isDone);
            assertThat(calls)
                    .allSatisfy(call -> assertThat(rows(fixture.pageOf(call))).containsExactly("k7=7"));
            cluster.machine(late).resume();
            cluster.run(Duration.ofSeconds(5));
        }
    }

    @Test
    void aBucketsShareOfFindsRunsAndFurtherOnesWaitUpToALimit() throws IOException {
        startWithRows(ClusterShape.of(3));
        cluster.machine(1).pause();
        cluster.machine(2).pause();
        List<FindMessage.ScanTerms> scans = fixture.sent(FindMessage.ScanTerms.class);
        List<Call<FindResult>> calls = new ArrayList<>();
        // A bucket gets four fifths of the 16 running and 256 waiting finds: 13 run, and 218 are admitted.
        IntStream.range(0, 217).forEach(i -> calls.add(fixture.send(fixture.equalTo("7"), null, 5)));
        fixture.budgetMillis = 80;
        Call<FindResult> impatient = fixture.send(fixture.equalTo("7"), null, 5);
        Call<FindResult> surplus = fixture.send(fixture.equalTo("7"), null, 5);

        cluster.run(Duration.ofMillis(20));
        assertThat(((RequestFailure) surplus.result()).reason()).isEqualTo(RequestFailure.Reason.OVERLOADED);
        assertThat(impatient.isDone()).isFalse();
        assertThat(((RequestFailure) cluster.await(impatient)).reason()).isEqualTo(RequestFailure.Reason.OVERLOADED);
        assertThat(scans).hasSize(13);

        cluster.machine(1).resume();
        cluster.machine(2).resume();
        assertThat(calls)
                .allSatisfy(call -> assertThat(rows(fixture.pageOf(call))).containsExactly("k7=7"));
        assertThat(impatient.resultCount()).isEqualTo(1);
    }

    @Test
    void buildsAndFindsWithAColdCacheDoNotBlockAnEventLoop() throws IOException {
        start(ClusterShape.of(3));
        fixture.putNumbers(0, ROWS.size());
        for (SimNode<RunningNode> machine : cluster.machines()) {
            machine.endProcess();
            machine.useSmallCache(2);
        }
        cluster.startAll();
        fixture.await("all nodes are serving", cluster::allServing);
        fixture.build("/n");
        SimPageCache cache = cluster.machine(0).disk().pageCache();
        cache.evictAll();
        int missesBefore = cache.prefetchedMisses();

        assertThat(rows(fixture.page(fixture.all(false), null, 1))).containsExactly("k0=0");
        assertThat(cache.prefetchedMisses())
                .as("prefetches for one record and the index pages of most groups")
                .isGreaterThan(missesBefore + 8);
        assertThat(fixture.walk(fixture.all(false), 12)).isEqualTo(ROWS);
        assertThat(cluster.machines())
                .allSatisfy(machine -> assertThat(machine.blockedLoops()).isEmpty());
    }
}
