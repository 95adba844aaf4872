package io.gramme.chaos.feed;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.api.http.data.ChangeFormat;
import io.gramme.node.replication.feed.FeedCursor;
import io.gramme.node.replication.feed.FeedCursorCodec;
import io.gramme.node.replication.feed.FeedPage;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;

/** The pages of the cluster's feed as the JSON lines that a node sends. Only the cursors differ: they are unsigned. */
public final class ClusterLines {
    private ClusterLines() {}

    /** Call it as soon as the node delivers the page, because {@code at} is the node's present time. */
    public static List<String> of(RunningNode node, int shard, FeedPage page) {
        ChangeFormat format = ChangeFormat.ofCluster(
                Objects.requireNonNull(node.node().views(shard).current().ring())
                        .shape()
                        .cluster(),
                node::wallMillis,
                cursor -> Base64.getEncoder().encodeToString(FeedCursorCodec.encode(cursor)),
                null);
        return new String(format.formatPage(page, 0).takeAll(), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }

    /** Decodes the member {@code cursor} of such a line. */
    public static FeedCursor decodeCursor(String text) {
        return Objects.requireNonNull(FeedCursorCodec.decode(Base64.getDecoder().decode(text)), "a malformed cursor");
    }
}
