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
final class Requests {
    private static final double RETRY_SHARE = 0.1;
    private static final double HEDGE_SHARE = 0.05;
    private static final double MAX_TOKENS = 10;
    /** The number of endpoints to connect to before the first request. */
    private static final int PREPARED = 4;

    private final ClientSettings settings;
    private final Wire wire;
    private final ClientListener listener;
    private final @Nullable ClientTracer tracer;
    private final RegionRouter regions;
    private final RetryBudget retries;
    private final RetryBudget hedges = new RetryBudget(HEDGE_SHARE, MAX_TOKENS);
    private final Latencies latencies = new Latencies();
    private final Backoff backoff = new Backoff(Duration.ofMillis(25), Duration.ofMillis(250));
    private final PendingRequestQueue waiting;
    private final AtomicInteger pending = new AtomicInteger();
    private final Set<Attempts> inFlight = ConcurrentHashMap.newKeySet();
    private final Set<Runnable> closeActions = ConcurrentHashMap.newKeySet();
    private final SinceVersions sinceVersions;
    private final Senders senders;
    private final SentPatches sentPatches = new SentPatches();
    private volatile boolean closed;

    /** @param tracer {@code null} if requests are not traced */
    Requests(ClientSettings settings, Wire wire, ClientListener listener, @Nullable ClientTracer tracer) {
        this.settings = settings;
        this.wire = wire;
        this.sinceVersions = new SinceVersions(wire::wallMillis);
        this.senders = new Senders(wire::newId);
        this.listener = listener;
        this.tracer = tracer;
        // Large enough to retry every request that was in flight on a failed node.
        this.retries = new RetryBudget(RETRY_SHARE, Math.max(MAX_TOKENS, settings.maxInFlightPerNode()));
        this.regions = new RegionRouter(settings, wire);
        this.waiting = new PendingRequestQueue(regions);
        regions.onCapacity(waiting);
        wire.hear(regions);
    }

    /** Starts connecting to nodes before the first request, without blocking. */
    void prepare() {
        int left = PREPARED;
        for (URI endpoint : settings.endpoints()) {
            if (left-- > 0) {
                wire.prepare(endpoint, settings.commonHeaders());
            }
        }
    }

    /**
     * Executes a request until it gets a non-retryable response or fails.
     *
     * @param repeat builds the call for an attempt that follows one with an unknown outcome; {@code null} if it is the same
     * @param deadline the time on the wire's clock at which it fails
     * @param span the request's span, or {@code null} if it is not traced
     */
    CompletableFuture<FinalResponse> run(
            Call call, @Nullable Supplier<Call> repeat, long deadline, ClientTracer.@Nullable RequestSpan span) {
        if (closed) {
            return CompletableFuture.failedFuture(new IllegalStateException("the client is closed"));
        }
        if (pending.incrementAndGet() > settings.maxPending()) {
            pending.decrementAndGet();
            return CompletableFuture.failedFuture(new OverloadedException(Failure.local(
                    "overloaded", settings.maxPending() + " requests of this client are pending", Outcome.NONE, true)));
        }
        retries.onRequest();
        hedges.onRequest();
        nodes().refresh();
        Attempts attempts = new Attempts(this, call, repeat, deadline, span);
        inFlight.add(attempts);
        CompletableFuture<FinalResponse> result = attempts.start();
        if (closed) {
            attempts.onClosed();
        }
        return result;
    }

    /** Returns the deadline of a request that starts now. */
    long deadline() {
        return wire.nanos() + settings.requestTimeout().toNanos();
    }

    /** Returns the deadline of a request that starts now, for a patch that was first sent at the given time. */
    long patchDeadline(long firstSentNanos) {
        long now = wire.nanos();
        long window = Senders.RETRY_WINDOW.toNanos() - (now - firstSentNanos);
        return now + Math.min(settings.requestTimeout().toNanos(), window);
    }

    /** Returns the {@code Gramme-Repeat} for an attempt, now, of a write that was first sent at the given time. */
    String repeatMark(long firstSentNanos) {
        return Senders.repeatMark(wire.nanos() - firstSentNanos);
    }

    /** Returns a future that completes after a delay, or when the client closes. Completing it cancels the timer. */
    CompletableFuture<@Nullable Void> pause(Duration delay) {
        CompletableFuture<@Nullable Void> over = new CompletableFuture<>();
        Runnable end = () -> over.complete(null);
        Runnable cancel = wire.after(delay, end);
        Runnable unregister = onClose(end);
        over.whenComplete((nothing, failure) -> {
            cancel.run();
            unregister.run();
        });
        return over;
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
    void onEnd(Attempts attempts) {
        if (inFlight.remove(attempts)) {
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
        inFlight.forEach(Attempts::onClosed);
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
    Nodes nodes() {
        return regions.nodes();
    }

    RegionRouter regions() {
        return regions;
    }

    PendingRequestQueue waiting() {
        return waiting;
    }

    RetryBudget retries() {
        return retries;
    }

    RetryBudget hedges() {
        return hedges;
    }

    SinceVersions sinceVersions() {
        return sinceVersions;
    }

    SentPatches sentPatches() {
        return sentPatches;
    }

    Senders senders() {
        return senders;
    }

    Latencies latencies() {
        return latencies;
    }

    Backoff backoff() {
        return backoff;
    }
}
