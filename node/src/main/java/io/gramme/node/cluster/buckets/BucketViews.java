package io.gramme.node.cluster.buckets;

/** A shard's read access to bucket settings. Confined to the shard's event loop. */
public interface BucketViews {
    /** Returns a bucket's settings, or {@link BucketSettings#NONE} if it has none. */
    BucketSettings settings(byte[] bucket);
}
