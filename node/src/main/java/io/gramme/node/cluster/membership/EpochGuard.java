package io.gramme.node.cluster.membership;

import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Admits a peer's background request for a partition only if both nodes know the same replica sets. Otherwise the node
 * with the older ring fetches the newer one. Confined to the shard's event loop.
 *
 * @param unknownPartition the refusal of a partition that the ring does not have
 * @param newerEpoch the refusal of a sender whose ring is newer than this node's
 * @param isReady whether the service can serve a partition under any ring
 */
public record EpochGuard(ClusterViews views, Reason unknownPartition, Reason newerEpoch, IntPredicate isReady) {
    public EpochGuard(ClusterViews views, Reason unknownPartition, Reason newerEpoch) {
        this(views, unknownPartition, newerEpoch, partition -> true);
    }

    /**
     * Returns the store to serve the request from, or refuses the request and returns {@code null}.
     *
     * @param store the service's store, or {@code null} if none is open
     * @param ownership whether this node's ring gives both nodes the roles that the request assumes
     */
    public <S> @Nullable S admit(
            @Nullable S store, int partition, Epoch epoch, Responder responder, Predicate<Ring> ownership) {
        Ring ring = views.current().ring();
        if (ring == null || store == null) {
            responder.refuse(new NotServed(Reason.NOT_READY));
        } else if (partition >= ring.shape().partitions().count()) {
            responder.refuse(new NotServed(unknownPartition));
        } else if (!isReady.test(partition)) {
            responder.refuse(new NotServed(Reason.NOT_READY));
        } else if (epoch.isAfter(ring.epoch())) {
            views.requestRing(epoch, responder.from());
            responder.refuse(new NotServed(newerEpoch));
        } else if (epoch.packed() < ring.changedAt(partition) || !ownership.test(ring)) {
            responder.refuse(new Refusal.StaleRing(ring.epoch(), new byte[0]));
        } else {
            return store;
        }
        return null;
    }
}
