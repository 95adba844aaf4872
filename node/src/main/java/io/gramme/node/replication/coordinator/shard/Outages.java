package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.Ring;
import java.util.List;

/**
 * Tracks since when all members have been alive. Only a node that is away can hide an attempt of a write, so a request
 * from a time without an outage needs no proof that all owners have seen it. Pure; one per shard.
 */
public final class Outages {
    private static final long ONGOING = Long.MAX_VALUE;

    /** The time within which a node that was cut off has reached all live peers again. */
    private static final long RETURN_MILLIS = 10_000;

    private long affectedUpToHlc = ONGOING;
    private long returningUntilMillis = ONGOING;

    void onView(ClusterView view, long nowMillis) {
        Ring ring = view.ring();
        List<Boolean> peersAlive = ring == null
                ? List.of(false)
                : ring.members().active().stream()
                        .filter(member -> member.index() != view.selfIndex())
                        .map(member -> view.peer(member.index()))
                        .map(peer -> peer.liveness() == Liveness.ALIVE && peer.reachable())
                        .toList();
        if (!peersAlive.contains(false)) {
            returningUntilMillis = 0;
        } else if (!peersAlive.contains(true)) {
            returningUntilMillis = ONGOING;
        } else if (returningUntilMillis == ONGOING) {
            returningUntilMillis = nowMillis + RETURN_MILLIS;
        }
        if (peersAlive.contains(false)) {
            affectedUpToHlc = ONGOING;
        } else if (isOngoing()) {
            affectedUpToHlc = HybridClock.of(nowMillis + RequestId.RETENTION_MILLIS);
        }
    }

    /** Whether this node has just reached its first peer, so that those it cannot reach yet are probably alive. */
    public boolean isReturning(long nowMillis) {
        return nowMillis < returningUntilMillis;
    }

    public boolean isOngoing() {
        return affectedUpToHlc == ONGOING;
    }

    /** The newest timestamp of a write that may have had an attempt during an outage, or before this node's start. */
    public long affectedUpToHlc() {
        return affectedUpToHlc;
    }
}
