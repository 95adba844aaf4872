package io.gramme.node.cluster.register;

import java.util.Comparator;

/**
 * The unique number of one Paxos attempt. Rounds increase within a proposal, and each proposal draws its own nonce, so
 * a restarted proposer cannot count promises made before its restart. This departs from the paper's (round, proposer),
 * which would need a counter on disk.
 *
 * @param round 1 to {@link #MAX_ROUND}; 0 only in {@link #NONE}
 * @param node the proposer's node number; only breaks ties between equal rounds
 * @param nonce the proposal's random number
 */
public record Ballot(long round, int node, long nonce) implements Comparable<Ballot> {
    /** The highest valid round. No proposer comes near it, so a higher one indicates a corrupt message. */
    public static final long MAX_ROUND = 1L << 48;

    /** Lower than every real ballot. */
    public static final Ballot NONE = new Ballot(0, 0, 0);

    private static final Comparator<Ballot> ORDER = Comparator.comparingLong(Ballot::round)
            .thenComparingInt(Ballot::node)
            .thenComparingLong(Ballot::nonce);

    /** @throws IllegalArgumentException if the round is out of range */
    public Ballot {
        if (round < 0 || round > MAX_ROUND) {
            throw new IllegalArgumentException("round " + round + " outside 0.." + MAX_ROUND);
        }
    }

    boolean isAbove(Ballot other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(Ballot other) {
        return ORDER.compare(this, other);
    }
}
