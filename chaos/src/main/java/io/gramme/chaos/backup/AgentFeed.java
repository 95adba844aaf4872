package io.gramme.chaos.backup;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.gramme.backup.agent.AgentPorts.FeedConnection;
import io.gramme.backup.agent.AgentPorts.FeedListener;
import io.gramme.backup.agent.AgentPorts.FeedTarget;
import io.gramme.backup.agent.Page;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.api.http.data.ChangeFormat;
import io.gramme.node.api.http.data.SimFeedCursors;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.feed.Feed;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.replication.feed.FeedRequest;
import io.gramme.node.replication.feed.FeedSelection;
import io.gramme.node.replication.feed.FeedSink;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One response of the cluster's feed to an agent. It carries the route's JSON lines and cursors, without HTTP. */
final class AgentFeed implements FeedConnection, FeedSink {
    private static final int HEARTBEAT_MILLIS = 1_000;
    private static final long MAX_SILENCE_MILLIS = 10_000;

    /** The number of pages in the sockets' buffers at which the node pauses. */
    private static final int BUFFERED_PAGES = 3;

    private final AgentProcess process;
    private final SimBackup backup;
    private final FeedListener listener;
    private final Page.Reader reader = new Page.Reader();

    /** The calls of the listener that the agent has not asked for yet. */
    private final Deque<Runnable> unread = new ArrayDeque<>();

    private @Nullable Server server;
    private @Nullable Feed feed;
    private long requestedMillis;
    private boolean requested;
    private boolean ended;
    private boolean closed;

    private record Server(RunningNode node, int shard, ChangeFormat format, long openedMillis) {}

    AgentFeed(AgentProcess process, SimBackup backup, FeedListener listener) {
        this.process = process;
        this.backup = backup;
        this.listener = listener;
    }

    void open(@Nullable RunningNode node, FeedTarget target) {
        Ring ring = node == null ? null : node.ring();
        if (node == null || ring == null) {
            fail(Problem.noRing());
            return;
        }
        FeedSelection selection = FeedSelection.ofCluster(target.part(), target.parts());
        SimFeedCursors cursors = new SimFeedCursors(node.node(), ring.shape().cluster(), selection);
        FeedStart start = target.cursor() == null ? FeedStart.Initial.COPY : cursors.decode(target.cursor());
        if (start == null) {
            fail(Problem.invalidParameter("the cursor's signature is wrong"));
            return;
        }
        int shard = target.attempt() % node.loops().size();
        ChangeFormat format = ChangeFormat.ofCluster(ring.shape().cluster(), node::wallMillis, cursors::encode, null);
        server = new Server(node, shard, format, node.wallMillis());
        FeedRequest request = new FeedRequest(selection, start, HEARTBEAT_MILLIS, "");
        node.loops().get(shard).execute(() -> feed = node.node().feeds(shard).open(request, this));
    }

    /** Ends a connection whose node has died or is silent. Returns whether the connection is closed. */
    boolean checkClosed() {
        if (server != null && !backup.cluster.running().contains(server.node)) {
            end(() -> listener.onFailure("the connection was reset"));
        } else if (requested && process.monotonicMillis() - requestedMillis >= MAX_SILENCE_MILLIS) {
            end(() -> listener.onFailure("the node is silent"));
        }
        return closed;
    }

    @Override
    public void requestPage() {
        requested = true;
        requestedMillis = process.monotonicMillis();
        deliver();
    }

    private void deliver() {
        if (requested && !unread.isEmpty()) {
            boolean wasFull = isFull();
            requested = false;
            process.respond(unread.remove());
            if (wasFull && !isFull()) {
                withFeed(Feed::resume);
            }
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            ended = true;
            withFeed(Feed::close);
        }
    }

    private void withFeed(Consumer<Feed> action) {
        if (server != null && backup.cluster.running().contains(server.node)) {
            server.node.loops().get(server.shard).execute(() -> action.accept(Objects.requireNonNull(feed)));
        }
    }

    @Override
    public void onPage(FeedPage sent) {
        if (!ended) {
            Server from = Objects.requireNonNull(server);
            Page page = parse(from.format.formatPage(sent, 0).takeAll());
            backup.tap.onPage(from.node, from.openedMillis, sent, page);
            unread.add(() -> listener.onPage(page));
            deliver();
        }
    }

    private Page parse(byte[] lines) {
        Page page = null;
        for (int start = 0, end = 0; end < lines.length; end++) {
            if (lines[end] == '\n') {
                try {
                    page = reader.accept(Arrays.copyOfRange(lines, start, end));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                start = end + 1;
            }
        }
        return Objects.requireNonNull(page, "the last line of a page is its cursor");
    }

    @Override
    public boolean isFull() {
        return unread.size() >= BUFFERED_PAGES;
    }

    @Override
    public void onFailure(RequestFailure failure) {
        fail(Problem.of(failure));
    }

    private void fail(Problem problem) {
        Page.FeedError error = new Page.FeedError(JsonNodeFactory.instance
                .objectNode()
                .put("status", problem.status())
                .put("detail", problem.detail()));
        if (error.refusesCursor()) {
            backup.coverage.accept(CoverageEvent.BACKUP_CURSOR_REFUSED);
            end(() -> listener.onRefused(problem.detail()));
        } else {
            end(() -> listener.onFailure(problem.detail()));
        }
    }

    private void end(Runnable lastCall) {
        if (!ended) {
            ended = true;
            unread.add(lastCall);
            deliver();
        }
    }
}
