package io.gramme.client.metrics;

import io.gramme.client.NearCacheStats;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The combined statistics of all near caches of one bucket. The counts include closed caches, so they never decrease.
 * Thread-safe.
 */
final class NearCacheTotals {
    private final List<Supplier<NearCacheStats>> open = new ArrayList<>();
    private long closedHits;
    private long closedMisses;
    private long closedEvictions;

    synchronized void onOpened(Supplier<NearCacheStats> cache) {
        open.add(cache);
    }

    synchronized void onClosed(Supplier<NearCacheStats> cache) {
        if (open.remove(cache)) {
            NearCacheStats finalStats = cache.get();
            closedHits += finalStats.hits();
            closedMisses += finalStats.misses();
            closedEvictions += finalStats.evictions();
        }
    }

    synchronized long hits() {
        return closedHits + sum(NearCacheStats::hits);
    }

    synchronized long misses() {
        return closedMisses + sum(NearCacheStats::misses);
    }

    synchronized long evictions() {
        return closedEvictions + sum(NearCacheStats::evictions);
    }

    synchronized long entries() {
        return sum(NearCacheStats::entries);
    }

    synchronized long bytes() {
        return sum(NearCacheStats::bytes);
    }

    /** Returns the highest staleness of an open cache. */
    synchronized double stalenessSeconds() {
        return open.stream()
                .mapToDouble(cache -> cache.get().staleness().toMillis() / 1_000.0)
                .max()
                .orElse(0);
    }

    private long sum(ToLongFunction<NearCacheStats> statistic) {
        return open.stream().map(Supplier::get).mapToLong(statistic).sum();
    }
}
