package io.gramme.node.api.health;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.membership.PeerProblem;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.ring.Member;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Determines for each partition of one region whether a read and a write of any key succeed with this node's default
 * quorums. Every report of health derives from it. Pure.
 *
 * <p>A read needs R owners, because a fallback counts only for the keys of its hints. A write needs a coordinator and W
 * nodes with free space, of which fallbacks may supply all but PW if the quorum is sloppy.
 */
final class Availability {
    private static final Set<Condition> NOT_COORDINATING =
            Set.of(Condition.DRAINING, Condition.RESTORED, Condition.CLOCK_AHEAD);

    private final Ring ring;
    private final CoordinatorSettings quorums;
    private final BitSet readers = new BitSet();
    private final BitSet writers = new BitSet();
    private final BitSet coordinators = new BitSet();
    private final BitSet drained = new BitSet();
    /** The members that may stand in for an owner. */
    private final BitSet fallbacks = new BitSet();

    private final int fullSize;
    private final boolean allDrained;

    /** @param ring the ring as seen from the region to judge */
    Availability(ClusterView view, Ring ring, CoordinatorSettings quorums) {
        this(view, ring, quorums, Set.of());
    }

    /** @param failed the members to treat as down */
    Availability(ClusterView view, Ring ring, CoordinatorSettings quorums, Set<Integer> failed) {
        this.ring = ring;
        this.quorums = quorums;
        this.fullSize = ReplicaSetHealth.fullSize(ring, ring.region());
        OwnerLiveness liveness = new OwnerLiveness(view, ring);
        // A node that is cut off needs long to declare its peers dead, but knows at once that it lacks a majority.
        List<Member> up = ring.localMembers().stream()
                .filter(member -> liveness.isUp(member.index()))
                .filter(member -> !failed.contains(member.index()))
                .filter(member -> !view.unreachableMembers().contains(member.name()))
                .toList();
        up.forEach(member -> classify(member, view.peer(member.index())));
        this.allDrained = !up.isEmpty() && drained.cardinality() == up.size();
    }

    private void classify(Member member, ClusterView.PeerView peer) {
        int node = member.index();
        Set<Condition> conditions = peer.conditions();
        drained.set(node, conditions.contains(Condition.DRAINING));
        if (conditions.contains(Condition.SHARD_STUCK) || peer.problems().contains(PeerProblem.UNCONNECTED)) {
            return;
        }
        // A member does not gossip which of its partitions are untrusted, so it counts for none of them.
        readers.set(node, !conditions.contains(Condition.UNTRUSTED));
        writers.set(node, !conditions.contains(Condition.DISK_FULL));
        coordinators.set(node, writers.get(node) && Collections.disjoint(conditions, NOT_COORDINATING));
        fallbacks.set(node, writers.get(node) && member.isActive() && quorums.sloppy());
    }

    /** Whether all members that are up are drained, so that none accepts clients. */
    boolean isAllDrained() {
        return allDrained;
    }

    /** Whether default reads and writes of a partition succeed. */
    boolean isServed(int partition) {
        return !allDrained && isReadable(partition) && isWritable(partition);
    }

    /** Whether a moving partition's new owners can acknowledge writes without fallbacks. */
    boolean hasTargetQuorum(int partition) {
        ReplicaSet target = ring.target(partition);
        return count(target, writers)
                >= Math.min(
                        target.size(),
                        Quorums.defaultWrite(quorums, ring, partition).count());
    }

    /** Whether a partition has all its owners, and each of them serves reads and stores writes. */
    boolean hasAllCopies(int partition) {
        ReplicaSet owners = ring.current(partition);
        return owners.size() >= fullSize
                && count(owners, readers) == owners.size()
                && count(owners, writers) == owners.size();
    }

    /** Whether undraining an owner would give a partition the coordinator that it lacks. */
    boolean lacksUndrainedCoordinator(int partition) {
        ReplicaSet owners = ring.current(partition);
        return !hasCoordinator(owners) && count(owners, drained) > 0;
    }

    private boolean isReadable(int partition) {
        return count(ring.current(partition), readers)
                >= Quorums.defaultRead(quorums, ring, partition).count();
    }

    private boolean isWritable(int partition) {
        ReplicaSet owners = ring.current(partition);
        ConsistencyLevel level = Quorums.defaultWrite(quorums, ring, partition);
        int writingOwners = count(owners, writers);
        int otherFallbacks = fallbacks.cardinality() - count(owners, fallbacks);
        return hasCoordinator(owners)
                && writingOwners >= level.ownersNeeded()
                && writingOwners + otherFallbacks >= level.count();
    }

    private boolean hasCoordinator(ReplicaSet owners) {
        return count(owners, coordinators) > 0 || fallbacks.intersects(coordinators);
    }

    private static int count(ReplicaSet owners, BitSet nodes) {
        int count = 0;
        for (int slot = 0; slot < owners.size(); slot++) {
            count += nodes.get(owners.owner(slot)) ? 1 : 0;
        }
        return count;
    }
}
