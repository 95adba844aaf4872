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
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Wraps the real transport and drops selected responses after the node has executed the request. It also counts the
 * requests in flight.
 */
final class LossyWire implements Wire {
    private final Wire delegate = new SocketWire(256);
    private final Predicate<RawRequest> shouldDrop;
    private final LongSupplier clockNanos;
    private final Map<URI, Integer> inFlight = new HashMap<>();
    private int lostResponses;
    private int peakPerNode;
    private long peakBytes;
    private long bytes;

    LossyWire(Predicate<RawRequest> shouldDrop) {
        this(shouldDrop, System::nanoTime);
    }

    LossyWire(Predicate<RawRequest> shouldDrop, LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        this.shouldDrop = shouldDrop;
    }

    synchronized int lostResponses() {
        return lostResponses;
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
        onRequestStarted(node, request);
        return delegate.send(node, request, timeout)
                .whenComplete((ignored, failure) -> onRequestEnded(node, request))
                .thenCompose(response -> shouldDrop.test(request)
                        ? CompletableFuture.failedFuture(recordLoss())
                        : CompletableFuture.completedFuture(response));
    }

    private synchronized void onRequestStarted(URI node, RawRequest request) {
        peakPerNode = Math.max(peakPerNode, inFlight.merge(node, 1, Integer::sum));
        bytes += request.body().length;
        peakBytes = Math.max(peakBytes, bytes);
    }

    private synchronized void onRequestEnded(URI node, RawRequest request) {
        inFlight.merge(node, -1, Integer::sum);
        bytes -= request.body().length;
    }

    private synchronized WireException recordLoss() {
        lostResponses++;
        return new WireException("the response was lost", true, false);
    }

    @Override
    public Runnable after(Duration delay, Runnable task) {
        return delegate.after(delay, task);
    }

    @Override
    public long nanos() {
        return clockNanos.getAsLong();
    }

    @Override
    public double random() {
        return delegate.random();
    }

    @Override
    public String newId() {
        return delegate.newId();
    }

    @Override
    public void close() {
        delegate.close();
    }
}
