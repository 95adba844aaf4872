package io.gramme.node.cluster.transport;

import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.node.base.isolation.Work;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;

/** Contains the exceptions of a shard's handlers and callbacks. A request whose handler throws gets no reply. */
public record GuardedTransport(Transport transport, KeyGuard guard) implements Transport {
    @Override
    public void request(NodeId peer, Request message, int budgetMillis, OnOutcome onOutcome) {
        transport.request(peer, message, budgetMillis, guarded(message, onOutcome));
    }

    @Override
    public void requestAt(PeerAddress address, Request message, int budgetMillis, OnOutcome onOutcome) {
        transport.requestAt(address, message, budgetMillis, guarded(message, onOutcome));
    }

    private OnOutcome guarded(Request message, OnOutcome onOutcome) {
        Key key = message.key();
        return outcome -> guard.contain(Work.TASK, key, () -> onOutcome.onOutcome(outcome));
    }

    @Override
    public void send(NodeId peer, Request message) {
        transport.send(peer, message);
    }

    @Override
    public void onPeerAlive(NodeId peer) {
        transport.onPeerAlive(peer);
    }

    @Override
    public void onUnexpectedNode(PeerAddress address) {
        transport.onUnexpectedNode(address);
    }

    @Override
    public <M extends Request> void handle(Class<M> type, RequestHandler<M> handler) {
        transport.handle(
                type,
                (message, responder) ->
                        guard.contain(Work.REQUEST, message.key(), () -> handler.onRequest(message, responder)));
    }
}
