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

    private static Set<String> clusters(ScenarioFixture stage) {
        Set<String> clusters = new TreeSet<>();
        for (RunningNode node : stage.cluster().running()) {
            Ring ring = node.ring();
            if (ring != null) {
                ClusterId cluster = ring.shape().cluster();
                clusters.add(cluster.toString());
            }
        }
        return clusters;
    }

    /** Bootstrapping on a partitioned network never creates two clusters. */
    static void bootstrapDuringPartition(ScenarioFixture stage) throws IOException {
        stage.cutOff(0, 1);
        stage.cluster().startAll();
        stage.run(60);
        stage.check(clusters(stage).size() <= 1, "two clusters were bootstrapped: %s", clusters(stage));
        stage.reconnect();
        stage.eventually("all nodes are serving", Duration.ofMinutes(5), stage.cluster()::allServe);
        stage.check(
                clusters(stage).size() == 1,
                "expected one cluster after the partition healed, found %s",
                clusters(stage));
    }

    /** Some nodes are partitioned long enough to be declared dead, and are live members again afterwards. */
    static void theDeadComeBack(ScenarioFixture stage) throws IOException {
        Ring before = Objects.requireNonNull(stage.cluster().node(0).ring());
        stage.cutOff(stage.owner(0), stage.fallback(0));
        stage.run(120);
        stage.reconnect();
        stage.eventually(
                "all nodes consider each other alive",
                Duration.ofMinutes(5),
                () -> stage.cluster().running().stream()
                        .allMatch(node -> node.node().membership().members().stream()
                                .allMatch(member -> member.state() == io.gramme.gossip.MemberState.ALIVE)));
        Ring after = Objects.requireNonNull(stage.cluster().node(0).ring());
        stage.check(before.epoch().equals(after.epoch()), "the failure detector changed the ring: %s", after);
        stage.put(stage.owner(0), "back").w(3).must();
    }

    /** A paused, suspected node remains an owner, because only a ring change alters ownership. */
    static void aSuspectStaysAnOwner(ScenarioFixture stage) throws IOException {
        stage.machine(stage.owner(1)).pause();
        stage.run(60);
        int owner = stage.put(stage.owner(0), "meanwhile").must().achieved().owners();
        stage.check(owner >= 1, "no owner stored the write");
        stage.machine(stage.owner(1)).resume();
        stage.converge();
        stage.check(stage.values(stage.owner(1)).contains("meanwhile"), "the resumed owner did not receive the write");
    }
}
