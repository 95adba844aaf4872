package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.Ring;

/**
 * Tracks since when all members have been alive. Only a node that is away can hide an attempt of a write, so a request
 * from a time without an outage needs no proof that all owners have seen it. Pure; one per shard.
 */
public final class Outages {
    private static final long ONGOING = Long.MAX_VALUE;

    private long affectedUpToHlc = ONGOING;

    void onView(ClusterView view, long nowMillis) {
        Ring ring = view.ring();
        boolean allAlive = ring != null
                && ring.members().active().stream()
                        .filter(member -> member.index() != view.selfIndex())
                        .map(member -> view.peer(member.index()))
                        .allMatch(peer -> peer.liveness() == Liveness.ALIVE && peer.reachable());
        if (!allAlive) {
            affectedUpToHlc = ONGOING;
        } else if (isOngoing()) {
            affectedUpToHlc = HybridClock.of(nowMillis + RequestId.RETENTION_MILLIS);
        }
    }

    public boolean isOngoing() {
        return affectedUpToHlc == ONGOING;
    }

    /** The newest timestamp of a write that may have had an attempt during an outage, or before this node's start. */
    public long affectedUpToHlc() {
        return affectedUpToHlc;
    }
}
