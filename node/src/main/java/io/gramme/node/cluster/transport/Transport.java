package io.gramme.node.cluster.transport;

import io.gramme.ring.NodeId;

/**
 * One shard's messaging with its peers. Confined to the shard's event loop; callbacks run on that loop and never
 * synchronously.
 *
 * <p>No call blocks, or throws because of a network fault. Messages between two nodes may be reordered, and a broken
 * connection loses those in flight. The transport never sends a message twice: callers do their own retries, and every
 * handler is idempotent.
 */
public interface Transport {
    /**
     * Sends a request to a peer.
     *
     * @param budgetMillis the remaining time, 1..{@link WireLimits#MAX_BUDGET_MILLIS}. It is sent with the request, and
     *     the outcome arrives within it plus one timer tick (at most 10 ms)
     * @param onOutcome called exactly once, unless the node stops first
     */
    void request(NodeId peer, Request message, int budgetMillis, OnOutcome onOutcome);

    /**
     * Like {@link #request}, but sends to an address, for seeds and members whose id is not known yet. Only for
     * messages that are {@link Request#allowedWithoutClusterId()}.
     */
    void requestAt(PeerAddress address, Request message, int budgetMillis, OnOutcome onOutcome);

    /** Sends a one-way request. It may be lost silently, and no reply is returned. */
    void send(NodeId peer, Request message);

    /** Reports that a peer is alive again, which ends any reconnect backoff immediately. */
    void onPeerAlive(NodeId peer);

    /** Reports that an unexpected node responded at an address, so that its host name is resolved again. */
    default void onUnexpectedNode(PeerAddress address) {}

    /**
     * Registers this shard's handler for a request type. Each type has at most one, registered before the node listens.
     * A request without a handler is refused with {@link Refusal.Reason#UNSUPPORTED}.
     */
    <M extends Request> void handle(Class<M> type, RequestHandler<M> handler);

    /** Receives a request's outcome, once. */
    @FunctionalInterface
    interface OnOutcome {
        void onOutcome(PeerOutcome outcome);
    }

    /** Serves one type of request on the shard's event loop. */
    @FunctionalInterface
    interface RequestHandler<M extends Request> {
        /** Replies through the responder, now or later on this loop. */
        void onRequest(M message, Responder responder);
    }

    /**
     * Sends the reply to one request. Confined to the shard's event loop. A second reply is a broken invariant. A reply
     * after the deadline or to a disconnected peer is dropped.
     */
    interface Responder {
        /** The requesting node, as authenticated in the handshake. */
        NodeId from();

        /** The request's arrival time on this node's monotonic clock. */
        long arrivalNanos();

        /** The time at which the requester stops waiting, on this node's monotonic clock. */
        long deadlineNanos();

        void reply(Reply reply);

        void refuse(Refusal refusal);
    }
}
