package io.gramme.node.replication.repair;

import io.gramme.common.time.Backoff;
import io.gramme.node.base.runtime.Randomness;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next pair of partition and peer to compare: first the pairs that have been due longest, then those whose
 * last exchange is oldest.
 *
 * <p>One of the two owners initiates a pair's exchanges, alternating by partition. The other takes over if it has seen
 * none for one and a half periods. A failed pair backs off exponentially. Pure: time is an argument. Memory grows with
 * partitions times replicas.
 */
final class RepairSchedule {
    private static final Backoff BACKOFF_NANOS = new Backoff(2_000_000_000L, 64_000_000_000L);

    private final long intervalNanos;
    private final Randomness randomness;
    private TreeMap<Pair, State> pairs =
            new TreeMap<>(Comparator.comparingInt(Pair::partition).thenComparingInt(Pair::peer));
    private int due;

    /** A partition of this shard, and the node index of another of its owners. */
    record Pair(int partition, int peer) {}

    private static final class State {
        private final boolean initiates;
        private long lastRoundNanos;
        private boolean everCompleted;
        /** The start of the last complete exchange that this node started. */
        private OptionalLong agreedNanos = OptionalLong.empty();

        private long dueSinceNanos;
        private boolean due;
        private boolean running;
        private boolean dueAgain;
        private int failures;
        private long notBeforeNanos;
        private @Nullable ExchangeResult lastResult;

        State(boolean initiates, long lastRoundNanos) {
            this.initiates = initiates;
            this.lastRoundNanos = lastRoundNanos;
            this.notBeforeNanos = lastRoundNanos;
        }
    }

    /**
     * The state of one pair, as reported to operators.
     *
     * @param secondsAgo the time since its last exchange; negative if there was none since startup
     * @param lastResult the result of the last exchange that this node started, or {@code null}
     */
    record PairStatus(
            Pair pair,
            boolean due,
            boolean running,
            long secondsAgo,
            @Nullable ExchangeResult lastResult) {}

    /** @param intervalNanos the time within which every pair is compared, if there is no other work */
    RepairSchedule(long intervalNanos, Randomness randomness) {
        this.intervalNanos = intervalNanos;
        this.randomness = randomness;
    }

    /** Replaces the set of pairs. Remaining pairs keep their state; new ones are spread over one interval. */
    void setPairs(int self, Collection<Pair> newPairs, long nowNanos) {
        TreeMap<Pair, State> next = new TreeMap<>(pairs.comparator());
        for (Pair pair : newPairs) {
            State pairState = pairs.get(pair);
            if (pairState == null) {
                boolean initiates = (self < pair.peer) == ((pair.partition & 1) == 0);
                pairState = new State(initiates, nowNanos - (long) (randomness.nextDouble() * periodNanos()));
            }
            next.put(pair, pairState);
        }
        pairs = next;
        due = (int) pairs.values().stream().filter(state -> state.due).count();
    }

    /** Returns the interval minus an allowance for queueing. */
    private long periodNanos() {
        return intervalNanos / 5 * 4;
    }

    /** Marks all pairs of a partition as due, because data may be missing. */
    void markDue(int partition, long nowNanos) {
        pairs.subMap(new Pair(partition, -1), new Pair(partition + 1, -1))
                .values()
                .forEach(state -> markDue(state, nowNanos));
    }

    private void markDue(State state, long nowNanos) {
        state.dueAgain = state.running;
        if (!state.due) {
            state.due = true;
            state.dueSinceNanos = nowNanos;
            due++;
        }
    }

    /** Returns the next pair to compare, or {@code null}. */
    @Nullable
    Pair next(long nowNanos, Predicate<Pair> canStart) {
        Pair best = null;
        State bestState = null;
        for (var entry : pairs.entrySet()) {
            State state = entry.getValue();
            boolean eligible = !state.running && state.notBeforeNanos - nowNanos <= 0 && needsRound(state, nowNanos);
            if (eligible && (bestState == null || isBefore(state, bestState)) && canStart.test(entry.getKey())) {
                best = entry.getKey();
                bestState = state;
            }
        }
        return best;
    }

    private boolean needsRound(State state, long nowNanos) {
        long maxAgeNanos = state.initiates ? periodNanos() : periodNanos() / 2 * 3;
        return state.due || nowNanos - state.lastRoundNanos >= maxAgeNanos;
    }

    private static boolean isBefore(State first, State second) {
        if (first.due != second.due) {
            return first.due;
        }
        long dueDeltaNanos = first.due ? first.dueSinceNanos - second.dueSinceNanos : 0;
        // If a whole partition is due, its peers alternate, so that no single owner sends all the lost data.
        return dueDeltaNanos == 0 ? first.lastRoundNanos - second.lastRoundNanos < 0 : dueDeltaNanos < 0;
    }

    void onStarted(Pair pair) {
        State state = pairs.get(pair);
        if (state != null) {
            state.running = true;
        }
    }

    /** Records the end of an exchange that this node started. */
    void onEnded(Pair pair, ExchangeResult result, long nowNanos) {
        State state = pairs.get(pair);
        if (state == null) {
            return;
        }
        state.running = false;
        state.lastResult = result;
        if (result.failure() != null) {
            state.notBeforeNanos = nowNanos + BACKOFF_NANOS.delay(state.failures++);
        } else {
            state.failures = 0;
            state.notBeforeNanos = result.isPostponed() ? nowNanos + BACKOFF_NANOS.initial() : nowNanos;
        }
        if (result.complete()) {
            state.lastRoundNanos = nowNanos;
            state.everCompleted = true;
        }
        boolean stillDue = !result.complete() || state.dueAgain;
        state.dueAgain = false;
        if (state.due && !stillDue) {
            state.due = false;
            due--;
        } else if (!state.due && !result.complete() && result.failure() == null) {
            markDue(state, nowNanos);
        }
    }

    /** Records that both owners have everything that either had at the given time. */
    void onAgreed(Pair pair, long startNanos) {
        State state = pairs.get(pair);
        if (state != null) {
            state.agreedNanos = OptionalLong.of(startNanos);
        }
    }

    Agreement agreement() {
        return pairs.values().stream()
                .filter(state -> state.initiates)
                .map(state -> new Agreement(1, state.agreedNanos.isEmpty() ? 1 : 0, state.agreedNanos))
                .reduce(Agreement.NONE, Agreement::plus);
    }

    /** Records that the peer has started an exchange. */
    void onPeerStarted(Pair pair, long nowNanos) {
        State state = pairs.get(pair);
        if (state != null && !state.initiates) {
            state.lastRoundNanos = nowNanos;
        }
    }

    /** Returns the number of pairs that are due. */
    int dueCount() {
        return due;
    }

    /** Returns all pairs, ordered by partition. */
    List<PairStatus> statuses(long nowNanos) {
        List<PairStatus> statuses = new ArrayList<>(pairs.size());
        pairs.forEach((pair, state) -> {
            long secondsAgo = state.everCompleted ? (nowNanos - state.lastRoundNanos) / 1_000_000_000L : -1;
            statuses.add(new PairStatus(pair, state.due, state.running, secondsAgo, state.lastResult));
        });
        return statuses;
    }
}
