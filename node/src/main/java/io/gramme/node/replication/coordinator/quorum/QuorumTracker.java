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
    private int remainingFallbacks;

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
        this.remainingFallbacks = maxFallbacks;
    }

    /** Checks up front whether the level is reachable; returns the failure, or {@code null} if it is. */
    public @Nullable QuorumResult checkReachable() {
        SlotTally bestCase = new SlotTally(preferences.current(), 4);
        ReplicaSet replicaSet = preferences.current();
        for (int slot = 0; slot < replicaSet.size(); slot++) {
            if (preferences.isUsable(replicaSet.owner(slot))) {
                bestCase.addOwner(replicaSet.owner(slot));
            }
        }
        if (bestCase.ownerCount() < level.ownersNeeded()) {
            return new QuorumResult(
                    Reason.PRIMARIES_UNAVAILABLE, level.ownersNeeded(), bestCase.ownerCount(), Outcome.NONE);
        }
        addFallbacks(bestCase, level.count());
        return bestCase.count() >= level.count()
                ? null
                : new QuorumResult(Reason.NOT_ENOUGH_REPLICAS, level.count(), bestCase.count(), Outcome.NONE);
    }

    /** Registers a contacted node. Call once per node. */
    public void add(R replica) {
        replicas.add(replica);
    }

    /** Returns the next fallback to contact, or a negative number if none is left or allowed. */
    public int takeFallback() {
        int[] fallbacks = preferences.fallbacks();
        while (level.sloppy() && remainingFallbacks > 0 && nextFallback < fallbacks.length) {
            int fallback = fallbacks[nextFallback++];
            if (isAvailable(fallback)) {
                remainingFallbacks--;
                return fallback;
            }
        }
        return -1;
    }

    private boolean isAvailable(int fallback) {
        return preferences.isUsable(fallback) && replica(fallback) == null;
    }

    /** Counts a node's response towards the quorum. */
    public void countResponse(R replica) {
        replica.countIn(counted);
    }

    /** The number of counted responses, from distinct nodes in distinct owner slots. */
    public int responseCount() {
        return counted.count();
    }

    /** The number of owners whose responses count. */
    public int ownerCount() {
        return counted.ownerCount();
    }

    public boolean isReached() {
        return counted.count() >= level.count() && counted.ownerCount() >= level.ownersNeeded();
    }

    /** Whether the level would be reached if all pending nodes and remaining fallbacks responded. */
    public boolean isReachable() {
        SlotTally bestCase = bestCase();
        return bestCase.count() >= level.count() && bestCase.ownerCount() >= level.ownersNeeded();
    }

    /**
     * Returns the best-case tally, in which all pending nodes and remaining fallbacks respond. Its count is exact only
     * below the level.
     */
    public SlotTally bestCase() {
        return bestCase(counted, level.count());
    }

    /**
     * Extends a tally with the responses of all pending nodes and remaining fallbacks.
     *
     * @param targetCount the count at which no more fallbacks need to be added
     */
    public SlotTally bestCase(SlotTally tally, int targetCount) {
        SlotTally bestCase = tally.copy();
        for (R replica : replicas) {
            if (replica.mayCount()) {
                replica.countIn(bestCase);
            }
        }
        addFallbacks(bestCase, targetCount);
        return bestCase;
    }

    private void addFallbacks(SlotTally bestCase, int targetCount) {
        int[] fallbacks = preferences.fallbacks();
        int remaining = level.sloppy() ? remainingFallbacks : 0;
        for (int i = nextFallback; i < fallbacks.length && remaining > 0 && bestCase.count() < targetCount; i++) {
            if (isAvailable(fallbacks[i])) {
                bestCase.addFallback(fallbacks[i], preferences.owners());
                remaining--;
            }
        }
    }

    /** Returns the failure: too few owners if enough nodes can respond, otherwise too few responses. */
    public QuorumResult failureResult(Outcome outcome) {
        return bestCase().count() >= level.count()
                ? new QuorumResult(Reason.PRIMARIES_UNAVAILABLE, level.ownersNeeded(), counted.ownerCount(), outcome)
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
