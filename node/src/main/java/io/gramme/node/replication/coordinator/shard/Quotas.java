package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.cluster.buckets.BucketViews;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.storage.BucketSize;
import io.gramme.node.store.storage.StoredUsage;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Terms;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.Function;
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
    private final Function<byte[], Collection<IndexSpec>> indexes;

    private @Nullable Ring countedRing;
    private int assignedPartitions;

    /** @param indexes returns a bucket's secondary indexes */
    public Quotas(
            BucketViews buckets,
            ClusterViews views,
            StoredUsage usage,
            Function<byte[], Collection<IndexSpec>> indexes) {
        this.buckets = buckets;
        this.views = views;
        this.usage = usage;
        this.indexes = indexes;
    }

    /**
     * Whether the quota refuses a change other than a delete. A full bucket accepts one only if it replaces values that are
     * at least as large as those that it leaves, and whose index entries are at least as many and as large.
     */
    public boolean refuses(byte[] bucket, Supplier<List<Content>> replaced, Supplier<List<Content>> left) {
        if (!hasUsed(bucket, 1)) {
            return false;
        }
        List<Content> before = replaced.get();
        List<Content> after = left.get();
        return sizeOf(before) == 0
                || sizeOf(after) > sizeOf(before)
                || (countsIndexes() && hasMoreTerms(termLengths(bucket, after), termLengths(bucket, before)));
    }

    /** Like {@link #refuses} for increments in a document, which may lengthen its numbers but add no field. */
    public boolean refusesIncrements(byte[] bucket, Supplier<List<Content>> before, Supplier<List<Content>> after) {
        if (!hasUsed(bucket, 1)) {
            return false;
        }
        List<Content> existing = before.get();
        return sizeOf(existing) == 0 || lengthWithoutNumbers(after.get()) > lengthWithoutNumbers(existing);
    }

    /** Whether a full bucket's tombstones fill the allowance a second time, so that refusals must not add more. */
    public boolean isFullOfTombstones(byte[] bucket) {
        return hasUsed(bucket, 1)
                && usage.of(bucket).tombstoneBytes() >= buckets.policy(bucket).quotaBytes() * heldFraction();
    }

    /** Whether a bucket has used half of its allowance, so that its expired keys must not wait for the usual purge. */
    public boolean isHalfFull(byte[] bucket) {
        return hasUsed(bucket, 0.5);
    }

    /**
     * Whether the builds of a bucket's indexes must wait. They may exceed the allowance, so that a nearly full bucket
     * can get an index, but only up to twice its size.
     */
    public boolean isOverdrawn(byte[] bucket) {
        return countsIndexes() && hasUsed(bucket, 2);
    }

    /** Whether the feature level is high enough for index entries to count, and for bookkeeping to be free. */
    public boolean countsIndexes() {
        Ring ring = views.current().ring();
        return ring != null && ring.level().allows(FeatureLevel.INDEXES_IN_QUOTAS);
    }

    /** Whether index entries do not count yet, and would fill the bucket. */
    public boolean isFullAfterUpgrade(byte[] bucket) {
        double allowanceBytes = countsIndexes() ? 0 : buckets.policy(bucket).quotaBytes() * heldFraction();
        return allowanceBytes > 0 && bytesWithIndexes(usage.of(bucket)) >= allowanceBytes;
    }

    @SuppressWarnings("ReferenceEquality") // rings are shared snapshots
    private boolean hasUsed(byte[] bucket, double ratio) {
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
        return chargedBytes(size) >= ratio * lowerBound && usedRatio(size, quotaBytes * heldFraction()) >= ratio;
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
    public double usedRatio(BucketSize size, double allowanceBytes) {
        return allowanceBytes == 0 ? 0 : chargedBytes(size) / allowanceBytes;
    }

    /** Tombstones do not count, because the bucket's clients cannot remove them. */
    private double chargedBytes(BucketSize size) {
        return (double) (countsIndexes() ? bytesWithIndexes(size) : size.bytes());
    }

    /**
     * Bookkeeping is free, so that the same values count the same after a restore. Half of the records' bytes count in
     * any case, so that a bucket stores at most twice its allowance.
     */
    private static long bytesWithIndexes(BucketSize size) {
        return size.bytes() - Math.min(size.bookkeepingBytes(), size.bytes() / 2) + size.indexBytes();
    }

    private IntSummaryStatistics termLengths(byte[] bucket, List<Content> versions) {
        return indexes.apply(bucket).stream()
                .flatMap(index -> versions.stream().flatMap(content -> Terms.ofValue(index, content.value()).stream()))
                .mapToInt(term -> term.length)
                .summaryStatistics();
    }

    private static boolean hasMoreTerms(IntSummaryStatistics after, IntSummaryStatistics before) {
        return after.getCount() > before.getCount() || after.getSum() > before.getSum();
    }

    private static long lengthWithoutNumbers(List<Content> documents) {
        return documents.stream()
                .flatMapToInt(json -> new String(json.value().toByteArray(), StandardCharsets.ISO_8859_1).chars())
                .filter(each -> each != '-' && !Character.isDigit(each))
                .count();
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
