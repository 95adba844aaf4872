package io.gramme.node.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.transport.ClockMessage.ClockReply;
import io.gramme.node.cluster.transport.ClockMessage.ClockRequest;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.sim.Link;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bootstrap creates at most one cluster, whatever network faults occur. */
@Tag("full")
class BootstrapSimTest {
    private static List<Integer> ports(int count) {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ports.add(7072 + 100 * i);
        }
        return ports;
    }

    private static List<Spec> specs(int count) {
        List<Spec> specs = new ArrayList<>();
        for (int port : ports(count)) {
            specs.add(new Spec("n" + (specs.size() + 1), port, ports(count)));
        }
        return specs;
    }

    private static List<Process> start(SimCluster cluster, List<Spec> specs) throws IOException {
        List<Process> started = new ArrayList<>();
        for (Spec spec : specs) {
            started.add(cluster.start(spec));
        }
        return started;
    }

    private static void awaitReady(SimCluster cluster, List<Process> nodes) {
        cluster.runUntil("all ready", () -> nodes.stream().allMatch(process -> process.node.isReady()));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void seedsBootstrapOneClusterWithAllOfThemAsMembers(int count) throws Exception {
        SimCluster cluster = new SimCluster(count);
        List<Process> seeds = start(cluster, specs(count));

        awaitReady(cluster, seeds);

        Ring ring = seeds.get(0).knownRing();
        assertThat(ring.members().active()).hasSize(count);
        assertThat(seeds).allSatisfy(seedNode -> assertThat(seedNode.ring()).isEqualTo(ring));
        assertThat(seeds).allSatisfy(member -> assertThat(member.alarms()).isEmpty());
        cluster.runUntil(
                "all may coordinate",
                () -> seeds.stream()
                        .allMatch(process -> process.node.views(0).current().mayCoordinate()));
        assertThat(cluster.loop.nowNanos()).as("bootstrap takes less than 5 s").isLessThan(5_000_000_000L);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void readyInitialMembersSoonSeeEachOtherAsAlive(long seed) throws Exception {
        SimCluster cluster = new SimCluster(seed);
        List<Process> seeds = start(cluster, specs(3));
        awaitReady(cluster, seeds);

        cluster.run(Duration.ofMillis(300));

        assertThat(seeds)
                .allSatisfy(process -> assertThat(process.knownRing().members().all())
                        .allSatisfy(member -> assertThat(process.node
                                        .views(0)
                                        .current()
                                        .peer(member.index())
                                        .liveness())
                                .isEqualTo(Liveness.ALIVE)));
    }

    @Test
    void tooFewInitialMembersDoNotBootstrap() throws Exception {
        SimCluster cluster = new SimCluster(11);
        List<Process> twoSeeds = start(cluster, specs(3).subList(0, 2));

        cluster.run(Duration.ofSeconds(30));

        assertThat(twoSeeds).allSatisfy(process -> assertThat(process.ring()).isNull());
    }

    @Test
    void aMinorityOfTheSeedsDoesNotBootstrap() throws Exception {
        SimCluster cluster = new SimCluster(12);
        List<Spec> specs = specs(5);
        specs.forEach(spec -> spec.with("cluster.bootstrapExpect", "2"));
        cluster.partition(
                specs.subList(0, 2).stream().map(spec -> spec.address).toList(),
                specs.subList(2, 5).stream().map(spec -> spec.address).toList());
        List<Process> nodes = start(cluster, specs);
        awaitReady(cluster, nodes.subList(2, 5));
        cluster.run(Duration.ofSeconds(10));
        assertThat(nodes.subList(0, 2))
                .allSatisfy(minorityNode -> assertThat(minorityNode.ring()).isNull());

        cluster.net.heal();
        awaitReady(cluster, nodes);
        ClusterId id = nodes.get(4).knownRing().shape().cluster();
        assertThat(nodes)
                .allSatisfy(process ->
                        assertThat(process.knownRing().shape().cluster()).isEqualTo(id));
        assertThat(nodes.get(0).knownRing().members().active()).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void partitionsLossAndCrashesNeverBootstrapTwoClusters(long seed) throws Exception {
        Randomness random = new SeededRandomness(seed);
        SimCluster cluster = new SimCluster(seed);
        cluster.net.setDefaultLink(Link.HEALTHY.with(new Link.Loss(0.2, 0, 0)));
        int count = random.nextInt(2) == 0 ? 3 : 5;
        List<Spec> specs = specs(count);
        specs.forEach(spec -> spec.with("cluster.bootstrapExpect", String.valueOf(count / 2 + 1)));
        List<Process> running = new ArrayList<>();
        for (Spec spec : specs) {
            running.add(cluster.start(spec));
            cluster.run(Duration.ofMillis(random.nextInt(700)));
        }
        Set<ClusterId> clusterIds = new HashSet<>();
        for (int round = 0; round < 12; round++) {
            injectFault(cluster, running, random);
            cluster.run(Duration.ofMillis(random.nextInt(1_200)));
            running.forEach(process -> {
                if (process.ring() != null) {
                    clusterIds.add(process.knownRing().shape().cluster());
                }
            });
        }
        cluster.net.heal();
        awaitReady(cluster, running);
        running.forEach(member -> clusterIds.add(member.knownRing().shape().cluster()));
        assertThat(clusterIds).as("clusters of seed " + seed).hasSize(1);
        assertThat(running).allSatisfy(node -> assertThat(node.fatalFaults).isEmpty());
    }

    private static void injectFault(SimCluster cluster, List<Process> running, Randomness random) throws IOException {
        int victim = random.nextInt(running.size());
        switch (random.nextInt(3)) {
            case 0 -> {
                running.get(victim).kill();
                running.set(victim, cluster.start(running.get(victim).spec));
            }
            case 1 ->
                cluster.partition(
                        List.of(running.get(victim).spec.address),
                        List.of(running.get((victim + 1 + random.nextInt(running.size() - 1)) % running.size())
                                .spec
                                .address));
            default -> cluster.net.healPartitions();
        }
    }

    @Test
    void aNodeWithAnotherPartitionCountStopsAndReportsBothCounts() throws Exception {
        SimCluster cluster = new SimCluster(21);
        List<Process> seeds = start(cluster, specs(3));
        awaitReady(cluster, seeds);
        Process late = cluster.start(new Spec("n4", 7372, ports(3)).with("replication.partitions", "64"));
        cluster.runUntil("the node reports a fatal error", () -> !late.fatalFaults.isEmpty());
        assertThat(late.fatalFaults.get(0)).contains("64").contains("16");

        seeds.get(0).kill();
        seeds.get(0).spec.with("replication.partitions", "32");
        assertThatThrownBy(() -> cluster.start(seeds.get(0).spec))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("32")
                .hasMessageContaining("16");
    }

    @Test
    void aLateNodeJoinsTheClusterButNotTheRing() throws Exception {
        SimCluster cluster = new SimCluster(22);
        List<Process> seeds = start(cluster, specs(3));
        awaitReady(cluster, seeds);
        Process late = cluster.start(new Spec("n4", 7372, ports(3)));
        awaitReady(cluster, List.of(late));
        cluster.runUntil(
                "known to all",
                () -> seeds.stream()
                        .allMatch(process -> process.node.membership().members().size() == 4));
        assertThat(late.knownRing()).isEqualTo(seeds.get(0).knownRing());
        assertThat(late.node.views(0).current().selfIndex()).isNegative();
    }

    @Test
    void aWipedNodeGetsANewIdAndWaitsToReplaceItsPredecessor() throws Exception {
        SimCluster cluster = new SimCluster(23);
        List<Process> seeds = start(cluster, specs(3));
        awaitReady(cluster, seeds);
        Process original = seeds.get(0);
        original.kill();
        original.spec.files = SimFiles.empty();
        Process restarted = cluster.start(original.spec);
        awaitReady(cluster, List.of(restarted));

        assertThat(restarted.node.identity().current().node())
                .isNotEqualTo(original.node.identity().current().node());
        String temporaryName =
                "n1~" + restarted.node.identity().current().node().prefix();
        assertThat(restarted.node.membership().displayName()).isEqualTo(temporaryName);
        assertThat(restarted.alarms()).anyMatch(text -> text.contains("gramme plan replace n1 " + temporaryName));
    }

    /**
     * The second initial member votes for the first cluster, which the third does not learn of, and then loses its
     * disk. The third recorded its identity before the loss, so these two do not bootstrap another cluster, although
     * they are a majority.
     */
    @Test
    void aWipedInitialMemberDoesNotVoteForASecondCluster() throws Exception {
        SimCluster cluster = new SimCluster(24);
        List<Spec> specs = specs(3);
        specs.forEach(spec -> spec.with("cluster.bootstrapExpect", "2"));
        Process second = cluster.start(specs.get(1));
        Process third = cluster.start(specs.get(2));
        cluster.run(Duration.ofMillis(300));
        assertThat(third.ring()).isNull();
        cluster.partition(List.of(specs.get(2).address), List.of(specs.get(0).address, specs.get(1).address));
        Process first = cluster.start(specs.get(0));
        awaitReady(cluster, List.of(first, second));
        ClusterId clusterId = first.knownRing().shape().cluster();

        first.kill();
        second.kill();
        second.spec.files = SimFiles.empty();
        cluster.net.heal();
        Process wiped = cluster.start(second.spec);
        cluster.run(Duration.ofSeconds(20));
        assertThat(wiped.ring()).isNull();
        assertThat(third.ring()).isNull();
        assertThat(third.alarms()).anyMatch(text -> text.contains("has a new identity"));
        assertThat(wiped.alarms()).anyMatch(text -> text.contains("this data directory was emptied"));
        third.kill();
        third = cluster.start(third.spec);
        cluster.run(Duration.ofSeconds(20));
        assertThat(third.ring()).as("the guard survives a restart").isNull();

        Process restartedFirst = cluster.start(first.spec);
        awaitReady(cluster, List.of(restartedFirst, wiped, third));
        assertThat(List.of(restartedFirst, wiped, third))
                .allSatisfy(process ->
                        assertThat(process.knownRing().shape().cluster()).isEqualTo(clusterId));
    }

    @Test
    void theRingRecordsTheNewAddressesOfARestartedMember() throws Exception {
        SimCluster cluster = new SimCluster(25);
        List<Process> seeds = start(cluster, specs(3));
        awaitReady(cluster, seeds);
        long epochBefore = seeds.get(0).knownRing().epoch().number();
        Process moved = seeds.get(1);
        moved.kill();
        moved.spec.address = SimCluster.address(7572);
        Process restarted = cluster.start(moved.spec);
        awaitReady(cluster, List.of(restarted));
        List<Process> all = List.of(seeds.get(0), restarted, seeds.get(2));
        cluster.runUntil(
                "all rings have the new address",
                () -> all.stream()
                        .allMatch(process -> process.knownRing()
                                .members()
                                .byId(restarted.node.identity().current().node())
                                .orElseThrow()
                                .addresses()
                                .peer()
                                .equals(SimCluster.address(7572).toString())));
        cluster.run(Duration.ofSeconds(30));
        assertThat(all)
                .allSatisfy(member -> assertThat(member.knownRing().epoch().number())
                        .as("one epoch, and no more")
                        .isEqualTo(epochBefore + 1));
        assertThat(all).allSatisfy(node -> assertThat(node.fatalFaults).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(longs = {41, 42, 43, 44, 45, 46, 47, 48, 49, 50})
    void initialMembersReachEachOtherRegardlessOfConnectionOrder(long seed) throws Exception {
        SimCluster cluster = new SimCluster(seed);
        List<Process> seeds = start(cluster, specs(3));
        awaitReady(cluster, seeds);
        cluster.run(Duration.ofSeconds(10));
        List<PeerOutcome> outcomes = new ArrayList<>();
        for (Process from : seeds) {
            for (Process to : seeds) {
                if (from != to) {
                    from.node
                            .control()
                            .execute(() -> from.node
                                    .transport(0)
                                    .request(
                                            to.node.identity().current().node(),
                                            new ClockRequest(),
                                            1_000,
                                            outcomes::add));
                }
            }
        }
        cluster.run(Duration.ofSeconds(2));
        assertThat(outcomes).hasSize(6).allMatch(outcome -> outcome instanceof ClockReply);
    }
}
