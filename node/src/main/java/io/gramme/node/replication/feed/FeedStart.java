package io.gramme.node.replication.feed;

/** The point from which a feed delivers changes. */
public sealed interface FeedStart permits FeedStart.Initial, FeedCursor {
    /** The start of a consumer without a cursor. */
    enum Initial implements FeedStart {
        /** Only later changes. */
        NOW,
        /** Later changes and an initial copy of all selected keys. */
        COPY
    }
}
