package io.gramme.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.sim.DiskSpeed;
import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.sim.Trace;
import io.gramme.node.app.NodeMetrics;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.base.metrics.CoordinatorMetrics;
import io.gramme.node.base.metrics.HandoffMetrics;
import io.gramme.node.base.metrics.MembershipMetrics;
import io.gramme.node.base.metrics.PurgeMetrics;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.ScriptedFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.cluster.transport.sim.Link;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that complete nodes serve requests in the simulator, and that each simulated fault affects them. */
class ClusterTest {
    private static final BootstrappedDisks BOOTSTRAPPED = new BootstrappedDisks();
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private static Cluster threeNodeCluster(long seed) throws Exception {
        return Cluster.serving(new Simulation(seed, Trace.hashOnly()), ClusterShape.of(3), BOOTSTRAPPED);
    }

    private static Key key(int number) {
        return Key.of("cart", "key" + number);
    }

    private static void put(Cluster cluster, int machine, int key, String value) {
        WriteResult result = cluster.await(cluster.write(machine, key(key), value, null));
        assertThat(result).isInstanceOf(WriteResult.Written.class);
    }

    private static List<String> get(Cluster cluster, int machine, int key) {
        ReadResult result = cluster.await(cluster.read(machine, key(key)));
        assertThat(result).isInstanceOf(ReadResult.Found.class);
        return ((ReadResult.Found) result)
                .view().siblings().stream().map(ClusterTest::text).toList();
    }

    private static String text(Sibling sibling) {
        return sibling.content().value().toString();
    }

    @Test
    void emptyMachinesBootstrapAServingCluster() throws Exception {
        Cluster cluster = Cluster.empty(new Simulation(1, Trace.hashOnly()), ClusterShape.of(5));
        cluster.startAll();
        assertThat(cluster.runUntil(MINUTE, cluster::allServing)).isTrue();
        put(cluster, 0, 1, "v");
        assertThat(get(cluster, 4, 1)).containsExactly("v");
    }

    @Test
    void aBootstrappedClusterServesWithinFourVirtualSeconds() throws Exception {
        Cluster cluster = Cluster.bootstrapped(
                new Simulation(2, Trace.hashOnly()), ClusterShape.of(5), BOOTSTRAPPED, NodeMetrics.NONE);
        long startNanos = cluster.simulation().loop().nowNanos();
        cluster.startAll();
        assertThat(cluster.runUntil(MINUTE, cluster::allServing)).isTrue();
        assertThat(cluster.simulation().loop().nowNanos() - startNanos).isLessThan(4_000_000_000L);
    }

    /**
     * Regression (swarm seed 51): only nodes that had bootstrapped or joined in the current process ran anti-entropy.
     */
    @Test
    void runsAntiEntropyAfterLoadingTheRingFromDisk() throws Exception {
        int[] exchanges = new int[1];
        NodeMetrics metrics = new NodeMetrics(
                MembershipMetrics.NONE,
                CoordinatorMetrics.NONE,
                AdmissionMetrics.NONE,
                HandoffMetrics.NONE,
                new AntiEntropyMetrics() {
                    @Override
                    public void exchanged(Outcome outcome, long nanos) {
                        exchanges[0]++;
                    }
                },
                BackgroundMetrics.NONE,
                PurgeMetrics.NONE);
        ClusterShape shape = ClusterShape.of(3).with("repair.interval", "1s");
        Cluster cluster = Cluster.bootstrapped(new Simulation(2, Trace.hashOnly()), shape, BOOTSTRAPPED, metrics);
        cluster.startAll();
        cluster.run(Duration.ofSeconds(5));
        assertThat(exchanges[0]).isGreaterThan(16);
    }

    @Test
    void theSameSeedProducesTheSameTrace() throws Exception {
        String first = traceHash(7);
        assertThat(traceHash(7)).isEqualTo(first);
        assertThat(traceHash(8)).isNotEqualTo(first);
    }

    private static String traceHash(long seed) throws Exception {
        Cluster cluster = threeNodeCluster(seed);
        for (int i = 0; i < 20; i++) {
            put(cluster, i % 3, i, "v" + i);
        }
        return cluster.simulation().trace().hashText();
    }

