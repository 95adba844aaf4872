package io.gramme.ring;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Orders the fallbacks of a partition (Dynamo 2007 §4.6): the active non-owners in weighted rendezvous order, starting
 * with the zones that have no owner. Each partition has its own order, so a dead node's load spreads over all other
 * nodes by weight. Adding or removing a node does not change the relative order of the others.
 *
 * <p>Nodes of the target replica set come last, because they receive every write anyway. Leaving and lost members,
 * members of other regions and nodes that have not joined the ring are never fallbacks.
 */
final class Fallbacks {
    private record Candidate(int node, int tier, double distance) {}

    private Fallbacks() {}

    /** The node indices in order of preference. Computes a logarithm per member, so cache the result. */
    static int[] of(Ring ring, int partition) {
        ReplicaSet current = ring.current(partition);
        Set<String> ownerZones = new HashSet<>();
        for (int slot = 0; slot < current.size(); slot++) {
            Member owner = ring.member(current.owner(slot));
            if (owner != null) {
                ownerZones.add(owner.zone());
            }
        }
        List<Candidate> candidates = new ArrayList<>();
        for (Member member : ring.members().activeIn(ring.region().id())) {
            if (current.contains(member.index())) {
                continue;
            }
            int tier = ownerZones.contains(member.zone()) ? 1 : 0;
            if (ring.target(partition).contains(member.index())) {
                tier = 2;
            }
            candidates.add(new Candidate(member.index(), tier, distance(partition, member)));
        }
        candidates.sort(Comparator.comparingInt(Candidate::tier)
                .thenComparingDouble(Candidate::distance)
                .thenComparingInt(Candidate::node));
        return candidates.stream().mapToInt(Candidate::node).toArray();
    }

    /**
     * The weighted rendezvous score. With u uniform in (0, 1), -ln(u) / weight is exponentially distributed, so each
     * node has the lowest score with a probability proportional to its weight. StrictMath ensures that every JVM
     * computes the same order.
     */
    private static double distance(int partition, Member member) {
        long mixed = NumberHash.of(member.id().high(), member.id().low(), partition);
        double uniform = ((mixed >>> 11) + 0.5) * 0x1.0p-53;
        return -StrictMath.log(uniform) / member.weight();
    }
}
