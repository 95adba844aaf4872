package io.gramme.node.cluster.transport.wire;

import io.gramme.node.cluster.transport.PeerAddress;
import org.jspecify.annotations.Nullable;

/** Opens byte streams for one shard. */
public interface Network {
    /**
     * Connects to an address. Calls back once on the shard's event loop, never synchronously, within one connect
     * timeout per address of the host name.
     *
     * @param encrypted start with TLS. Writes wait for the TLS handshake, and a peer without TLS support closes the
     *     stream
     */
    void dial(PeerAddress address, boolean encrypted, OnDialed onDialed);

    /** Returns the same network with the longer connect timeout for peers in other regions. */
    default Network wideArea() {
        return this;
    }

    /**
     * Reports that the connection to this address broke or reached the wrong node, so that its host name is resolved
     * again soon.
     *
     * @return whether the next dial goes to another address of the same name
     */
    default boolean demoteAddress(PeerAddress address) {
        return false;
    }

    /**
     * Reports the IP address from which the peer at this address connected. If the peer has a host name, that IP
     * address is tried after the name's own, which may be outdated.
     */
    default void suggestAddress(PeerAddress address, String sourceAddress) {}

    /** Receives the result of a dial. */
    @FunctionalInterface
    interface OnDialed {
        /** @param pipe the open stream, or {@code null} if the dial failed */
        void onDialed(@Nullable Pipe pipe);
    }
}
