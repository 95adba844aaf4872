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
record ObservedDot(Sibling sibling, @Nullable LogicalWrite write) {
    Dot dot() {
        return sibling.dot();
    }

    boolean isTombstone() {
        return sibling.content().tombstone();
    }

    /** Whether it is a tombstone or has a TTL. */
    boolean isPurgeable() {
        return isTombstone() || sibling.content().expiryMillis() != 0;
    }

    /** Whether it may have expired at the given wall-clock time. An emptied value is hidden from reads at any time. */
    boolean mayBeExpired(long wallMillis) {
        long expiryMillis = sibling.content().expiryMillis();
        boolean isRead = wallMillis != Long.MIN_VALUE;
        return (expiryMillis != 0 && expiryMillis <= wallMillis)
                || (isRead && sibling.content().emptied());
    }

    /** Whether the other version wins under LWW. */
    boolean isBefore(ObservedDot other) {
        int byTimestamp = Long.compare(sibling.hlc(), other.sibling.hlc());
        return byTimestamp < 0 || (byTimestamp == 0 && dot().compareTo(other.dot()) < 0);
    }
}
