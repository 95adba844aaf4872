package io.gramme.spring.cache;

import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts this process's operations on one cache. Thread-safe. */
final class CacheCounts {
    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();
    private final LongAdder puts = new LongAdder();
    private final LongAdder evictions = new LongAdder();

    /** Counts a hit or a miss, and returns its argument. */
    @Nullable
    Object onLookup(@Nullable Object found) {
        (found == null ? misses : hits).increment();
        return found;
    }

    void onPut() {
        puts.increment();
    }

    void onEvictions(long keys) {
        evictions.add(keys);
    }

    long hits() {
        return hits.sum();
    }

    long misses() {
        return misses.sum();
    }

    long puts() {
        return puts.sum();
    }

    long evictions() {
        return evictions.sum();
    }
}
