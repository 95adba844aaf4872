package io.gramme.chaos.named;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Scenarios for bootstrap and membership. */
final class MembershipScenarios {
    private MembershipScenarios() {}

    private static Set<String> clusterIds(ScenarioFixture fixture) {
        Set<String> clusterIds = new TreeSet<>();
        for (RunningNode node : fixture.cluster().running()) {
            Ring ring = node.ring();
            if (ring != null) {
                ClusterId cluster = ring.shape().cluster();
                clusterIds.add(cluster.toString());
            }
        }
        return clusterIds;
    }

    /** Bootstrapping on a partitioned network never creates two clusters. */
    static void bootstrapDuringPartition(ScenarioFixture fixture) throws IOException {
        fixture.cutOff(0, 1);
        fixture.cluster().startAll();
        fixture.runSeconds(60);
        fixture.check(clusterIds(fixture).size() <= 1, "two clusters were bootstrapped: %s", clusterIds(fixture));
        fixture.reconnect();
        fixture.eventually("all nodes are serving", Duration.ofMinutes(5), fixture.cluster()::allServing);
        fixture.check(
                clusterIds(fixture).size() == 1,
                "expected one cluster after the partition healed, found %s",
                clusterIds(fixture));
    }

    /** Some nodes are partitioned long enough to be declared dead, and are live members again afterwards. */
    static void deadNodesRejoin(ScenarioFixture fixture) throws IOException {
        Ring before = Objects.requireNonNull(fixture.cluster().node(0).ring());
        fixture.cutOff(fixture.owner(0), fixture.fallback(0));
        fixture.runSeconds(120);
        fixture.reconnect();
        fixture.eventually(
                "all nodes consider each other alive",
                Duration.ofMinutes(5),
                () -> fixture.cluster().running().stream()
                        .allMatch(node -> node.node().membership().members().stream()
                                .allMatch(member -> member.state() == io.gramme.gossip.MemberState.ALIVE)));
        Ring after = Objects.requireNonNull(fixture.cluster().node(0).ring());
        fixture.check(before.epoch().equals(after.epoch()), "the failure detector changed the ring: %s", after);
        fixture.put(fixture.owner(0), "back").w(3).mustSucceed();
    }

    /** A paused, suspected node remains an owner, because only a ring change alters ownership. */
    static void suspectedNodeRemainsOwner(ScenarioFixture fixture) throws IOException {
        fixture.machine(fixture.owner(1)).pause();
        fixture.runSeconds(60);
        int ownerAcks = fixture.put(fixture.owner(0), "meanwhile")
                .mustSucceed()
                .achievedQuorum()
                .owners();
        fixture.check(ownerAcks >= 1, "no owner stored the write");
        fixture.machine(fixture.owner(1)).resume();
        fixture.converge();
        fixture.check(
                fixture.values(fixture.owner(1)).contains("meanwhile"), "the resumed owner did not receive the write");
    }
}
