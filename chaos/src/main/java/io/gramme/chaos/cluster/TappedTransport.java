package io.gramme.chaos.cluster;

import io.gramme.node.cluster.transport.Datagrams;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.PeerDirectory;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.service.RequestHandler;
import io.gramme.ring.NodeId;
import java.util.function.Consumer;

/** Passes every request that a node sends to a known peer to a tap. Unlike a codec, it knows the recipient. */
final class TappedTransport implements NodeTransport {
    private final NodeTransport real;
    private final int machine;
    private final RequestTap tap;

    TappedTransport(NodeTransport real, int machine, RequestTap tap) {
        this.real = real;
        this.machine = machine;
        this.tap = tap;
    }

    @Override
    public Transport shard(int shard) {
        return new Shard(real.shard(shard));
    }

    @Override
    public Datagrams datagrams() {
        return real.datagrams();
    }

    @Override
    public void publish(PeerDirectory directory) {
        real.publish(directory);
    }

    @Override
    public void announce(Hello hello) {
        real.announce(hello);
    }

    @Override
    public void encryptedOnly(String release) {
        real.encryptedOnly(release);
    }

    @Override
    public void restarted(NodeId peer, long bootCounter) {
        real.restarted(peer, bootCounter);
    }

    @Override
    public void onPeerConnected(Consumer<NodeId> listener) {
        real.onPeerConnected(listener);
    }

    @Override
    public void onOtherCluster(OtherClusterListener listener) {
        real.onOtherCluster(listener);
    }

    @Override
    public void drain() {
        real.drain();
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
                if (outcome instanceof Reply reply) {
                    tap.onPeerReply(message, reply);
                }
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
        public void isBack(NodeId peer) {
            transport.isBack(peer);
        }

        @Override
        public void isMistaken(PeerAddress address) {
            transport.isMistaken(address);
        }

        @Override
        public <M extends Request> void handle(Class<M> type, RequestHandler<M> handler) {
            transport.handle(type, handler);
        }
    }
}
