package io.gramme.node.cluster.transport;

import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import java.util.function.Consumer;

/**
 * A node's complete transport: one {@link Transport} per shard, the datagrams, and the controls used by membership.
 * Methods must be called on the control loop (shard 0) unless stated otherwise.
 */
public interface NodeTransport {
    /** Returns the transport of a shard, 0..S-1. May be called on any thread. */
    Transport shard(int shard);

    Datagrams datagrams();

    /**
     * Replaces the peer directory. Connections to removed or moved nodes are closed, and in-flight requests are lost.
     */
    void publish(PeerDirectory directory);

    /**
     * Replaces the hello for future handshakes. When the cluster id becomes known, connections that were opened without
     * it are reopened.
     */
    void announce(Hello hello);

    /**
     * Requires encryption, which every member supports from feature level 2. From now on, peers without it are refused
     * and disconnected, and datagrams are encrypted. This is irreversible. Without a secret, nothing is encrypted.
     *
     * @param release a release that supports encryption, for log messages about peers that do not
     */
    void requireEncryption(String release);

    /**
     * Reports a new process of a peer. Every shard drops its connection to an earlier process and reconnects without
     * waiting for its backoff. The transport does the same by itself when the new process connects to this node.
     */
    void onPeerRestarted(NodeId peer, long bootCounter);

    /** Sets the listener for each authenticated connection that a peer opens. Call before the node listens. */
    void onPeerConnected(Consumer<NodeId> listener);

    /** Sets the listener for contacts with a cluster that this node is not part of. Call before the node listens. */
    void onOtherCluster(OtherClusterListener listener);

    /** Receives evidence of a cluster that this node is not part of. Called on the control loop. */
    interface OtherClusterListener {
        /**
         * A node of such a cluster connected to this node and named the same secret. It has not proved the secret,
         * because the handshake ends early if it expects another node or cluster.
         *
         * @param conflict whether this node belongs to a different cluster, rather than to none yet
         */
        void onInboundConnection(String sourceAddress, Epoch callerEpoch, boolean conflict);

        /** The handshake of a connection that this node dialed ended in a refusal, by either side. */
        void onRefused(PeerAddress address, HandshakePolicy.Verdict verdict);

        /** An authenticated peer refused a connection because its ring, of this epoch, has removed this node. */
        void onRemovedBy(NodeId peer, Epoch peerEpoch);
    }

    /** Refuses new requests from peers with {@link Refusal.Reason#DRAINING}. Replies are still sent. */
    void drain();
}
