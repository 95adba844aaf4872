package io.gramme.client.transport;

import java.security.SecureRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** Generates unique request ids: 64 random bits per process and 64 bits that never repeat within it. Thread-safe. */
final class RequestIds {
    private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;
    private static final AtomicLong COUNTER = new AtomicLong();

    private RequestIds() {}

    /** Initializes the generator, which is slow in a new process, before the first write. */
    static final class WarmUp implements Runnable {
        @Override
        public void run() {
            next();
        }
    }

    /** The random seeds, initialized on first use. */
    private static final class Seeds {
        static final long PROCESS_BITS;
        static final long COUNTER_SEED;

        static {
            SecureRandom random = new SecureRandom();
            PROCESS_BITS = random.nextLong();
            COUNTER_SEED = random.nextLong();
        }
    }

    static String next() {
        // Every mixing step is invertible, so distinct inputs stay distinct (SplitMix64).
        long mixed = Seeds.COUNTER_SEED + COUNTER.getAndAdd(GOLDEN_GAMMA);
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return new UUID(Seeds.PROCESS_BITS, mixed ^ (mixed >>> 31)).toString();
    }
}
