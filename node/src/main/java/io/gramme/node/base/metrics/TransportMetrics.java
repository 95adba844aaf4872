package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.MetricsRegistry.Counter;

/** Metrics of the peer transport. */
public class TransportMetrics extends MetricGroup {
    /** Records nothing. */
    public static final TransportMetrics NONE = new TransportMetrics();

    private final Metric<Counter> peerFaults = registry.counter(
            "gramme_peer_faults_total", "Broken streams, malformed messages and oversized datagrams.", "kind");
    private final Metric<Counter> peerBytes =
            registry.counter("gramme_peer_bytes_total", "Bytes exchanged with peers.", "direction");
    private final Metric<Counter> handshakesRefused =
            registry.counter("gramme_peer_hellos_refused_total", "Peer handshakes that were refused.", "verdict");
    private final Counter connections = registry.level("gramme_peer_connections", "Open connections to peers.")
            .series();
    private final Counter brokenStreams = peerFaults.series("stream");
    private final Counter malformed = peerFaults.series("message");
    private final Counter droppedDatagrams = peerFaults.series("datagram");
    private final Counter overloaded = registry.counter(
                    "gramme_peer_overloaded_total", "Requests not sent because the peer's queue was full.")
            .series();
    private final Counter sent = peerBytes.series("sent");
    private final Counter received = peerBytes.series("received");
    private final Counter writes = registry.counter("gramme_peer_writes_total", "Writes of batched frames.")
            .series();

    protected TransportMetrics() {
        this(MetricsRegistry.NONE);
    }

    public TransportMetrics(MetricsRegistry registry) {
        super(registry);
    }

    /** A connection completed its handshake. */
    public void connectionOpened() {
        connections.inc();
    }

    /** An established connection was closed. */
    public void connectionClosed() {
        connections.dec();
    }

    /**
     * A handshake failed.
     *
     * @param reason the reason, in lower case with underscores
     */
    public void handshakeRefused(String reason) {
        handshakesRefused.series(reason).inc();
    }

    /** A connection was closed because of garbage, a bad checksum or a protocol violation. */
    public void streamBroken() {
        brokenStreams.inc();
    }

    /** An intact frame contained a message that could not be decoded. */
    public void messageMalformed() {
        malformed.inc();
    }

    /** A request was not sent, because the peer's queue is full. */
    public void requestOverloaded() {
        overloaded.inc();
    }

    /** A batch of frames was written. */
    public void written(int bytes) {
        writes.inc();
        sent.inc(bytes);
    }

    /** Bytes were read from a connection. */
    public void read(int bytes) {
        received.inc(bytes);
    }

    /** An oversized datagram was dropped. */
    public void datagramDropped() {
        droppedDatagrams.inc();
    }
}
