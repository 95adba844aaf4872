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

    private final LongSupplier startupPosition;
    private final LongSupplier syncedPosition;
    private long firstReplyMillis = NO_REPLY;

    AnnouncedLogPosition(LongSupplier startupPosition, LongSupplier syncedPosition) {
        this.startupPosition = startupPosition;
        this.syncedPosition = syncedPosition;
    }

    /** Records a response from a peer. */
    void onReply(long nowMillis) {
        if (firstReplyMillis == NO_REPLY) {
            firstReplyMillis = nowMillis;
        }
    }

    long positionAt(long nowMillis) {
        boolean graceElapsed = firstReplyMillis != NO_REPLY && nowMillis - firstReplyMillis >= GRACE_MILLIS;
        return graceElapsed ? syncedPosition.getAsLong() : startupPosition.getAsLong();
    }
}
