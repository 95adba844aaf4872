package io.gramme.ring.plan;

import io.gramme.ring.Member;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The invariants of every plan, recomputed from the plan alone. */
final class PlanChecks {
    final PlacementTask task;
    private final Plan plan;
    private final Ring base;
    private final List<Member> active;

    PlanChecks(Plan plan) {
        this.plan = plan;
        this.base = plan.base();
        this.active = plan.members().active();
        this.task = new OwnerTableBuilder(base.shape(), plan.members(), base, Map.of()).task();
    }

    /** Each replica set has as many distinct active owners as possible, in as many zones as possible. */
    void assertValidReplicaSets() {
        int width = Math.min(base.shape().replicas(), active.size());
        Set<String> allZones = new HashSet<>();
        active.forEach(member -> allZones.add(member.zone()));
        int zones = Math.min(Math.min(base.shape().zones(), width), allZones.size());
        for (int p = 0; p < plan.owners().partitionCount(); p++) {
            ReplicaSet replicaSet = plan.owners().replicaSet(p);
            Set<Integer> owners = new HashSet<>();
            Set<String> ownerZones = new HashSet<>();
            for (int node : replicaSet.toArray()) {
                Member owner = plan.members().at(node);
                if (owner == null || !owner.isActive()) {
                    throw new AssertionError("partition " + p + " owned by " + owner);
                }
                owners.add(node);
                ownerZones.add(owner.zone());
            }
            require(
                    owners.size() == width && replicaSet.size() == width,
                    "partition " + p + " has owners " + replicaSet);
            require(ownerZones.size() >= zones, "partition " + p + " lies in " + ownerZones + ", wanted " + zones);
        }
    }

    /** Every load is its fair share rounded up or down. */
    void assertLoadsMatch(double[] shares) {
        int[] loads = loads();
        for (int node = 0; node < shares.length; node++) {
            require(
                    Math.abs(loads[node] - shares[node]) < 1,
                    active.get(node).name() + " has " + loads[node] + ", its share is " + shares[node] + " of "
                            + Arrays.toString(shares));
        }
    }

    int[] loads() {
        int[] byIndex = plan.owners().loads(plan.members().nextIndex());
        return active.stream().mapToInt(member -> byIndex[member.index()]).toArray();
    }

    /** Staying owners keep their slots. */
    void assertOwnersKeepTheirSlots() {
        for (int p = 0; p < plan.owners().partitionCount(); p++) {
            ReplicaSet before = base.current(p);
            ReplicaSet after = plan.owners().replicaSet(p);
            for (int slot = 0; slot < Math.min(before.size(), after.size()); slot++) {
                int node = before.owner(slot);
                require(
                        !after.contains(node) || after.owner(slot) == node,
                        "partition " + p + ": " + before + " became " + after);
            }
        }
    }

    /**
     * A lower bound on the copies of any plan: a node keeps at most the lesser of its current load and its upper bound,
     * and gains at least the difference between its lower bound and its current load.
     */
    int lowerBoundOnMoves(double[] shares) {
        int retained = 0;
        int gained = 0;
        int[] current = base.ownership().current().loads(plan.members().nextIndex());
        for (int node = 0; node < shares.length; node++) {
            int currentLoad = current[active.get(node).index()];
            retained += Math.min(currentLoad, (int) Math.ceil(shares[node] - 1e-6));
            gained += Math.max(0, (int) Math.floor(shares[node] + 1e-6) - currentLoad);
        }
        return Math.max(task.partitions() * task.replicas() - retained, gained);
    }

    /** The current replica sets as bit sets of active nodes. */
    int[] currentReplicaSets() {
        int[] replicaSets = new int[task.partitions()];
        for (int p = 0; p < replicaSets.length; p++) {
            for (int node = 0; node < task.nodeCount(); node++) {
                replicaSets[p] |= base.isOwner(p, active.get(node).index()) ? 1 << node : 0;
            }
        }
        return replicaSets;
    }

    static void require(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }
}
