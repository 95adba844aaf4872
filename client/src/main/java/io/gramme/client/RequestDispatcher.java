package io.gramme.client;

import io.gramme.client.transport.Wire;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts logical requests, holds their shared state and limits how many are pending. Thread-safe. */
final class RequestDispatcher {
    private static final double RETRY_RATIO = 0.1;
    private static final double MAX_TOKENS = 10;
    /** The number of endpoints to connect to before the first request. */
    private static final int MAX_PRECONNECTED = 4;

    private final ClientSettings settings;
    private final Wire wire;
    private final ClientListener listener;
    private final @Nullable ClientTracer tracer;
    private final RegionRouter regions;
    private final RetryBudget retryBudget;
    private final Hedging hedging;
    private final Backoff backoff = new Backoff(Duration.ofMillis(25), Duration.ofMillis(250));
    private final PendingRequestQueue queue;
    private final AtomicInteger pending = new AtomicInteger();
    private final Set<RequestExecution> inFlight = ConcurrentHashMap.newKeySet();
    private final Set<Runnable> closeActions = ConcurrentHashMap.newKeySet();
    private final SinceVersions sinceVersions;
    private final SenderPool senders;
    private final SentPatches sentPatches = new SentPatches();
    private final PatchFallbacks patchFallbacks = new PatchFallbacks();
    private final UpdateTurns updateTurns = new UpdateTurns(this);
    private volatile boolean closed;

    /** @param tracer {@code null} if requests are not traced */
    RequestDispatcher(ClientSettings settings, Wire wire, ClientListener listener, @Nullable ClientTracer tracer) {
        ClusterIdentity identity = new ClusterIdentity(settings.headerSource(), settings.clusterId());
        this.settings = settings.with(identity);
        this.wire = wire;
        this.sinceVersions = new SinceVersions(wire::wallMillis);
        this.senders = new SenderPool(wire::newId);
        this.listener = listener;
        this.tracer = tracer;
        // Large enough to retry every request that was in flight on a failed node.
        this.retryBudget = new RetryBudget(RETRY_RATIO, Math.max(MAX_TOKENS, settings.maxInFlightPerNode()));
        this.hedging = new Hedging(settings);
        this.regions = new RegionRouter(this.settings, wire, identity);
        this.queue = new PendingRequestQueue(regions, wire);
        regions.setCapacityListener(queue);
        wire.hear(regions);
    }

    /** Starts connecting to nodes before the first request, without blocking. */
    void preconnect() {
        int remaining = MAX_PRECONNECTED;
        for (URI endpoint : settings.endpoints()) {
            if (remaining-- > 0) {
                wire.prepare(endpoint, settings.commonHeaders());
            }
        }
    }

    /**
     * Executes a request until it gets a non-retryable response or fails.
     *
     * @param repeat builds the call for an attempt that follows one with an unknown outcome; {@code null} if it is the
     *     same
     * @param deadlineNanos the time on the wire's clock at which it fails
     * @param span the request's span, or {@code null} if it is not traced
     */
    CompletableFuture<FinalResponse> run(
            Call call, @Nullable Supplier<Call> repeat, long deadlineNanos, ClientTracer.@Nullable RequestSpan span) {
        if (closed) {
            return CompletableFuture.failedFuture(new IllegalStateException("the client is closed"));
        }
        if (pending.incrementAndGet() > settings.maxPending()) {
            pending.decrementAndGet();
            return CompletableFuture.failedFuture(new OverloadedException(Failure.local(
                    "overloaded", settings.maxPending() + " requests of this client are pending", Outcome.NONE, true)));
        }
        retryBudget.onRequest();
        hedging.budget().onRequest();
        nodes().refresh();
        RequestExecution execution = new RequestExecution(this, call, repeat, deadlineNanos, span);
        inFlight.add(execution);
        CompletableFuture<FinalResponse> result = execution.start();
        if (closed) {
            execution.onClosed();
        }
        return result;
    }

    /** Returns the deadline of a request that starts now. */
    long deadlineNanos() {
        return wire.nanos() + settings.requestTimeout().toNanos();
    }

    /** Returns the deadline of a request that starts now, for a patch that was first sent at the given time. */
    long patchDeadlineNanos(long firstSentNanos) {
        long nowNanos = wire.nanos();
        long windowNanos = SenderPool.RETRY_WINDOW.toNanos() - (nowNanos - firstSentNanos);
        return nowNanos + Math.min(settings.requestTimeout().toNanos(), windowNanos);
    }

    /** Returns the {@code Gramme-Repeat} for an attempt, now, of a write that was first sent at the given time. */
    String repeatHeaderValue(long firstSentNanos) {
        return SenderPool.repeatHeaderValue(wire.nanos() - firstSentNanos);
    }

    /** Returns a future that completes after a delay, or when the client closes. Completing it cancels the timer. */
    CompletableFuture<@Nullable Void> completeAfter(Duration delay) {
        CompletableFuture<@Nullable Void> elapsed = new CompletableFuture<>();
        Runnable complete = () -> elapsed.complete(null);
        Runnable cancel = wire.after(delay, complete);
        Runnable unregister = onClose(complete);
        elapsed.whenComplete((ignored, failure) -> {
            cancel.run();
            unregister.run();
        });
        return elapsed;
    }

    /**
     * Registers an idempotent action to run when the client closes, or now if it is closed.
     *
     * @return removes the action
     */
    Runnable onClose(Runnable action) {
        closeActions.add(action);
        if (closed) {
            action.run();
        }
        return () -> closeActions.remove(action);
    }

    /** Releases a request that has completed or is about to. Idempotent. */
    void onEnd(RequestExecution execution) {
        if (inFlight.remove(execution)) {
            pending.decrementAndGet();
        }
    }

    /** Returns a copy of the exception with the combined outcome of all attempts. */
    static GrammeException withOutcome(GrammeException exception, Outcome outcome) {
        Failure failure = exception.failure().withOutcome(outcome);
        if (exception instanceof QuorumTimeoutException) {
            return new QuorumTimeoutException(failure);
        }
        if (exception instanceof OverloadedException) {
            return new OverloadedException(failure);
        }
        if (exception instanceof RegionNotServingException) {
            return new RegionNotServingException(failure);
        }
        if (exception instanceof StaleReadException) {
            return new StaleReadException(failure);
        }
        return exception instanceof TransportException
                ? new TransportException(failure)
                : new UnavailableException(failure);
    }

    void close() {
        closed = true;
        // Closing the wire cancels its timers, so requests that wait for one would never complete.
        inFlight.forEach(RequestExecution::onClosed);
        closeActions.forEach(Runnable::run);
        wire.close();
    }

    boolean isClosed() {
        return closed;
    }

    ClientSettings settings() {
        return settings;
    }

    Wire wire() {
        return wire;
    }

    ClientListener listener() {
        return listener;
    }

    @Nullable
    ClientTracer tracer() {
        return tracer;
    }

    /** Returns the nodes of the region in use. */
    RegionNodes nodes() {
        return regions.nodes();
    }

    RegionRouter regions() {
        return regions;
    }

    PendingRequestQueue queue() {
        return queue;
    }

    RetryBudget retryBudget() {
        return retryBudget;
    }

    Hedging hedging() {
        return hedging;
    }

    SinceVersions sinceVersions() {
        return sinceVersions;
    }

    PatchFallbacks patchFallbacks() {
        return patchFallbacks;
    }

    SentPatches sentPatches() {
        return sentPatches;
    }

    SenderPool senders() {
        return senders;
    }

    UpdateTurns updateTurns() {
        return updateTurns;
    }

    Backoff backoff() {
        return backoff;
    }
}
