package io.gramme.client;

import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.client.transport.SocketWire;
import io.gramme.client.transport.Wire;
import io.gramme.client.transport.WireException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Wraps the real transport and drops selected responses after the node has executed the request. It also counts the
 * requests in flight.
 */
final class LossyWire implements Wire {
    private final Wire wire = new SocketWire(256);
    private final Predicate<RawRequest> isLost;
    private final Map<URI, Integer> inFlight = new HashMap<>();
    private int lost;
    private int peakPerNode;
    private long peakBytes;
    private long bytes;

    LossyWire(Predicate<RawRequest> isLost) {
        this.isLost = isLost;
    }

    synchronized int lost() {
        return lost;
    }

    synchronized int peakPerNode() {
        return peakPerNode;
    }

    /** Returns the peak size of the request bodies in flight, in bytes. */
    synchronized long peakBytes() {
        return peakBytes;
    }

    @Override
    public CompletableFuture<RawAnswer> send(URI node, RawRequest request, Duration timeout) {
        begin(node, request);
        return wire.send(node, request, timeout)
                .whenComplete((answer, failure) -> end(node, request))
                .thenCompose(answer -> isLost.test(request)
                        ? CompletableFuture.failedFuture(lose())
                        : CompletableFuture.completedFuture(answer));
    }

    private synchronized void begin(URI node, RawRequest request) {
        peakPerNode = Math.max(peakPerNode, inFlight.merge(node, 1, Integer::sum));
        bytes += request.body().length;
        peakBytes = Math.max(peakBytes, bytes);
    }

    private synchronized void end(URI node, RawRequest request) {
        inFlight.merge(node, -1, Integer::sum);
        bytes -= request.body().length;
    }

    private synchronized WireException lose() {
        lost++;
        return new WireException("the response was lost", true, false);
    }

    @Override
    public Runnable after(Duration delay, Runnable task) {
        return wire.after(delay, task);
    }

    @Override
    public long nanos() {
        return wire.nanos();
    }

    @Override
    public double random() {
        return wire.random();
    }

    @Override
    public String newId() {
        return wire.newId();
    }

    @Override
    public void close() {
        wire.close();
    }
}
