package io.gramme.chaos.oracle;

import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.Sibling;
import org.jspecify.annotations.Nullable;

/**
 * A dot that was observed in some node's record.
 *
 * @param sibling the version as it was first observed, or its emptied form once that was observed
 * @param write the write that created it, or {@code null} if unknown
 */
record SeenDot(Sibling sibling, @Nullable LogicalWrite write) {
    Dot dot() {
        return sibling.dot();
    }

    boolean isTombstone() {
        return sibling.content().tombstone();
    }

    /** Whether it is a tombstone or has a TTL. */
    boolean isMortal() {
        return isTombstone() || sibling.content().expiryMillis() != 0;
    }

    /** Whether it may have expired at the given wall-clock time. An emptied value is hidden from reads at any time. */
    boolean mayBeExpired(long wallMillis) {
        long expiry = sibling.content().expiryMillis();
        boolean read = wallMillis != Long.MIN_VALUE;
        return (expiry != 0 && expiry <= wallMillis)
                || (read && sibling.content().emptied());
    }

    /** Whether the other version wins under LWW. */
    boolean isBefore(SeenDot other) {
        int byStamp = Long.compare(sibling.hlc(), other.sibling.hlc());
        return byStamp < 0 || (byStamp == 0 && dot().compareTo(other.dot()) < 0);
    }
}
