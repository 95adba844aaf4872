package io.gramme.node.replication.feed;

import io.gramme.node.cluster.transport.FeedMessage.FeedPosition;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.ring.Epoch;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Everything that any node needs to continue a feed.
 *
 * @param epoch the ring version whose members {@code positions} lists
 * @param region the id of the region whose logs the feed reads
 * @param completeUntilMillis the wall-clock time up to which all changes have been delivered
 * @param purgeHorizonMillis the newest purge horizon that is known to be harmless; see {@link FeedProgress}
 * @param positions the position in each member's log, by node index; a missing member is read from its beginning
 * @param copyPosition the position of the initial copy, or {@code null} if there is nothing left to copy
 * @param strongSince the ring's {@code strongSince} if the feed has strong keys; otherwise 0
 */
public record FeedCursor(
        Epoch epoch,
        int region,
        long completeUntilMillis,
        long purgeHorizonMillis,
        SortedMap<Integer, FeedPosition> positions,
        @Nullable ListPosition copyPosition,
        long strongSince)
        implements FeedStart {

    public boolean isCopying() {
        return copyPosition != null;
    }
}
