package io.gramme.chaos.feed;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.strong.StrongClients;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One response to a consumer, from one node. Checks each page, and passes it on. */
final class FeedConnection implements FeedSink {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Two clocks drift apart by at most one part in this many. */
    private static final long DRIFT_DIVISOR = 500;

    private static final Pattern TIMES = Pattern.compile("\"at\":(\\d+),\"complete\":(\\d+)");

    private final FeedConsumer consumer;
    private final FeedOracle oracle;
    private final RunningNode node;
    private final int shard;
    private final FeedRequest request;
    private final long openedNanos;
    private final long openedMillis;
    private final Map<Key, EventOrderCheck> orderChecks = new HashMap<>();
    private final Map<Key, StrongEventCheck.LastValue> lastStrongValues = new HashMap<>();

    private @Nullable Feed feed;
    private @Nullable FeedPage lastPage;
    private long lastPageNanos;
    private boolean full;
    private boolean ended;
    private int eventCount;

    /** The true time up to which the pages have claimed to be complete. */
    private long completeUntilNanos = Long.MIN_VALUE;

    /** The number of the store's states that lie before that time, and have been compared with the copy. */
    private int comparedStates;

    /** The same for the acknowledged changes of strong keys. */
    private int comparedStrongChanges;

    FeedConnection(FeedConsumer consumer, FeedOracle oracle, RunningNode node, int shard, FeedRequest request) {
        this.consumer = consumer;
        this.oracle = oracle;
        this.node = node;
        this.shard = shard;
        this.request = request;
        this.openedNanos = oracle.nowNanos();
        this.openedMillis = node.wallMillis();
        this.lastPageNanos = openedNanos;
    }

    void open() {
        loop().execute(() -> feed = node.node().feeds(shard).open(request, this));
    }

    void close() {
        ended = true;
        withFeed(Feed::close);
    }

