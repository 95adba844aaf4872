package io.gramme.node.api.http.exchange;

import io.gramme.node.store.causality.HybridClock;
import io.vertx.core.http.HttpHeaders;

/**
 * Computes the {@code Gramme-Since} that a response suggests for the client's next strong change. Confined to one event
 * loop.
 *
 * <p>A proposer accepts any number from the newest receipt that the key has dropped up to ten seconds beyond its own
 * clock. The cluster time is in that range, unless the key is so busy that its receipts span less than the difference
 * between two nodes' clocks. A response that carries a version of such a key therefore suggests that version.
 */
public final class SinceHeader {
    /** A version that is further ahead might be refused by the proposers of other keys. */
    private static final long MAX_LEAD_MILLIS = HybridClock.FAR_AHEAD_MILLIS / 2;

    private long cachedMillis;
    private CharSequence cachedText = "0";

    /** Returns the suggestion of a response without a version. */
    public CharSequence format(long nowMillis) {
        if (nowMillis != cachedMillis) {
            cachedMillis = nowMillis;
            cachedText = HttpHeaders.createOptimized(Long.toString(HybridClock.of(nowMillis)));
        }
        return cachedText;
    }

    /** Returns the suggestion of a response whose highest version is given, or is 0. */
    static long suggestion(long nowMillis, long version) {
        long now = HybridClock.of(nowMillis);
        return HybridClock.millis(version) - nowMillis > MAX_LEAD_MILLIS ? now : Math.max(now, version);
    }
}
