package io.gramme.node.cluster.transport.wire;

import io.gramme.node.cluster.transport.WireLimits;

/**
 * The transport's per-shard limits and timeouts.
 *
 * @param linkInFlight in-flight requests to one peer; further ones are {@code Overloaded}
 * @param batchBytes bytes of small frames queued for one peer. Further requests are {@code Overloaded}, and a peer that
 *     leaves twice as many reply bytes unread is disconnected
 * @param largeBytes bytes of large messages queued for one peer
 * @param assemblyBytes bytes of large messages being reassembled, across all peers
 * @param connections inbound connections, however many nodes are known
 * @param times keep-alive and retry timing
 */
public record TransportConfig(
        int linkInFlight, int batchBytes, int largeBytes, int assemblyBytes, int connections, Times times) {
    public TransportConfig {
        if (linkInFlight < 1 || batchBytes < WireLimits.MAX_FRAME_BYTES || connections < 1) {
            throw new IllegalArgumentException("transport bounds too small");
        }
        if (Math.min(largeBytes, assemblyBytes) < WireLimits.MAX_MESSAGE_BYTES) {
            throw new IllegalArgumentException("one large message must fit: " + WireLimits.MAX_MESSAGE_BYTES);
        }
    }

    /** Returns a copy that allows at most this many inbound connections. */
    public TransportConfig withConnections(int max) {
        return new TransportConfig(
                linkInFlight, batchBytes, largeBytes, assemblyBytes, Math.min(connections, max), times);
    }

    /**
     * Timeouts and delays, in milliseconds.
     *
     * @param connect the dial timeout
     * @param handshake the time after which a connection that is not yet open is closed
     * @param pingAfter the idle time after which the peer is pinged
     * @param idle the idle time after which the connection is closed
     * @param unused the time without requests after which a link is closed until it is needed again
     * @param backoffMin the first reconnect delay, which doubles after each failure
     * @param backoffMax the longest reconnect delay; each actual delay is drawn from the upper half of the current one
     */
    public record Times(
            int connect, int handshake, int pingAfter, int idle, int unused, int backoffMin, int backoffMax) {
        /** The dial timeout for a peer in another region, which allows for a lost packet. */
        public int wideAreaConnect() {
            return 3 * connect;
        }
    }

    public static final TransportConfig DEFAULTS = new TransportConfig(
            2048, 1 << 20, 36 << 20, 64 << 20, 1 << 14, new Times(1_000, 3_000, 2_000, 6_000, 120_000, 100, 5_000));
}
