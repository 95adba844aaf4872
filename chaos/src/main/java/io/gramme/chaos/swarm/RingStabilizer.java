package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.api.health.SimHealth;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Decides what the operators must still do after healing, until the ring is stable. */
final class RingStabilizer {
    private final RunContext run;
    private final Cluster cluster;
    private final Operators operators;

    /** A problem, and what an operator does about it through a node. */
    private record Remedy(String problem, BiConsumer<RunningNode, Randomness> action) {}

    RingStabilizer(RunContext run) {
        this.run = run;
        this.cluster = run.cluster;
        this.operators = run.operators;
    }

    /**
     * Takes one step: replaces members with lost disks and cancels moves that cannot finish.
     *
     * @param overdue whether pending moves are overdue
     */
    void step(Randomness random, boolean overdue) {
        RunningNode adminNode = operators.pickAdminNode(random);
        Ring ring = adminNode == null ? null : adminNode.ring();
        if (adminNode == null || ring == null) {
            return;
        }
        Remedy remedy = remedyForLostDisk(ring);
        // A lost disk and a restored region can leave the voters without a majority.
        List<String> advisedLost = overdue ? SimHealth.membersToDeclareLost(adminNode.node(), false) : List.of();
        // A damaged or restored copy waits for a lost disk even after a plan has replaced it.
        if (!advisedLost.isEmpty()
                && (operators.editForLostDisk(ring) == null || operators.lastResult() instanceof PlanResult.Unknown)) {
            operators.recover(adminNode, advisedLost);
        } else if (remedy != null) {
            remedy.action().accept(adminNode, random);
        } else if (overdue && ring.ownership().movingCount() > 0) {
            operators.cancel(adminNode);
        } else if (ring.level().number() < FeatureLevel.NEWEST) {
            operators.raiseFeatureLevel(random);
        } else if (mustEnableStrongKeys(ring)) {
            operators.enableStrongKeys(random);
        }
    }

    private @Nullable Remedy remedyForLostDisk(Ring ring) {
        PlanEdit edit = operators.editForLostDisk(ring);
        int removedMachine = findRemovedReplacement(ring);
        if (edit != null) {
            return new Remedy(
                    "still to do: " + edit.text() + ", last response " + operators.lastResult(),
                    (adminNode, _) -> operators.commit(adminNode, List.of(edit)));
        } else if (removedMachine >= 0) {
            return new Remedy(
                    cluster.machine(removedMachine).name() + " lost its disk and runs a node that was removed",
                    (_, _) -> run.faults.startWithEmptyDisk(removedMachine));
        } else if (runsOtherMember(ring)) {
            return new Remedy(
                    "a member with a lost disk needs a new node as its replacement",
                    (_, random) -> operators.provision(operators.ringInVictimRegion(ring), random));
        }
        return null;
    }

    /** Returns a machine that lost its disk and whose new node was permanently removed by a plan, or -1. */
    private int findRemovedReplacement(Ring ring) {
        for (int i = 0; i < cluster.machines().size(); i++) {
            if (cluster.machine(i).isRunning()
                    && ring.members().hasDeparted(cluster.node(i).id())
                    && operators.memberOfLostDisk(ring, cluster.node(i)) != null) {
                return i;
            }
        }
        return -1;
    }

    /** Whether the machine of a member with a lost disk runs another member. */
    private boolean runsOtherMember(Ring ring) {
        return cluster.running().stream()
                .anyMatch(node ->
                        ring.members().byId(node.id()).isPresent() && operators.memberOfLostDisk(ring, node) != null);
    }

    private boolean mustEnableStrongKeys(Ring ring) {
        return run.plan.hasStrongKeys() && !ring.hasStrongKeys() && ring.level().number() >= FeatureLevel.STRONG_KEYS;
    }

    /** Describes why the ring is not stable yet; empty if it is. */
    List<String> pendingChanges() {
        List<String> pending = new ArrayList<>();
        Ring newest = cluster.newestRing();
        if (newest == null) {
            return List.of("no node has a ring");
        }
        newest.regions().all().stream()
                .filter(region -> region.ownership().movingCount() > 0)
                .forEach(region -> pending.add(StuckMoves.describe(cluster, newest.seenFromRegion(region.id()))));
        newest.members().all().stream()
                .filter(member -> !member.isActive() && !isBlockedByHints(member))
                .forEach(member -> pending.add(member.name() + " is " + member.state() + describeActivity(member)));
        for (RunningNode node : cluster.running()) {
            Ring ring = node.ring();
            boolean isMember = newest.members().byId(node.id()).isPresent();
            if (isMember && (ring == null || !ring.epoch().equals(newest.epoch()))) {
                pending.add(node.machine() + " has " + (ring == null ? "no ring" : ring.epoch()) + ", not "
                        + newest.epoch());
            }
        }
        if (run.deadMachine() < 0 && newest.level().number() < FeatureLevel.NEWEST) {
            pending.add(
                    "the cluster is at feature level " + newest.level() + ", last response " + operators.lastResult());
        }
        if (mustEnableStrongKeys(newest)) {
            pending.add("strong keys are not enabled");
        }
        Remedy remedy = remedyForLostDisk(newest);
        if (remedy != null) {
            pending.add(remedy.problem());
        }
        return pending;
    }

    /** A leaving member with hints for the dead machine must stay until they are delivered. */
    private boolean isBlockedByHints(Member leaving) {
        return run.deadMachine() >= 0
                && cluster.running().stream()
                        .filter(node -> node.id().equals(leaving.id()))
                        .anyMatch(node -> IntStream.range(0, node.loops().size())
                                .anyMatch(shard -> !node.node().hints(shard).isEmpty()));
    }

    private String describeActivity(Member member) {
        return cluster.running().stream()
                .filter(node -> node.id().equals(member.id()))
                .map(node -> " and has the transfers "
                        + node.node().rebalancer().transfers() + " and the hints "
                        + IntStream.range(0, node.loops().size())
                                .mapToObj(shard -> node.node().hints(shard).toString())
                                .toList())
                .findFirst()
                .orElse(" and is not running");
    }
}
