package io.gramme.node.cluster.transport;

import io.gramme.ring.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An immutable snapshot of the known nodes' peer addresses. It supports lookups, but not iteration. */
public final class PeerDirectory {
    public static final PeerDirectory EMPTY = of(Map.of());

    private final Map<NodeId, PeerAddress> addresses;
    private final Set<PeerAddress> remote;

    private PeerDirectory(Map<NodeId, PeerAddress> addresses, Set<PeerAddress> remote) {
        this.addresses = addresses;
        this.remote = remote;
    }

    public static PeerDirectory of(Map<NodeId, PeerAddress> addresses) {
        return of(addresses, Set.of());
    }

    /** @param remote the nodes that are in other regions */
    public static PeerDirectory of(Map<NodeId, PeerAddress> addresses, Set<NodeId> remote) {
        return new PeerDirectory(
                new HashMap<>(addresses),
                remote.stream().map(addresses::get).filter(Objects::nonNull).collect(Collectors.toSet()));
    }

    /** Whether the address is that of a node in another region. */
    public boolean isRemote(PeerAddress address) {
        return remote.contains(address);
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
