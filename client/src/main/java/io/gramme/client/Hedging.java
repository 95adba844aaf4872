package io.gramme.client;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides when an attempt is late enough to be hedged, and limits the hedges (rule 14 of the rules for clients).
 * Thread-safe.
 */
final class Hedging {
    /** The hedges of one request. */
    static final int MAX_HEDGES = 2;

    static final int MAX_KINDS = 1024;

    private static final double HEDGE_RATIO = 0.05;
    private static final int MIN_SAMPLES = 16;
    private static final long MIN_DELAY_NANOS = 15_000_000;
    /** Each hedge of a patch leaves a receipt in its document, so they must stay rare. */
    private static final long MIN_PATCH_DELAY_NANOS = 100_000_000;

    private final boolean isEnabled;
    private final RetryBudget budget;
    private final Map<String, Kind> kinds = new ConcurrentHashMap<>();

    Hedging(ClientSettings settings) {
        this.isEnabled = settings.hedging();
        // Large enough to hedge every request that is in flight on a node when it stalls.
        this.budget = new RetryBudget(HEDGE_RATIO, settings.maxInFlightPerNode());
    }

    RetryBudget budget() {
        return budget;
    }

    /** Returns the latencies of similar calls, or {@code null} if the call's duration says nothing about its node. */
    @Nullable
    Kind kindOf(Call call) {
        if (!isEnabled
                || call.isClearOrCount()
                || call.usesIndex()
                || call.isSettlingRead()
                || (!call.isRead() && (call.key() == null || call.isLarge()))) {
            return null;
        }
        String name = nameOf(call);
        Kind kind = kinds.get(name);
        if (kind == null) {
            if (kinds.size() >= MAX_KINDS) {
                kinds.clear();
            }
            Kind created = new Kind(call);
            kind = Objects.requireNonNullElse(kinds.putIfAbsent(name, created), created);
        }
        return kind;
    }

    /** The method, the route and the bucket. The number of further segments distinguishes an item from a range. */
    private static String nameOf(Call call) {
        StringBuilder name = new StringBuilder(call.method()).append(call.isConditionalWrite() ? '?' : ' ');
        String path = call.path();
        int slashes = 0;
        for (int i = 0; i < path.length(); i++) {
            char c = path.charAt(i);
            slashes += c == '/' ? 1 : 0;
            if (slashes <= 3 || c == '/') {
                name.append(c);
            }
        }
        return name.toString();
    }

    /** The latency of one kind of call, estimated like TCP's round-trip time (RFC 6298). */
    static final class Kind {
        private final boolean isRead;
        private final boolean isConditional;
        private final long minDelayNanos;
        private int samples;
        private double meanNanos;
        private double deviationNanos;
        private volatile long delayNanos;
        private volatile boolean nodesAllowHedges;

        Kind(Call call) {
            this.isRead = call.isRead();
            this.isConditional = call.isConditionalWrite();
            this.minDelayNanos = call.isPatch() ? MIN_PATCH_DELAY_NANOS : MIN_DELAY_NANOS;
        }

        /** Returns the time after which an attempt is late, or 0 until enough latencies are known. */
        long delayNanos() {
            return delayNanos;
        }

        /** A conditional write is never hedged, because two owners would check its condition at the same time. */
        boolean mayHedge() {
            return isRead || (nodesAllowHedges && !isConditional);
        }

        /** @param hadTime whether the response had a {@code Gramme-Time} */
        synchronized void onCompleted(long latencyNanos, boolean hadTime) {
            // The late responses of a node that resumes must not postpone the next hedges by much.
            long elapsedNanos = delayNanos == 0 ? latencyNanos : Math.min(latencyNanos, 2 * delayNanos);
            nodesAllowHedges = hadTime;
            meanNanos = samples == 0 ? elapsedNanos : meanNanos;
            deviationNanos += (Math.abs(elapsedNanos - meanNanos) - deviationNanos) / 4;
            meanNanos += (elapsedNanos - meanNanos) / 8;
            samples = Math.min(MIN_SAMPLES, samples + 1);
            if (samples == MIN_SAMPLES) {
                delayNanos = Math.max(minDelayNanos, (long) (2 * meanNanos + 4 * deviationNanos));
            }
        }
    }
}
