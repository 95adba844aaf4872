package io.gramme.node.cluster.membership;

import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;

/** A shard's source of cluster views. Confined to the shard's event loop. */
public interface ClusterViews {
    /** The newest view that this shard has received. */
    ClusterView current();

    /**
     * Calls the listener after every later change, on the shard's loop. Listeners are never removed: they live as long
     * as the node.
     */
    void onChange(Listener listener);

    /** Receives a new view together with the view that it replaces. */
    @FunctionalInterface
    interface Listener {
        void onView(ClusterView before, ClusterView after);
    }

    /** Requests a fetch of a ring at least as new as the epoch that a peer reported. Cheap to call often. */
    void requestRing(Epoch epoch, NodeId from);

    /**
     * Offers the ring delta that a peer sent when it refused a request with a stale epoch. If the delta does not apply,
     * the ring is fetched.
     *
     * @param delta the encoded delta; empty if the peer sent none
     */
    default void offerRing(Epoch epoch, byte[] delta, NodeId from) {
        requestRing(epoch, from);
    }

    /** Records whether a request reached a peer. A failure counts for one second. */
    void reportPeerDelivery(NodeId peer, boolean delivered);
}
