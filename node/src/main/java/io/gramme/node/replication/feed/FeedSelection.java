package io.gramme.node.replication.feed;

import io.gramme.ring.Partitions;

/**
 * The keys that a feed follows.
 *
 * @param bucket empty for the feed of the whole cluster, which also reports locks and fences
 * @param prefix the prefix of the keys; may be empty
 * @param part which share of the partitions, from 1 to {@code parts}
 * @param strong whether to include strong keys, in addition to plain keys and items
 */
@SuppressWarnings("ArrayRecordComponent") // selections are never compared
public record FeedSelection(byte[] bucket, byte[] prefix, int part, int parts, boolean strong) {
    public FeedSelection {
        if (part < 1 || part > parts) {
            throw new IllegalArgumentException("part " + part + " of " + parts);
        }
    }

    /** Selects a bucket's plain keys and items. */
    public FeedSelection(byte[] bucket, byte[] prefix, int part, int parts) {
        this(bucket, prefix, part, parts, false);
    }

    /** Selects the keys of all buckets and kinds. */
    public static FeedSelection ofCluster(int part, int parts) {
        return new FeedSelection(new byte[0], new byte[0], part, parts, true);
    }

    public boolean isCluster() {
        return bucket.length == 0;
    }

    int firstPartition(Partitions partitions) {
        return (int) ((long) partitions.count() * (part - 1) / parts);
    }

    /** The partition after the last selected one. */
    int endPartition(Partitions partitions) {
        return (int) ((long) partitions.count() * part / parts);
    }
}
