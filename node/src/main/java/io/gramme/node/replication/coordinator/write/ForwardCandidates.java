package io.gramme.node.replication.coordinator.write;

import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Shard;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The nodes to which one write may be forwarded, in the order in which they are tried: the live owners by ascending
 * load, then suspected owners, then reachable fallbacks, which may include this node.
 *
 * <p>A conditional write takes the owners in the order of the replica set instead, this node included. All nodes then
 * send competing writes of a key to the same owner, which evaluates their conditions one at a time. A write of a
 * document does so too, so that patches share commits, and goes to no fallback. Nor does a write that needs a majority.
 */
final class ForwardCandidates {
    private final Route route;
    private final boolean isConditional;
    private final List<Integer> nodes = new ArrayList<>();
    private final int reachableCount;
    private int triedCount;

    /** @param refusedLocally whether this node has already tried to coordinate the write */
    ForwardCandidates(LocalWrites localWrites, Route route, WriteRequest request, boolean refusedLocally) {
        Shard shard = localWrites.shard;
        PreferenceList preferences = route.preferences();
        boolean changesDocument = localWrites.changesDocument(request);
        this.route = route;
        this.isConditional =
                changesDocument || !request.options().preconditions().isEmpty();
        List<Integer> unreachable = new ArrayList<>();
        for (int slot = 0; slot < preferences.current().size(); slot++) {
            int owner = preferences.current().owner(slot);
            if ((owner != preferences.self() || (isConditional && !refusedLocally)) && preferences.isUsable(owner)) {
                (isReachable(owner) ? nodes : unreachable).add(owner);
            }
        }
        Comparator<Integer> preference =
                Comparator.comparing(this::isSuspectOrDead).thenComparing(this::reportsDiskFull);
        nodes.sort(isConditional ? preference : preference.thenComparingInt(shard::requestsInFlight));
        for (int fallback : shard.isSloppy(request.key()) && !localWrites.needsOwner(request, route)
                ? preferences.fallbacks()
                : new int[0]) {
            if (preferences.isUsable(fallback)) {
                (isReachable(fallback) ? nodes : unreachable).add(fallback);
            }
        }
        this.reachableCount = nodes.size();
        nodes.addAll(unreachable);
    }

    /** Unreachable nodes are tried last, because waiting for each would leave no time for the others. */
    private boolean isReachable(int node) {
        return node == route.preferences().self() || route.view().peer(node).reachable();
    }

    boolean isSuspectOrDead(int node) {
        return !isReachable(node) || route.view().peer(node).liveness() == Liveness.SUSPECT;
    }

    private boolean reportsDiskFull(int node) {
        return route.view().peer(node).conditions().contains(Condition.DISK_FULL);
    }

    boolean hasNext() {
        return triedCount < nodes.size();
    }

    int next() {
        return nodes.get(triedCount++);
    }

    /** Whether the attempt at the latest node may be hedged, which only the first of a write without a condition may. */
    boolean allowsHedge() {
        return triedCount == 1 && !isConditional && reachableCount > 1;
    }

    void retryNext(int node) {
        nodes.add(triedCount, node);
    }

    void retryAfterReachableNodes(int node) {
        nodes.add(reachableCount, node);
    }
}
