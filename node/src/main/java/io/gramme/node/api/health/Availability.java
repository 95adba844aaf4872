package io.gramme.node.api.health;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.ring.Member;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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
    private static final Set<Condition> NOT_VOTING = Set.of(Condition.RESTORED, Condition.STRONG_REJOINING);

    private final Ring ring;
    private final CoordinatorSettings quorums;
    private final BitSet readers = new BitSet();
    private final BitSet writers = new BitSet();
    private final BitSet coordinators = new BitSet();
    private final BitSet voters = new BitSet();
    private final BitSet writingVoters = new BitSet();
    private final BitSet drained = new BitSet();
    /** The members that may stand in for an owner. */
    private final BitSet fallbacks = new BitSet();

    private final int size;
    private final int fullSize;
    private final boolean allDrained;

    /**
     * Judges the requests to the node that has this view.
     *
     * @param ring the ring as seen from the region to judge
     */
    Availability(ClusterView view, Ring ring, CoordinatorSettings quorums) {
        this(ring, quorums, MemberLinks.of(view, ring).reachableFrom(view.selfIndex(), Set.of()));
    }

    /** @param reachable the members that serve, with their conditions */
    Availability(Ring ring, CoordinatorSettings quorums, Map<Integer, Set<Condition>> reachable) {
        this.ring = ring;
        this.quorums = quorums;
        this.fullSize = ReplicaSetHealth.fullSize(ring, ring.region());
        List<Member> up = ring.localMembers().stream()
                .filter(member -> reachable.containsKey(member.index()))
                .toList();
        up.forEach(member -> classify(member, reachable.getOrDefault(member.index(), Set.of())));
        this.size = up.size();
        this.allDrained = !up.isEmpty() && drained.cardinality() == up.size();
    }

    private void classify(Member member, Set<Condition> conditions) {
        int node = member.index();
        drained.set(node, conditions.contains(Condition.DRAINING));
        // A member does not gossip which of its partitions are untrusted, so it counts for none of them.
        readers.set(node, !conditions.contains(Condition.UNTRUSTED));
        writers.set(node, !conditions.contains(Condition.DISK_FULL));
        coordinators.set(node, writers.get(node) && Collections.disjoint(conditions, NOT_COORDINATING));
        fallbacks.set(node, writers.get(node) && member.isActive() && quorums.sloppy());
        voters.set(node, Collections.disjoint(conditions, NOT_VOTING));
        writingVoters.set(node, voters.get(node) && writers.get(node));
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

    /**
     * Whether a moving partition needs fallbacks for both its old and its new owners. A fallback stands in for the owner
     * that fails first, so the loss of any member, even a full one, may leave one of the two sets without a quorum.
     */
    boolean sharesFallbacks(int partition) {
        return isWritable(partition)
                && !hasTargetQuorum(partition)
                && count(ring.current(partition), writers)
                        < Quorums.defaultWrite(quorums, ring, partition).count();
    }

    /** The number of members that serve. */
    int size() {
        return size;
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

    /** Whether the strong keys of a partition are in this region, and have majorities of its owners and its targets. */
    boolean hasStrongMajority(int partition, boolean forChanges) {
        BitSet nodes = forChanges ? writingVoters : voters;
        return ring.hasStrongKeys()
                && ring.regions().home().id() == ring.region().id()
                && isMajority(ring.current(partition), nodes)
                && isMajority(ring.target(partition), nodes);
    }

    private static boolean isMajority(ReplicaSet owners, BitSet nodes) {
        return owners.isEmpty() || count(owners, nodes) > owners.size() / 2;
    }

    boolean isReadable(int partition) {
        return count(ring.current(partition), readers)
                >= Quorums.defaultRead(quorums, ring, partition).count();
    }

    boolean isWritable(int partition) {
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
