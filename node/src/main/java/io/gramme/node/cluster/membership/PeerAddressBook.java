package io.gramme.node.cluster.membership;

import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.PeerDirectory;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks each peer's address, preferring gossip to the ring, and publishes every change to the transport. Holds only
 * nodes that the ring or gossip lists. Confined to the control loop.
 */
final class PeerAddressBook {
    private final NodeId self;
    private final NodeTransport transport;
    private final Map<NodeId, PeerAddress> gossiped = new HashMap<>();
    private Map<NodeId, PeerAddress> published = Map.of();
    private Set<NodeId> remote = Set.of();
    private @Nullable Ring ring;

    PeerAddressBook(NodeId self, NodeTransport transport) {
        this.self = self;
        this.transport = transport;
    }

    void setRing(Ring newest) {
        ring = newest;
        publish();
    }

    /** Sets the nodes that are in other regions. */
    void setRemoteNodes(Set<NodeId> nodes) {
        if (!nodes.equals(remote)) {
            remote = nodes;
            transport.publish(PeerDirectory.of(published, remote));
        }
    }

    void setAddress(NodeId node, PeerAddress address) {
        if (!node.equals(self) && !address.equals(gossiped.put(node, address))) {
            publish();
        }
    }

    void remove(NodeId node) {
        if (gossiped.remove(node) != null) {
            publish();
        }
    }

    @Nullable
    PeerAddress address(NodeId node) {
        return published.get(node);
    }

    private void publish() {
        Map<NodeId, PeerAddress> addresses = new HashMap<>();
        if (ring != null) {
            for (Member member : ring.members().all()) {
                if (!member.id().equals(self)) {
                    addresses.put(
                            member.id(), PeerAddress.parse(member.addresses().peer()));
                }
            }
        }
        addresses.putAll(gossiped);
        if (!addresses.equals(published)) {
            published = Collections.unmodifiableMap(addresses);
            transport.publish(PeerDirectory.of(addresses, remote));
        }
    }
}
