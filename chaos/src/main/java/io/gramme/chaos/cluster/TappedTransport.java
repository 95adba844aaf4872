package io.gramme.chaos.cluster;

import io.gramme.node.cluster.transport.Datagrams;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.PeerDirectory;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.service.RequestHandler;
import io.gramme.ring.NodeId;
import java.util.function.Consumer;

/** Passes every request that a node sends to a known peer to a tap. Unlike a codec, it knows the recipient. */
final class TappedTransport implements NodeTransport {
    private final NodeTransport delegate;
    private final int machine;
    private final RequestTap tap;

    TappedTransport(NodeTransport delegate, int machine, RequestTap tap) {
        this.delegate = delegate;
        this.machine = machine;
        this.tap = tap;
    }

    @Override
    public Transport shard(int shard) {
        return new Shard(delegate.shard(shard));
    }

    @Override
    public Datagrams datagrams() {
        return delegate.datagrams();
    }

    @Override
    public void publish(PeerDirectory directory) {
        delegate.publish(directory);
    }

    @Override
    public void announce(Hello hello) {
        delegate.announce(hello);
    }

    @Override
    public void requireEncryption(String release) {
        delegate.requireEncryption(release);
    }

    @Override
    public void onPeerRestarted(NodeId peer, long bootCounter) {
        delegate.onPeerRestarted(peer, bootCounter);
    }

    @Override
    public void onPeerConnected(Consumer<NodeId> listener) {
        delegate.onPeerConnected(listener);
    }

    @Override
    public void onOtherCluster(OtherClusterListener listener) {
        delegate.onOtherCluster(listener);
    }

    @Override
    public void drain() {
        delegate.drain();
    }

    private final class Shard implements Transport {
        private final Transport transport;

        Shard(Transport transport) {
            this.transport = transport;
        }

        @Override
        public void request(NodeId peer, Request message, int budgetMillis, OnOutcome onOutcome) {
            tap.onPeerRequest(machine, peer, message, budgetMillis);
            transport.request(peer, message, budgetMillis, outcome -> {
                tap.onPeerOutcome(message, outcome);
                onOutcome.onOutcome(outcome);
            });
        }

        @Override
        public void requestAt(PeerAddress address, Request message, int budgetMillis, OnOutcome onOutcome) {
            transport.requestAt(address, message, budgetMillis, onOutcome);
        }

        @Override
        public void send(NodeId peer, Request message) {
            tap.onPeerRequest(machine, peer, message, 0);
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
            transport.handle(type, handler);
        }
    }
}
