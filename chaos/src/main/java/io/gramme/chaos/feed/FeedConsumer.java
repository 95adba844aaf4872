package io.gramme.chaos.feed;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.feed.FeedCursor;
import io.gramme.node.replication.feed.FeedCursorCodec;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.replication.feed.FeedRequest;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A consumer that keeps a copy of its selection. Like the SDK, it reconnects to a random node after a failure or a long
 * silence, or if its node is cut off. It also crashes, stays offline for a while, and resumes from an older cursor.
 */
final class FeedConsumer {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int MAX_CHECKPOINTS = 8;

    /** The silence beyond three heartbeats after which a connection counts as broken. */
    private static final long GRACE_MILLIS = 5_000;

    final ConsumerBehavior behavior;

    private final FeedOracle oracle;
    private final Cluster cluster;
    private final Randomness random;
    private final List<ConsumerState> checkpoints = new ArrayList<>();

    /** For a consumer that starts from now, the versions that existed at its first page. */
    private final Map<Key, CausalContext> preexisting = new HashMap<>();

    /** If a member was down at that page, the time of the page. Its disk may hold any versions up to then. */
    private long hiddenUntilMillis;

    private long firstPageNanos;
    private @Nullable Integer termAtConnection;
    private ConsumerState state = new ConsumerState();
    private @Nullable FeedConnection connection;
    private long offlineUntilNanos;
    private boolean faultsStopped;
    private int refusedCursors;
    private String lastFailure = "none";

    FeedConsumer(ConsumerBehavior behavior, FeedOracle oracle, Randomness random) {
        this.behavior = behavior;
        this.oracle = oracle;
        this.cluster = oracle.cluster;
        this.random = random;
    }

    ConsumerState state() {
        return state;
    }

    @Nullable
    FeedConnection connection() {
        return connection;
    }

    /** The time at which it last began without a cursor. */
    long firstPageNanos() {
        return firstPageNanos;
    }

    /** The saved cursor, or {@code null} before the first page. */
    @Nullable
    FeedCursor cursor() {
        ConsumerState.SavedCursor saved = state.cursor;
        return saved == null
                ? null
                : Objects.requireNonNull(FeedCursorCodec.decode(saved.bytes()), "a malformed cursor");
    }

    /** The term of its cursor or, before the first page, that of the ring under which its feed was opened, if any. */
    @Nullable
    Integer term() {
        FeedCursor cursor = cursor();
        return cursor == null ? termAtConnection : (Integer) cursor.epoch().term();
    }

    /** The number of 410 responses so far. */
    int refusedCursors() {
        return refusedCursors;
    }

    /** Whether it must have received an event for a key that has these versions. */
    boolean expectsEvent(Key key, CausalContext context) {
        boolean mayPredate = preexisting.getOrDefault(key, CausalContext.EMPTY).covers(context)
                || HybridClock.millis(context.hlc()) <= hiddenUntilMillis;
        return behavior.initialCopy() || !mayPredate;
    }

    /** Stops crashing and being slow. */
    void stopFaults() {
        faultsStopped = true;
        offlineUntilNanos = 0;
    }

    /** @param tickMillis the time since the last call */
    void onTick(int tickMillis) {
        long nowNanos = oracle.nowNanos();
        FeedConnection current = connection;
        if (current == null) {
            if (nowNanos >= offlineUntilNanos) {
                connect();
            }
        } else if (!current.isAlive() || current.idleNanos() > timeoutNanos() || current.isStalledFor(timeoutNanos())) {
            lastFailure = "the connection broke";
            disconnect();
        } else if (!faultsStopped
                && behavior.uptimeMillis() > 0
                && random.nextInt(behavior.uptimeMillis()) < tickMillis) {
            crash();
            offlineUntilNanos = nowNanos + random.nextInt(random.nextInt(4) == 0 ? 25_000 : 1_000) * NANOS_PER_MILLI;
        }
    }

    private long timeoutNanos() {
        return (3L * behavior.heartbeatMillis() + GRACE_MILLIS) * NANOS_PER_MILLI;
    }

    /** Falls back to an older cursor. The copy falls back with it, or stays as it is if they are saved separately. */
    void crash() {
        disconnect();
        if (!checkpoints.isEmpty() && (faultsStopped || random.nextInt(4) > 0)) {
            int chosen = random.nextInt(checkpoints.size());
            checkpoints.subList(chosen + 1, checkpoints.size()).clear();
            if (behavior.savesAtomically()) {
                state = checkpoints.get(chosen).snapshot();
            } else {
                state.cursor = checkpoints.get(chosen).cursor;
            }
            oracle.count(CoverageEvent.FEED_RESUMED);
        }
    }

    void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    private void connect() {
        List<RunningNode> nodes = cluster.runningIn(oracle.conditions.region());
        if (nodes.isEmpty()) {
            return;
        }
        RunningNode node = nodes.get(random.nextInt(nodes.size()));
        FeedCursor cursor = cursor();
        FeedStart start = behavior.initialCopy() ? FeedStart.Initial.COPY : FeedStart.Initial.NOW;
        if (cursor != null) {
            if (cursor.isCopying()) {
                oracle.count(CoverageEvent.INITIAL_COPY_RESUMED);
            }
            start = cursor;
        }
        FeedRequest request = new FeedRequest(behavior.selection(), start, behavior.heartbeatMillis(), "");
        int shard = random.nextInt(node.loops().size());
        Ring ring = node.node().views(shard).current().ring();
        termAtConnection = ring == null ? null : ring.epoch().term();
        FeedConnection opened = new FeedConnection(this, oracle, node, shard, request);
        connection = opened;
        opened.open();
    }

    void onPage(FeedConnection from, FeedPage page) {
        if (state.cursor == null && !behavior.initialCopy()) {
            firstPageNanos = oracle.nowNanos();
            oracle.storeSampler.keys().stream()
                    .filter(oracle.selector(behavior))
                    .forEach(key -> preexisting.put(key, oracle.storeSampler.contextUnion(key)));
            hiddenUntilMillis = oracle.storeSampler.allMembersRunning() ? 0 : oracle.clockSkew.latestMillis();
        }
        if (state.apply(page, oracle.nowNanos()) > 0) {
            oracle.count(CoverageEvent.STALE_KEY_DISCARDED);
        }
        if (checkpoints.isEmpty() || page.cursor().isCopying() || random.nextInt(8) == 0) {
            if (checkpoints.size() == MAX_CHECKPOINTS) {
                checkpoints.remove(random.nextInt(MAX_CHECKPOINTS));
            }
            checkpoints.add(state.snapshot());
        }
        if (!faultsStopped && behavior.slow() && random.nextInt(3) == 0) {
            from.applyBackpressure(random.nextInt(random.nextInt(8) == 0 ? 6_000 : 300));
        }
    }

    void onFailure(RequestFailure failure) {
        connection = null;
        lastFailure = failure.reason().text() + ": " + failure.detail();
        if (failure.reason() == RequestFailure.Reason.CURSOR_TOO_OLD) {
            oracle.checkTooOld(this, failure);
            refusedCursors++;
            resetPosition();
        }
    }

    /** A consumer from the start keeps its copy until {@code synced}. One from now has to forget it. */
    private void resetPosition() {
        checkpoints.clear();
        state.cursor = null;
        if (behavior.initialCopy()) {
            state.keysNotResent.addAll(state.events.keySet());
        } else {
            state.events.clear();
        }
    }

    String status() {
        return (connection == null ? "not connected" : connection.status()) + "; last failure: " + lastFailure;
    }

    @Override
    public String toString() {
        return behavior.toString();
    }
}
