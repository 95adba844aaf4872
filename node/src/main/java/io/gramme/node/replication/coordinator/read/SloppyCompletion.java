package io.gramme.node.replication.coordinator.read;

import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.SlotTally;
import io.gramme.node.replication.coordinator.read.QueriedReplica.State;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.KeyRecord;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets fallbacks without a hint complete a read's quorum once the other owners have failed, so that reads are as
 * available as writes (Dynamo 2007 §4.6). Such a fallback proves nothing about the key, so the result must never be
 * reported as the key's absence.
 *
 * @param hasValue whether a merged record is an acceptable result, which also needs an owner's record; {@code null} if
 *     any result is, because the read only precedes a write
 * @param isResponsive whether a node's response is still worth waiting for after the owners count as slow
 * @param outdatedNode the index of an owner whose record does not suffice, or -1
 */
public record SloppyCompletion(@Nullable Predicate<KeyRecord> hasValue, IntPredicate isResponsive, int outdatedNode) {
    /**
     * The rule for a result that a client receives. A coordinator that has just returned has missed writes, and is about
     * to reach the other owners, so its own record does not suffice.
     */
    public static SloppyCompletion forValues(Shard shard, BucketSettings bucket) {
        boolean isReturning = shard.outages.isReturning(shard.ports.clock().wallMillis());
        int outdatedNode = isReturning ? shard.ports.views().current().selfIndex() : -1;
        return new SloppyCompletion(hasValueIn(shard, bucket), shard::isResponsive, outdatedNode);
    }

    /** The rule for a read that must find the expiry time of a document. */
    public static SloppyCompletion forExpiry(Shard shard, BucketSettings bucket) {
        return new SloppyCompletion(hasValueIn(shard, bucket), shard::isResponsive, -1);
    }

    /** The rule for any other read that precedes a write. */
    public static SloppyCompletion forWrite(Shard shard) {
        return new SloppyCompletion(null, shard::isResponsive, -1);
    }

    private static Predicate<KeyRecord> hasValueIn(Shard shard, BucketSettings bucket) {
        return record -> !shard.liveView(record, bucket).isNotFound();
    }

    /** Whether the read may go on waiting for a completion. */
    boolean isPossible(List<QueriedReplica> replicas) {
        return replicas.stream().anyMatch(SloppyCompletion::isFallbackWithoutHint);
    }

    /** Whether no better response is expected, and the result so far is acceptable. */
    boolean accepts(List<QueriedReplica> replicas, @Nullable KeyRecord merged, boolean ownersSlow) {
        boolean hasOwnersRecord = false;
        for (QueriedReplica replica : replicas) {
            boolean isGivenUp = ownersSlow && replica.state == State.PENDING && !isResponsive.test(replica.node());
            if (replica.mayCount() && !isGivenUp) {
                return false;
            }
            hasOwnersRecord |= replica.isOwner && replica.record != null && replica.node() != outdatedNode;
        }
        return hasValue == null || (hasOwnersRecord && merged != null && hasValue.test(merged));
    }

    /** Counts the fallbacks without a hint, and returns {@code true}, if that reaches the level. */
    boolean complete(List<QueriedReplica> replicas, ConsistencyLevel level, PreferenceList preferences) {
        SlotTally tally = new SlotTally(preferences.current(), replicas.size());
        List<QueriedReplica> responders = replicas.stream()
                .filter(replica -> replica.counted || isFallbackWithoutHint(replica))
                .toList();
        responders.forEach(replica -> replica.countIn(tally));
        boolean isReached = tally.count() >= level.count() && tally.ownerCount() >= level.ownersNeeded();
        if (isReached) {
            responders.forEach(replica -> replica.counted = true);
        }
        return isReached;
    }

    private static boolean isFallbackWithoutHint(QueriedReplica replica) {
        return !replica.isOwner && replica.state == State.ABSENT;
    }
}
