package io.gramme.node.api.http.data;

import io.gramme.node.app.Node;
import io.gramme.node.replication.feed.FeedCursor;
import io.gramme.node.replication.feed.FeedSelection;
import io.gramme.ring.ClusterId;
import org.jspecify.annotations.Nullable;

/** Signs and verifies the cursors of a simulated node's feed, as its route does. */
public final class SimFeedCursors {
    private final FeedCursorTextCodec codec;

    public SimFeedCursors(Node node, ClusterId cluster, FeedSelection selection) {
        this.codec = new FeedCursorTextCodec(new CursorSigner(node.contextKeys(cluster)), cluster, selection);
    }

    public String encode(FeedCursor cursor) {
        return codec.encode(cursor);
    }

    /** Returns {@code null} if the route would refuse the cursor. */
    public @Nullable FeedCursor decode(String text) {
        return codec.decode(text);
    }
}
