package io.gramme.node.cluster.membership;

import java.util.function.LongSupplier;

/**
 * The log position that this node announces to its peers, which use it to detect a restored disk. It stays at the
 * position found at startup until some time after the first peer response. The first segment after a start begins
 * beyond the old end, so announcing it immediately could hide that the disk is an older copy. Confined to the control
 * loop.
 */
final class AnnouncedLogPosition {
    /** Time for a peer that remembers a later position to report it. */
    static final long GRACE_MILLIS = 30_000;

    private static final long NO_REPLY = -1;

    private final LongSupplier opened;
    private final LongSupplier synced;
    private long repliedMillis = NO_REPLY;

    AnnouncedLogPosition(LongSupplier opened, LongSupplier synced) {
        this.opened = opened;
        this.synced = synced;
    }

    /** Records a response from a peer. */
    void onReply(long nowMillis) {
        if (repliedMillis == NO_REPLY) {
            repliedMillis = nowMillis;
        }
    }

    long at(long nowMillis) {
        boolean graceElapsed = repliedMillis != NO_REPLY && nowMillis - repliedMillis >= GRACE_MILLIS;
        return graceElapsed ? synced.getAsLong() : opened.getAsLong();
    }
}
