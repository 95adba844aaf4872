package io.gramme.client;

import java.net.URI;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Receives a client's events, typically to record metrics.
 *
 * <p>Methods are called on the thread that completes a request: the caller of a synchronous request, or the callback
 * executor. Implementations must be thread-safe and return quickly. Attempts are reported no later than the completion
 * of the next request.
 */
public interface ClientListener {
    /** A listener that ignores all events. */
    ClientListener NONE = new ClientListener() {};

    /**
     * Called after an attempt has ended.
     *
     * @param status the HTTP status, or 0 if there was no response
     */
    default void onAttempt(URI node, String method, int status, Duration elapsed) {}

    /**
     * Called after a request has ended, including its retries and backoff.
     *
     * @param operation {@code get}, {@code put}, {@code create}, {@code delete}, {@code keys}, {@code range},
     *     {@code find}, {@code clear}, {@code count}, {@code batch}, {@code bucket-settings} or {@code ring}; for
     *     indexes, {@code index-} followed by {@code create}, {@code status}, {@code list} or {@code drop}; for
     *     strong keys, {@code strong-} followed by
     *     {@code get}, {@code settle}, {@code put}, {@code create}, {@code compare-and-set}, {@code delete}, {@code
     *     add} or {@code keys}; for locks, {@code lock-} followed by {@code acquire}, {@code renew}, {@code release},
     *     {@code get}, {@code list} or {@code break}. An update is reported as its reads and writes, and each page or
     *     step as one request. A change feed reports only its failures, as {@code changes}
     * @param result {@code ok}, {@code not-found}, the {@linkplain Failure#type() failure's type} such as
     *     {@code quorum-timeout}, or {@code failed} if a codec or resolver threw an exception; for a batch, that of
     *     its first failed operation
     */
    default void onRequest(String operation, String result, Duration elapsed) {}

    /** Called after a failed attempt has been retried. */
    default void onRetry(String method) {}

    /** Called after a late request has been hedged, that is, also sent to another node. */
    default void onHedge() {}

    /**
     * Called on the callback executor after the client has {@linkplain GrammeClient.Builder#failover failed over} to
     * another region, or has returned from one.
     */
    default void onRegionChanged(String from, String to) {}

    /**
     * Called on the thread that opens a {@link NearCache}. Its hits are not reported one by one, and its other reads
     * are requests of the operation {@code get}.
     *
     * @param stats returns the cache's current statistics
     */
    default void onNearCacheOpened(String bucket, Supplier<NearCacheStats> stats) {}

    /**
     * Called on the thread that closes a near cache or its client.
     *
     * @param stats the same object as in {@link #onNearCacheOpened}
     */
    default void onNearCacheClosed(String bucket, Supplier<NearCacheStats> stats) {}
}
