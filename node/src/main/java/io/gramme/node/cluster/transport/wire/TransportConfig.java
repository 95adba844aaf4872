package io.gramme.node.cluster.transport.wire;

import io.gramme.node.cluster.transport.WireLimits;

/**
 * The transport's per-shard limits and timeouts.
 *
 * @param maxInFlightPerLink in-flight requests to one peer; further ones are {@code Overloaded}
 * @param maxBatchBytes bytes of small frames queued for one peer. Further requests are {@code Overloaded}, and a peer
 *     that leaves twice as many reply bytes unread is disconnected
 * @param maxConnections inbound connections, however many nodes are known
 * @param maxRecordBytes the largest record that a node can store, from which the limit on messages follows
 * @param timeouts keep-alive and retry timing
 */
public record TransportConfig(
        int maxInFlightPerLink, int maxBatchBytes, int maxConnections, int maxRecordBytes, Timeouts timeouts) {

    public TransportConfig {
        if (maxInFlightPerLink < 1 || maxBatchBytes < WireLimits.MAX_FRAME_BYTES || maxConnections < 1) {
            throw new IllegalArgumentException("transport bounds too small");
        }
    }

    /** Returns a copy that allows at most this many inbound connections. */
    public TransportConfig withConnections(int max) {
        return new TransportConfig(
                maxInFlightPerLink, maxBatchBytes, Math.min(maxConnections, max), maxRecordBytes, timeouts);
    }

    /** Returns a copy for smaller records. */
    public TransportConfig withMaxRecordBytes(int bytes) {
        return new TransportConfig(maxInFlightPerLink, maxBatchBytes, maxConnections, bytes, timeouts);
    }

    /** The largest message that a peer accepts: a record, and a margin for its key and the other fields. */
    int maxMessageBytes(int protocolVersion) {
        int recordBytes = protocolVersion >= HelloFrame.LARGE_RECORDS_VERSION ? maxRecordBytes : maxRecordBytes / 2;
        return recordBytes + marginBytes(maxRecordBytes);
    }

    private static int marginBytes(int maxRecordBytes) {
        return maxRecordBytes / 32 + WireLimits.MAX_MESSAGE_BYTES - WireLimits.MAX_BODY_BYTES;
    }

    /**
     * Timeouts and delays, in milliseconds.
     *
     * @param connectMillis the dial timeout
     * @param handshakeMillis the time after which a connection that is not yet open is closed
     * @param pingAfterMillis the idle time after which the peer is pinged
     * @param idleMillis the idle time after which the connection is closed
     * @param unusedMillis the time without requests after which a link is closed until it is needed again
     * @param minBackoffMillis the first reconnect delay, which doubles after each failure
     * @param maxBackoffMillis the longest reconnect delay; each actual delay is drawn from the upper half of the
     *     current one
     */
    public record Timeouts(
            int connectMillis,
            int handshakeMillis,
            int pingAfterMillis,
            int idleMillis,
            int unusedMillis,
            int minBackoffMillis,
            int maxBackoffMillis) {
        /** The dial timeout for a peer in another region, which allows for a lost packet. */
        public int wideAreaConnectMillis() {
            return 3 * connectMillis;
        }
    }

    public static final TransportConfig DEFAULTS = new TransportConfig(
            2048, 1 << 20, 1 << 14, 32 << 20, new Timeouts(1_000, 3_000, 2_000, 6_000, 120_000, 100, 5_000));
}