    @Test
    void writesContinueWithOneMachineDownAndSurviveAFullPowerCut() throws Exception {
        Cluster cluster = threeNodeCluster(3);
        cluster.machine(2).kill(Crash.syncedOnly());
        for (int i = 0; i < 20; i++) {
            put(cluster, i % 2, i, "v" + i);
        }
        cluster.machine(0).kill(Crash.syncedOnly());
        cluster.machine(1).kill(Crash.arbitrary(cluster.simulation().fork("crash")));
        cluster.startAll();
        assertThat(cluster.runUntil(MINUTE, cluster::allServing)).isTrue();
        for (int i = 0; i < 20; i++) {
            assertThat(get(cluster, 2, i)).containsExactly("v" + i);
        }
    }

    @Test
    void anIsolatedMachineRejectsWritesAndRecoversAfterHealing() throws Exception {
        Cluster cluster = threeNodeCluster(4);
        cluster.simulation().network().partition(List.of("n1"), List.of("n2", "n3"));
        WriteResult isolatedWrite = cluster.await(cluster.write(0, key(1), "alone", null));
        assertThat(isolatedWrite).isInstanceOf(RequestFailure.class);
        put(cluster, 1, 1, "together");
        cluster.simulation().network().heal();
        cluster.run(Duration.ofSeconds(20));
        assertThat(get(cluster, 0, 1)).contains("together");
    }

    @Test
    void aFailedFsyncStopsTheProcess() throws Exception {
        Cluster cluster = threeNodeCluster(5);
        ScriptedFaults faults = new ScriptedFaults();
        faults.failForceAfter(0);
        cluster.machine(1).disk().inject(faults);
        cluster.write(1, key(1), "lost", null);
        assertThat(cluster.runUntil(MINUTE, () -> !cluster.machine(1).isRunning()))
                .isTrue();
        assertThat(cluster.machine(1).fatalFaults()).hasSize(1);
    }

    @Test
    void anOldDiskRaisesTheGeneration() throws Exception {
        Cluster cluster = threeNodeCluster(6);
        SimFiles oldImage = cluster.machine(1).disk().crashImage(Crash.syncedOnly());
        for (int i = 0; i < 5; i++) {
            put(cluster, 1, i, "v" + i);
        }
        cluster.run(Duration.ofSeconds(5));
        cluster.machine(1).kill(Crash.syncedOnly());
        cluster.start(1);
        assertThat(cluster.runUntil(MINUTE, cluster::allServing)).isTrue();
        cluster.machine(1).kill(Crash.syncedOnly());
        cluster.machine(1).insertDisk(oldImage);
        cluster.start(1);
        assertThat(cluster.runUntil(MINUTE, cluster::allServing)).isTrue();
        assertThat(cluster.node(1).node().identity().current().generation()).isEqualTo(1);
        assertThat(get(cluster, 1, 3)).containsExactly("v3");
    }

    @Test
    void aSlowDiskDoesNotStopTheNode() throws Exception {
        Cluster cluster = threeNodeCluster(8);
        cluster.machine(2).disk(new DiskSpeed(Duration.ofMillis(300), 1));
        for (int i = 0; i < 5; i++) {
            put(cluster, 0, i, "v" + i);
        }
        assertThat(cluster.machine(2).isRunning()).isTrue();
    }

    @Test
    void severalShardsServeFromSingleShardDisks() throws Exception {
        ClusterShape shape = ClusterShape.of(3);
        Cluster cluster = Cluster.serving(new Simulation(9, Trace.hashOnly()), shape.withShards(2), BOOTSTRAPPED);
        for (int i = 0; i < 20; i++) {
            put(cluster, i % 3, i, "v" + i);
            assertThat(get(cluster, (i + 1) % 3, i)).containsExactly("v" + i);
        }
    }

    @Test
    void replicatesValuesLargerThanAFrameDespiteBrokenConnections() throws Exception {
        Cluster cluster = threeNodeCluster(10);
        String large = "x".repeat(3 * WireLimits.MAX_FRAME_BYTES);
        put(cluster, 0, 1, large);
        assertThat(get(cluster, 1, 1)).containsExactly(large);
        cluster.simulation().network().setDefaultLink(Link.HEALTHY.with(new Link.Loss(0.02, 0, 0.05)));
        int written = 0;
        for (int i = 2; i < 30; i++) {
            written += cluster.await(cluster.write(i % 3, key(i), large, null)) instanceof WriteResult.Written ? 1 : 0;
            cluster.run(Duration.ofMillis(500));
        }
        assertThat(written).isGreaterThan(10);
        cluster.simulation().network().heal();
        cluster.run(Duration.ofSeconds(20));
        put(cluster, 2, 1, "small");
    }
}
