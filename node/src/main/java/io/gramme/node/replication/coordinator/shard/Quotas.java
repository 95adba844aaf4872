package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.cluster.buckets.BucketViews;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.storage.BucketSize;
import io.gramme.node.store.storage.StoredUsage;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a bucket is full on this node (decision 81). The node's <em>allowance</em> is the part of the quota
 * that corresponds to the partitions that it owns, receives or has yet to retire. Confined to one event loop.
 */
public final class Quotas {
    /** The approximate size of a version without its content. */
    private static final long VERSION_BYTES = 32;

    private final BucketViews buckets;
    private final ClusterViews views;
    private final StoredUsage usage;

    private @Nullable Ring countedRing;
    private int assignedPartitions;

    public Quotas(BucketViews buckets, ClusterViews views, StoredUsage usage) {
        this.buckets = buckets;
        this.views = views;
        this.usage = usage;
    }

    /**
     * Whether the quota refuses a change other than a delete. A full bucket accepts one only if it replaces values that are
     * at least as large as those that it leaves.
     */
    public boolean refuses(byte[] bucket, Supplier<List<Content>> replaced, Supplier<List<Content>> left) {
        if (!isFull(bucket)) {
            return false;
        }
        long replacedBytes = sizeOf(replaced.get());
        return replacedBytes == 0 || sizeOf(left.get()) > replacedBytes;
    }

    /**
     * Whether a full bucket's tombstones alone fill the allowance. With more of them, deleting every key would make no
     * room.
     */
    public boolean isFullOfTombstones(byte[] bucket) {
        return isFull(bucket)
                && usage.of(bucket).tombstoneBytes() >= buckets.policy(bucket).quotaBytes() * heldFraction();
    }

    @SuppressWarnings("ReferenceEquality") // rings are shared snapshots
    private boolean isFull(byte[] bucket) {
        long quotaBytes = buckets.policy(bucket).quotaBytes();
        Ring ring = quotaBytes == 0 ? null : views.current().ring();
        if (ring == null) {
            return false;
        } else if (ring != countedRing) {
            countedRing = ring;
            assignedPartitions = countPartitions(ring, false);
        }
        BucketSize size = usage.of(bucket);
        // Counting the partitions that are yet to retire matters only near the limit.
        double lowerBound = (double) quotaBytes
                * assignedPartitions
                / ring.shape().partitions().count();
        return chargedBytes(size) >= lowerBound && usedRatio(size, quotaBytes * heldFraction()) >= 1;
    }

    /** The part of every quota that is this node's allowance. */
    public double heldFraction() {
        Ring ring = views.current().ring();
        return ring == null
                ? 0
                : (double) countPartitions(ring, true)
                        / ring.shape().partitions().count();
    }

    private int countPartitions(Ring ring, boolean withRetiring) {
        int self = views.current().selfIndex();
        int count = 0;
        for (int partition = 0; partition < ring.shape().partitions().count(); partition++) {
            count += ring.isOwnerOrTarget(partition, self) || (withRetiring && usage.isOccupied(partition)) ? 1 : 0;
        }
        return count;
    }

    /** The used part of an allowance, which is full at 1. A node without partitions knows nothing, and returns 0. */
    public static double usedRatio(BucketSize size, double allowanceBytes) {
        return allowanceBytes == 0 ? 0 : chargedBytes(size) / allowanceBytes;
    }

    /** Deletes must make room at once, but their tombstones may not grow without bound. */
    private static double chargedBytes(BucketSize size) {
        return Math.max((double) size.bytes(), (double) (size.bytes() + size.tombstoneBytes()) / 2);
    }

    private static long sizeOf(List<Content> versions) {
        long bytes = 0;
        for (Content content : versions) {
            if (!content.tombstone()) {
                bytes += VERSION_BYTES
                        + content.value().length()
                        + content.contentType().length();
                bytes += content.metadata().entrySet().stream()
                        .mapToLong(entry -> (long) entry.getKey().length()
                                + entry.getValue().length())
                        .sum();
            }
        }
        return bytes;
    }
}
