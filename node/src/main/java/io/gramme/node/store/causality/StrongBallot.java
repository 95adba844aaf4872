package io.gramme.node.store.causality;

import io.gramme.common.bytes.ByteSink;

/**
 * A proposer's claim to write the strong keys of one partition. Ballots are totally ordered.
 *
 * @param replicaSetsId identifies the replica sets for which alone the ballot is valid; later ones have a higher number
 * @param round orders the ballots of those replica sets
 * @param node the proposer's node index
 * @param nonce random, so that a proposer that has lost its promises cannot repeat a ballot
 */
public record StrongBallot(long replicaSetsId, long round, int node, long nonce) implements Comparable<StrongBallot> {
    /** Lower than every real ballot. */
    public static final StrongBallot NONE = new StrongBallot(0, 0, 0, 0);

    private static final long MAX_ROUND = 1L << 48;
    private static final int NUMBER_BITS = 48;
    private static final long NUMBER_MASK = (1L << NUMBER_BITS) - 1;

    /** Identifies replica sets by the ring's term and the number of the ring version that last changed them. */
    public static long packReplicaSetsId(int term, long changedAt) {
        return (long) term << NUMBER_BITS | (changedAt & NUMBER_MASK);
    }

    /** Returns a ballot above this one, for the same or later replica sets. */
    public StrongBallot next(long newReplicaSetsId, int proposer, long newNonce) {
        return new StrongBallot(
                newReplicaSetsId, newReplicaSetsId == replicaSetsId ? round + 1 : 1, proposer, newNonce);
    }

    public boolean isAbove(StrongBallot other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(StrongBallot other) {
        if (replicaSetsId != other.replicaSetsId) {
            return Long.compare(replicaSetsId, other.replicaSetsId);
        } else if (round != other.round) {
            return Long.compare(round, other.round);
        }
        return node != other.node ? Integer.compare(node, other.node) : Long.compare(nonce, other.nonce);
    }

    /** Writes the form that records, the purge ledger, promises and messages share. It must not change. */
    public void write(ByteSink sink) {
        sink.varint(replicaSetsId >>> NUMBER_BITS).varint(replicaSetsId & NUMBER_MASK);
        sink.varint(round).varint(node).fixed64(nonce);
    }

    public static StrongBallot read(ByteSource source) throws MalformedRecordException {
        long replicaSetsId = packReplicaSetsId(source.boundedInt(Short.MAX_VALUE), source.varint(NUMBER_MASK));
        return new StrongBallot(
                replicaSetsId,
                source.varint(MAX_ROUND),
                source.boundedInt(Actor.NODE_INDEX_LIMIT - 1),
                source.fixed64());
    }

    /** Formats the ballot as {@code term.number/round/node}. */
    @Override
    public String toString() {
        return (replicaSetsId >>> NUMBER_BITS) + "." + (replicaSetsId & NUMBER_MASK) + "/" + round + "/" + node;
    }
}
