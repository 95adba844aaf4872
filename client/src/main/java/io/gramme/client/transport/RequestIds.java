package io.gramme.client.transport;

import java.security.SecureRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Generates unique request ids: 64 random bits, and 64 bits from a counter with a random start. Both are drawn again
 * every second, because the copies of a process snapshot would otherwise repeat each other's ids. Thread-safe.
 */
final class RequestIds {
    private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;
    private static final AtomicLong COUNTER = new AtomicLong();

    private static final long SEED_LIFETIME_MILLIS = 1000;
    private static final AtomicReference<@Nullable Seeds> SEEDS = new AtomicReference<>();

    private record Seeds(long prefix, long counterStart, long wallMillis) {}

    private RequestIds() {}

    /** Initializes the generator, which is slow in a new process, before the first write. */
    static final class WarmUp implements Runnable {
        @Override
        public void run() {
            next();
        }
    }

    static String next() {
        return next(System.currentTimeMillis());
    }

    static String next(long wallMillis) {
        Seeds seeds = SEEDS.get();
        if (seeds == null || Math.abs(wallMillis - seeds.wallMillis) > SEED_LIFETIME_MILLIS) {
            SecureRandom random = new SecureRandom();
            seeds = new Seeds(random.nextLong(), random.nextLong(), wallMillis);
            SEEDS.set(seeds);
        }
        // Every mixing step is invertible, so distinct inputs stay distinct (SplitMix64).
        long mixed = seeds.counterStart + COUNTER.getAndAdd(GOLDEN_GAMMA);
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return new UUID(seeds.prefix, mixed ^ (mixed >>> 31)).toString();
    }
}
