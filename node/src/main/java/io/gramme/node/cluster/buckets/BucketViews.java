package io.gramme.node.cluster.buckets;

import io.gramme.node.base.admission.BucketShare;
import java.util.List;

/** A shard's read access to bucket settings. Confined to the shard's event loop. */
public interface BucketViews {
    /** Returns a bucket's settings, or {@link BucketSettings#NONE} if it has none. */
    BucketSettings settings(byte[] bucket);

    default BucketPolicy policy(byte[] bucket) {
        return settings(bucket).policy();
    }

    /** Returns the bucket's claim on the node's pools. */
    default BucketShare share(byte[] bucket) {
        return BucketShare.of(bucket, policy(bucket).share());
    }

    /** The names of the dropped buckets. The list only grows. */
    default List<byte[]> dropped() {
        return List.of();
    }
}
