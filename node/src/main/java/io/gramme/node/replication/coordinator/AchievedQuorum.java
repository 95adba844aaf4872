package io.gramme.node.replication.coordinator;

import io.gramme.ring.Epoch;
import org.jspecify.annotations.Nullable;

/**
 * The replica counts that a successful request achieved.
 *
 * @param replies distinct replicas that responded before the result was returned
 * @param contacted replicas that were contacted
 * @param owners how many of the replies are from owners
 * @param durable distinct nodes that acknowledged an fsync; 0 for a read
 * @param hinted acknowledgements from fallbacks that store a hint; 0 for a read
 * @param epoch the ring version that supplied the replica sets
 * @param regions the regions that reached their quorums, or {@code null} if the cluster has only one. The other counts
 *     are those of the coordinator's region
 */
public record AchievedQuorum(
        int replies,
        int contacted,
        int owners,
        int durable,
        int hinted,
        Epoch epoch,
        @Nullable AchievedRegions regions) {
    /** Creates the counts of a cluster with one region. */
    public AchievedQuorum(int replies, int contacted, int owners, int durable, int hinted, Epoch epoch) {
        this(replies, contacted, owners, durable, hinted, epoch, null);
    }

    public AchievedQuorum withRegions(AchievedRegions reached) {
        return new AchievedQuorum(replies, contacted, owners, durable, hinted, epoch, reached);
    }
}
