package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.feed.Change;
import io.gramme.node.replication.feed.Feed;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.replication.feed.FeedRequest;
import io.gramme.node.replication.feed.FeedSelection;
import io.gramme.node.replication.feed.FeedSink;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Follows a bucket's change feed throughout a {@link RecoveryPhase}. It resumes on another node when its own is lost,
 * and starts a new copy when its cursor is refused or its region is gone.
 */
final class RecoveryFeed implements FeedSink {
    private static final int HEARTBEAT_MILLIS = 5_000;

    private final FeedSelection selection;
    private final Set<Key> liveKeys = new HashSet<>();
    private FeedStart start = FeedStart.Initial.COPY;
    private String region = "";
    private @Nullable RunningNode server;
    private Runnable closeFeed = () -> {};
    private Object lastResponse = "none";

    RecoveryFeed(String bucket) {
        this.selection = new FeedSelection(bucket.getBytes(StandardCharsets.UTF_8), new byte[0], 1, 1);
    }

    /** Connects to one of the running members, unless it is connected to one or the cluster has no feeds yet. */
    void connect(Ring ring, List<RunningNode> members, Randomness random) {
        if ((server != null && members.contains(server)) || !ring.level().allows(FeatureLevel.CHANGE_FEEDS)) {
            return;
        }
        if (ring.regions().byName(region).isEmpty()) {
            region = members.get(random.nextInt(members.size())).effectiveRegion();
            restartCopy();
        }
        List<RunningNode> local = members.stream()
                .filter(node -> node.effectiveRegion().equals(region))
                .toList();
        close();
        if (!local.isEmpty()) {
            RunningNode node = local.get(random.nextInt(local.size()));
            FeedRequest request = new FeedRequest(selection, start, HEARTBEAT_MILLIS, "");
            server = node;
            List<Feed> opened = new ArrayList<>();
            node.loops().get(0).execute(() -> opened.add(node.node().feeds(0).open(request, this)));
            closeFeed = () -> node.loops().get(0).execute(() -> opened.forEach(Feed::close));
        }
    }

    void close() {
        if (server != null) {
            closeFeed.run();
        }
        server = null;
    }

    private void restartCopy() {
        start = FeedStart.Initial.COPY;
        liveKeys.clear();
    }

    @Override
    public void onPage(FeedPage page) {
        for (Change change : page.changes()) {
            if (change.kind() == Change.Kind.VALUE) {
                liveKeys.add(change.key());
            } else {
                liveKeys.remove(change.key());
            }
        }
        start = page.cursor();
        lastResponse = page;
    }

    @Override
    public boolean isFull() {
        return false;
    }

    @Override
    public void onFailure(RequestFailure failure) {
        server = null;
        lastResponse = failure;
        if (failure.reason() == RequestFailure.Reason.CURSOR_TOO_OLD) {
            restartCopy();
        }
    }

    /**
     * Describes the changes that the consumer's copy lacks.
     *
     * @param deleted for each key, whether its last change is a delete
     */
    List<String> findUndelivered(Map<Key, Boolean> deleted) {
        List<Key> staleKeys = deleted.keySet().stream()
                .filter(key -> Boolean.valueOf(liveKeys.contains(key)).equals(deleted.get(key)))
                .toList();
        return staleKeys.isEmpty() || region.isEmpty()
                ? List.of()
                : List.of(staleKeys + " in " + region + "; last response: " + lastResponse);
    }
}
