package io.gramme.node.cluster.transport;

/**
 * Small unreliable packets for gossip. They may be lost, duplicated, reordered, replayed or forged, so gossip signs and
 * verifies its own packets. Confined to the control loop.
 */
public interface Datagrams {
    /** Sends 1..{@link WireLimits#MAX_DATAGRAM_BYTES} bytes without confirmation. Takes ownership of the array. */
    void send(PeerAddress to, byte[] packet);

    /** Sets the single receiver. Call before the node starts listening. */
    void onDatagram(Receiver receiver);

    /** Receives unvalidated packets. Oversized ones have already been dropped. */
    @FunctionalInterface
    interface Receiver {
        /** @param from the source address reported by the network */
        void onDatagram(PeerAddress from, byte[] packet);
    }
}
