package io.gramme.node.replication.coordinator.quorum;

import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.ring.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one request's quorum on a partition's current replica set (Dynamo 2007 §4.5, §4.6). It records the contacted
 * nodes and the owner slots that their responses fill, determines whether the consistency level is reached or still
 * reachable, and picks the next fallback. Pure; owned by one request.
 *
 * @param <R> the request's state for each contacted node
 */
public final class QuorumTracker<R extends QuorumTracker.Replica> {
    private final ConsistencyLevel level;
    private final PreferenceList preferences;
    private final SlotTally counted;
    private final List<R> replicas = new ArrayList<>(4);
    private int nextFallback;
    private int fallbacksLeft;

    /** A contacted node. */
    public interface Replica {
        int node();

        /** Whether the request is still waiting for this node, for any reason. */
        boolean isPending();

        /** Whether its response does not count yet but still may. */
        boolean mayCount();

        /** Adds its response to a tally, assuming the best possible response if it is still undecided. */
        void countIn(SlotTally tally);

        /** A short reason that its response does not count; empty if it counts or still may. */
        String failure();
    }

    /** @param maxFallbacks the maximum number of fallbacks to contact */
    public QuorumTracker(ConsistencyLevel level, PreferenceList preferences, int maxFallbacks) {
        this.level = level;
        this.preferences = preferences;
        this.counted = new SlotTally(preferences.current(), 4);
        this.fallbacksLeft = maxFallbacks;
    }

    /** Checks up front whether the level is reachable; returns the failure, or {@code null} if it is. */
    public @Nullable QuorumResult refusal() {
        SlotTally best = new SlotTally(preferences.current(), 4);
        ReplicaSet row = preferences.current();
        for (int slot = 0; slot < row.size(); slot++) {
            if (preferences.isUsable(row.owner(slot))) {
                best.owner(row.owner(slot));
            }
        }
        if (best.owners() < level.owners()) {
            return new QuorumResult(Reason.PRIMARIES_UNAVAILABLE, level.owners(), best.owners(), Outcome.NONE);
        }
        addFallbacks(best, level.count());
        return best.count() >= level.count()
                ? null
                : new QuorumResult(Reason.NOT_ENOUGH_REPLICAS, level.count(), best.count(), Outcome.NONE);
    }

    /** Registers a contacted node. Call once per node. */
    public void add(R replica) {
        replicas.add(replica);
    }

    /** Returns the next fallback to contact, or a negative number if none is left or allowed. */
    public int takeFallback() {
        int[] fallbacks = preferences.fallbacks();
        while (level.sloppy() && fallbacksLeft > 0 && nextFallback < fallbacks.length) {
            int fallback = fallbacks[nextFallback++];
            if (isFree(fallback)) {
                fallbacksLeft--;
                return fallback;
            }
        }
        return -1;
    }

    private boolean isFree(int fallback) {
        return preferences.isUsable(fallback) && replica(fallback) == null;
    }

    /** Counts a node's response towards the quorum. */
    public void count(R replica) {
        replica.countIn(counted);
    }

    /** The number of counted responses, from distinct nodes in distinct owner slots. */
    public int count() {
        return counted.count();
    }

    /** The number of owners whose responses count. */
    public int owners() {
        return counted.owners();
    }

    public boolean isReached() {
        return counted.count() >= level.count() && counted.owners() >= level.owners();
    }

    /** Whether the level would be reached if all pending nodes and remaining fallbacks responded. */
    public boolean isReachable() {
        SlotTally best = best();
        return best.count() >= level.count() && best.owners() >= level.owners();
    }

    /**
     * Returns the best-case tally, in which all pending nodes and remaining fallbacks respond. Its count is exact only
     * below the level.
     */
    public SlotTally best() {
        return best(counted, level.count());
    }

    /**
     * Extends a tally with the responses of all pending nodes and remaining fallbacks.
     *
     * @param enough the count at which no more fallbacks need to be added
     */
    public SlotTally best(SlotTally tally, int enough) {
        SlotTally best = tally.copy();
        for (R replica : replicas) {
            if (replica.mayCount()) {
                replica.countIn(best);
            }
        }
        addFallbacks(best, enough);
        return best;
    }

    private void addFallbacks(SlotTally best, int enough) {
        int[] fallbacks = preferences.fallbacks();
        int left = level.sloppy() ? fallbacksLeft : 0;
        for (int i = nextFallback; i < fallbacks.length && left > 0 && best.count() < enough; i++) {
            if (isFree(fallbacks[i])) {
                best.fallback(fallbacks[i], preferences.owners());
                left--;
            }
        }
    }

    /** Returns the failure: too few owners if enough nodes can respond, otherwise too few responses. */
    public QuorumResult missed(Outcome outcome) {
        return best().count() >= level.count()
                ? new QuorumResult(Reason.PRIMARIES_UNAVAILABLE, level.owners(), counted.owners(), outcome)
                : new QuorumResult(Reason.QUORUM_FAILED, level.count(), counted.count(), outcome);
    }

    /** Returns a node's state, or {@code null} if it was not contacted. */
    public @Nullable R replica(int node) {
        for (int i = 0; i < replicas.size(); i++) {
            if (replicas.get(i).node() == node) {
                return replicas.get(i);
            }
        }
        return null;
    }

    /** All contacted nodes, in the order of contact. */
    public List<R> replicas() {
        return replicas;
    }

    /** Whether no node is pending. */
    public boolean isSettled() {
        for (R replica : replicas) {
            if (replica.isPending()) {
                return false;
            }
        }
        return true;
    }
}
