package io.gramme.node.replication.feed;

import java.util.List;

/**
 * Changes, and the cursor from which a consumer that has applied them continues.
 *
 * @param endsInitialCopy whether the initial copy ends with this page
 * @param copied an estimate of the finished fraction of the initial copy, which is 1 only after its end
 * @param behindMillis every change that a majority of its owners had stored this long ago has been delivered
 * @param maxMemberLagMillis the lag of the slowest member's log, or {@link #UNKNOWN}. Unlike {@code behindMillis}, it
 *     also covers a change that some owner had stored before a feed without an initial copy began
 * @param caughtUp whether the feed is complete for the time at which the feed was opened, and the initial copy is
 *     complete
 * @param unresponsive the names of the members that do not respond
 */
public record FeedPage(
        List<Change> changes,
        boolean endsInitialCopy,
        double copied,
        FeedCursor cursor,
        long behindMillis,
        long maxMemberLagMillis,
        boolean caughtUp,
        List<String> unresponsive) {
    public static final long UNKNOWN = -1;
}
