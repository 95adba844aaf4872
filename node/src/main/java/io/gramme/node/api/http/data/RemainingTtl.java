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
        Content lastToExpire = null;
        for (Sibling sibling : siblings) {
            Content content = sibling.content();
            if (content.expiryMillis() == 0) {
                return 0;
            }
            if (lastToExpire == null || content.expiryMillis() > lastToExpire.expiryMillis()) {
                lastToExpire = content;
            }
        }
        return lastToExpire == null || hasDefaultTtl(lastToExpire, bucket)
                ? 0
                : Math.max(1, lastToExpire.expiryMillis() - clock.wallMillis());
    }

    private static boolean hasDefaultTtl(Content content, BucketSettings bucket) {
        Long ttlMillis = bucket.ttlMillis();
        long lifetimeMillis = content.expiryMillis() - content.lastModifiedMillis();
        return ttlMillis != null
                && ttlMillis > 0
                && Math.abs(lifetimeMillis - ttlMillis) <= DEFAULT_TTL_TOLERANCE_MILLIS;
    }
}
