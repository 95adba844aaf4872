package io.gramme.chaos.feed;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.feed.Change;
import io.gramme.node.replication.feed.Feed;
import io.gramme.node.replication.feed.FeedCursor;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.replication.feed.FeedRequest;
import io.gramme.node.replication.feed.FeedSink;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One response to a consumer, from one node. Checks each page, and passes it on. */
final class Connection implements FeedSink {
    private static final long MILLI = 1_000_000;

    /** Two clocks drift apart by at most one part in this many. */
    private static final long DRIFT = 500;

    private final FeedConsumer consumer;
    private final FeedOracle oracle;
    private final RunningNode node;
    private final int shard;
    private final FeedRequest request;
    private final long openedNanos;
    private final long openedMillis;
    private final Map<Key, KeyEvents> keys = new HashMap<>();

    private @Nullable Feed feed;
    private @Nullable FeedPage last;
    private long lastNanos;
    private boolean full;
    private boolean ended;
    private int events;

    /** The true time up to which the pages have claimed to be complete. */
    private long completeNanos = Long.MIN_VALUE;

    /** The number of the store's states that lie before that time, and have been compared with the copy. */
    private int compared;

    Connection(FeedConsumer consumer, FeedOracle oracle, RunningNode node, int shard, FeedRequest request) {
        this.consumer = consumer;
        this.oracle = oracle;
        this.node = node;
        this.shard = shard;
        this.request = request;
        this.openedNanos = oracle.nowNanos();
        this.openedMillis = node.wallMillis();
        this.lastNanos = openedNanos;
    }

    void open() {
        loop().execute(() -> feed = node.node().feeds(shard).open(request, this));
    }

    void close() {
        ended = true;
        onFeed(Feed::close);
    }

    private void onFeed(Consumer<Feed> action) {
        if (isAlive()) {
            loop().execute(() -> {
                if (feed != null) {
                    action.accept(feed);
                }
            });
        }
    }

    private SerialExecutor loop() {
        return node.loops().get(shard);
    }

    /** Whether the node's process is still running. */
    boolean isAlive() {
        return oracle.cluster.running().contains(node);
    }

    long silenceNanos() {
        return full ? 0 : oracle.nowNanos() - lastNanos;
    }

    /** Whether the feed has been stalled this long with most members silent, as on a node that was declared lost. */
    boolean isCutOff(long nanos) {
        return last != null
                && 2 * last.silent().size() > last.cursor().places().size()
                && last.behindMillis() * MILLI >= nanos
                && lastNanos - openedNanos >= nanos;
    }

    long completeNanos() {
        return completeNanos;
    }

    /** The number of events, other than purges. */
    int events() {
        return events;
    }

    void fillFor(int millis) {
        if (!full) {
            full = true;
            oracle.count(CoverageEvent.FEED_PAUSED);
            oracle.after(millis, () -> {
                full = false;
                lastNanos = oracle.nowNanos();
                onFeed(Feed::resume);
            });
        }
    }

    @Override
    public boolean isFull() {
        return full;
    }

    @Override
    public void onFailure(RequestFailure failure) {
        if (!ended) {
            ended = true;
            consumer.onFailure(failure);
        }
    }

    @Override
    public void onPage(FeedPage page) {
        if (ended) {
            return;
        }
        lastNanos = oracle.nowNanos();
        oracle.clocks.see(node);
        checkForm(page);
        for (Change change : page.changes()) {
            events += change.kind() == Change.Kind.PURGED ? 0 : 1;
            oracle.checkEvent(consumer.style, change, openedMillis, this);
            keys.computeIfAbsent(change.key(), key -> new KeyEvents(oracle)).add(change, this);
        }
        if (!page.silent().isEmpty() && (last == null || last.silent().isEmpty())) {
            oracle.count(CoverageEvent.FEED_SILENT);
        }
        last = page;
        consumer.onPage(this, page);
        if (!page.cursor().isCopying()) {
            checkComplete(page);
            checkAllLogs(page);
        }
    }

    private void checkForm(FeedPage page) {
        FeedStart before = last == null ? request.start() : last.cursor();
        boolean wasCopying = before instanceof FeedCursor cursor ? cursor.isCopying() : before == FeedStart.Fresh.COPY;
        boolean copying = page.cursor().isCopying();
        if (last == null && !page.changes().isEmpty()) {
            oracle.problem(this + ": the first page has changes");
        } else if (page.synced() != (wasCopying && !copying) || (copying && (!wasCopying || page.caughtUp()))) {
            oracle.problem(this + ": the initial copy was " + (wasCopying ? "" : "not ") + "running before " + page);
        } else if (last != null && last.caughtUp() && !page.caughtUp()) {
            oracle.problem(this + " is no longer caught up");
        }
    }

    /** Until a feed has caught up, its {@code behindMillis} rests on the wall clocks of different nodes. */
    private void checkComplete(FeedPage page) {
        long errorMillis = 1
                + (page.behindMillis() + request.heartbeatMillis()) / DRIFT
                + (page.caughtUp() ? 0 : oracle.clocks.spreadMillis());
        long claimed = lastNanos - (page.behindMillis() + errorMillis) * MILLI;
        completeNanos = Math.max(completeNanos, page.caughtUp() ? Math.max(claimed, openedNanos) : claimed);
        List<StoreWatch.Stored> states = oracle.store.states();
        for (; compared < states.size() && states.get(compared).nanos() <= completeNanos; compared++) {
            if (!oracle.store.wasLeftBehind(states.get(compared))) {
                oracle.checkDelivered(consumer, states.get(compared), this);
            }
        }
    }

    /**
     * Once all logs are passed, a copy must even have the versions of a single owner. Otherwise {@code behindMillis}
     * would be wrong as soon as a second owner stored one and failed.
     */
    private void checkAllLogs(FeedPage page) {
        long lagMillis = page.slowestBehindMillis();
        Ring ring = oracle.store.ring();
        if (lagMillis == FeedPage.UNKNOWN
                || !consumer.style.copies()
                || ring == null
                || !ring.epoch().equals(page.cursor().epoch())) {
            return;
        }
        long claimed = lastNanos - (lagMillis + 1 + (lagMillis + request.heartbeatMillis()) / DRIFT) * MILLI;
        for (StoreWatch.Stored state : oracle.store.minorityStates()) {
            if (state.nanos() <= claimed && oracle.store.hasLasted(state)) {
                oracle.checkDelivered(consumer, state, this + ", in all logs,");
            }
        }
    }

    /** The last page, if the feed has caught up. */
    @Nullable
    FeedPage caughtUpPage() {
        return last != null && last.caughtUp() ? last : null;
    }

    String status() {
        return "at " + node.machine() + " since " + openedNanos / MILLI + " ms, last page at " + lastNanos / MILLI
                + " ms: " + last;
    }

    @Override
    public String toString() {
        return consumer + " at " + node.machine() + " from " + openedNanos / MILLI + " ms, at "
                + oracle.nowNanos() / MILLI + " ms";
    }
}
