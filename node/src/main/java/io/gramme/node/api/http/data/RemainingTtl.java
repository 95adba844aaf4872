package io.gramme.node.api.http.data;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Sibling;
import java.util.List;

/**
 * Computes {@code Gramme-Ttl}: the TTL with which a read-modify-write keeps the key's expiry time. The node computes it
 * because a client with a wrong clock would make the value expire early.
 */
final class RemainingTtl {
    /** A default TTL starts on the coordinator, up to a request's duration after the write was received. */
    private static final long DEFAULT_TTL_TOLERANCE_MILLIS = 2_000;

    private RemainingTtl() {}

    /**
     * Returns the time until the last sibling expires, or 0 if a write needs no TTL: a sibling never expires, or it has
     * the bucket's default TTL, which restarts with every write.
     */
    static long millis(List<Sibling> siblings, BucketSettings bucket, Clock clock) {
        Content last = null;
        for (Sibling sibling : siblings) {
            Content content = sibling.content();
            if (content.expiryMillis() == 0) {
                return 0;
            }
            if (last == null || content.expiryMillis() > last.expiryMillis()) {
                last = content;
            }
        }
        return last == null || hasDefaultTtl(last, bucket) ? 0 : Math.max(1, last.expiryMillis() - clock.wallMillis());
    }

    private static boolean hasDefaultTtl(Content content, BucketSettings bucket) {
        Long ttl = bucket.ttlMillis();
        long lifetime = content.expiryMillis() - content.lastModifiedMillis();
        return ttl != null && ttl > 0 && Math.abs(lifetime - ttl) <= DEFAULT_TTL_TOLERANCE_MILLIS;
    }
}