    private void withFeed(Consumer<Feed> action) {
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

    long idleNanos() {
        return full ? 0 : oracle.nowNanos() - lastPageNanos;
    }

    /** Whether the feed has been stalled this long with most members silent, as on a node that was declared lost. */
    boolean isStalledFor(long nanos) {
        return lastPage != null
                && 2 * lastPage.unresponsive().size()
                        > lastPage.cursor().positions().size()
                && lastPage.behindMillis() * NANOS_PER_MILLI >= nanos
                && lastPageNanos - openedNanos >= nanos;
    }

    long completeUntilNanos() {
        return completeUntilNanos;
    }

    /** The number of events, other than purges and the expiry of a sibling, which change a key without a write. */
    int eventCount() {
        return eventCount;
    }

    void applyBackpressure(int millis) {
        if (!full) {
            full = true;
            oracle.count(CoverageEvent.FEED_PAUSED);
            oracle.after(millis, () -> {
                full = false;
                lastPageNanos = oracle.nowNanos();
                withFeed(Feed::resume);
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
        lastPageNanos = oracle.nowNanos();
        oracle.clockSkew.sample(node);
        checkPageFlags(page);
        for (Change change : page.changes()) {
            EventOrderCheck earlier = orderChecks.get(change.key());
            boolean isExpiry = earlier != null && earlier.isExpiryOfSiblings(change);
            eventCount += change.kind() == Change.Kind.PURGED || isExpiry ? 0 : 1;
            oracle.checkEvent(consumer.behavior, change, openedMillis, this);
            if (change.key().isStrong()) {
                oracle.strongEvents.checkEvent(request.selection(), change, lastStrongValues, this);
            } else if (FeedOracle.isModelled(change.key())) {
                orderChecks
                        .computeIfAbsent(change.key(), key -> new EventOrderCheck(oracle))
                        .add(change, this);
            }
        }
        if (request.selection().isCluster()) {
            checkTimes(page);
        }
        if (!page.unresponsive().isEmpty()
                && (lastPage == null || lastPage.unresponsive().isEmpty())) {
            oracle.count(CoverageEvent.FEED_MEMBER_UNRESPONSIVE);
        }
        lastPage = page;
        consumer.onPage(this, page);
        if (!page.cursor().isCopying()) {
            checkComplete(page);
            checkAllLogs(page);
        }
    }

    /** Ties {@code at} and {@code complete} to the node's clock and to {@code behindMillis}, which is checked below. */
    private void checkTimes(FeedPage page) {
        List<String> lines = ClusterLines.of(node, shard, page);
        Matcher times = TIMES.matcher(lines.get(lines.size() - 1));
        long nowMillis = node.wallMillis();
        boolean valid = times.find()
                && Long.parseLong(times.group(1)) == nowMillis
                && Long.parseLong(times.group(2)) <= Math.max(0, nowMillis - page.behindMillis())
                && (page.copied() == 1) != page.cursor().isCopying()
                && page.copied() >= (lastPage == null ? 0 : lastPage.copied());
        if (!valid) {
            oracle.reportProblem(this + " sent " + lines.get(lines.size() - 1) + " at " + nowMillis);
        }
    }

    private void checkPageFlags(FeedPage page) {
        FeedStart before = lastPage == null ? request.start() : lastPage.cursor();
        boolean wasCopying =
                before instanceof FeedCursor cursor ? cursor.isCopying() : before == FeedStart.Initial.COPY;
        boolean copying = page.cursor().isCopying();
        if (lastPage == null && !page.changes().isEmpty()) {
            oracle.reportProblem(this + ": the first page has changes");
        } else if (page.endsInitialCopy() != (wasCopying && !copying)
                || (copying && (!wasCopying || page.caughtUp()))) {
            oracle.reportProblem(
                    this + ": the initial copy was " + (wasCopying ? "" : "not ") + "running before " + page);
        } else if (lastPage != null && lastPage.caughtUp() && !page.caughtUp()) {
            oracle.reportProblem(this + " is no longer caught up");
        }
    }

    /** Until a feed has caught up, its {@code behindMillis} rests on the wall clocks of different nodes. */
    private void checkComplete(FeedPage page) {
        long errorMillis = 1
                + (page.behindMillis() + request.heartbeatMillis()) / DRIFT_DIVISOR
                + (page.caughtUp() ? 0 : oracle.clockSkew.maxSkewMillis());
        long claimedNanos = lastPageNanos - (page.behindMillis() + errorMillis) * NANOS_PER_MILLI;
        completeUntilNanos =
                Math.max(completeUntilNanos, page.caughtUp() ? Math.max(claimedNanos, openedNanos) : claimedNanos);
        List<StoreSampler.DurableRecord> states = oracle.storeSampler.majorityStates();
        for (;
                comparedStates < states.size() && states.get(comparedStates).sampledNanos() <= completeUntilNanos;
                comparedStates++) {
            if (!oracle.storeSampler.movedWithoutMajority(states.get(comparedStates))) {
                oracle.checkDelivered(consumer, states.get(comparedStates), this);
            }
        }
        oracle.strongEvents.sampleHome();
        List<StrongClients.Acknowledged> changes = oracle.strongEvents.acknowledged();
        while (comparedStrongChanges < changes.size()
                && changes.get(comparedStrongChanges).endNanos() <= completeUntilNanos) {
            oracle.strongEvents.checkDelivered(consumer, changes.get(comparedStrongChanges++), this);
        }
    }

    /**
     * Once all logs are passed, a copy must even have the versions of a single owner. Otherwise {@code behindMillis}
     * would be wrong as soon as a second owner stored one and failed.
     */
    private void checkAllLogs(FeedPage page) {
        long lagMillis = page.maxMemberLagMillis();
        Ring ring = oracle.storeSampler.ring();
        if (lagMillis == FeedPage.UNKNOWN
                || !consumer.behavior.initialCopy()
                || ring == null
                || !ring.epoch().equals(page.cursor().epoch())) {
            return;
        }
        long claimedNanos = lastPageNanos
                - (lagMillis + 1 + (lagMillis + request.heartbeatMillis()) / DRIFT_DIVISOR) * NANOS_PER_MILLI;
        for (StoreSampler.DurableRecord state : oracle.storeSampler.minorityStates()) {
            if (state.sampledNanos() <= claimedNanos && oracle.storeSampler.isStillCurrent(state)) {
                oracle.checkDelivered(consumer, state, this + ", in all logs,");
            }
        }
    }

    /** The last page, if the feed has caught up. */
    @Nullable
    FeedPage caughtUpPage() {
        return lastPage != null && lastPage.caughtUp() ? lastPage : null;
    }

    String status() {
        return "at " + node.machine() + " since " + openedNanos / NANOS_PER_MILLI + " ms, last page at "
                + lastPageNanos / NANOS_PER_MILLI + " ms: " + lastPage;
    }

    @Override
    public String toString() {
        return consumer + " at " + node.machine() + " from " + openedNanos / NANOS_PER_MILLI + " ms, at "
                + oracle.nowNanos() / NANOS_PER_MILLI + " ms";
    }
}
