package io.gramme.node.cluster.transport;

import io.gramme.ring.NodeId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An immutable snapshot of the known nodes' peer addresses. It supports lookups, but not iteration. */
public final class PeerDirectory {
    public static final PeerDirectory EMPTY = new PeerDirectory(Map.of());

    private final Map<NodeId, PeerAddress> addresses;

    private PeerDirectory(Map<NodeId, PeerAddress> addresses) {
        this.addresses = addresses;
    }

    public static PeerDirectory of(Map<NodeId, PeerAddress> addresses) {
        return new PeerDirectory(new HashMap<>(addresses));
    }

    /** Returns the number of known nodes. */
    public int size() {
        return addresses.size();
    }

    /** Returns the node's address, or {@code null} if it is unknown, which makes the node unreachable. */
    public @Nullable PeerAddress address(NodeId node) {
        return addresses.get(node);
    }
}
