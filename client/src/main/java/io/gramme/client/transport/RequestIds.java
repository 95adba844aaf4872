package io.gramme.client.transport;

import java.security.SecureRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** Generates unique request ids: 64 random bits per process and 64 bits that never repeat within it. Thread-safe. */
final class RequestIds {
    private static final long GOLDEN = 0x9e3779b97f4a7c15L;
    private static final AtomicLong NEXT = new AtomicLong();

    private RequestIds() {}

    /** Initializes the generator, which is slow in a new process, before the first write. */
    static final class Ahead implements Runnable {
        @Override
        public void run() {
            next();
        }
    }

    /** The random seeds, initialized on first use. */
    private static final class Drawn {
        static final long NAME;
        static final long FIRST;

        static {
            SecureRandom random = new SecureRandom();
            NAME = random.nextLong();
            FIRST = random.nextLong();
        }
    }

    static String next() {
        // Every mixing step is invertible, so distinct inputs stay distinct (SplitMix64).
        long mixed = Drawn.FIRST + NEXT.getAndAdd(GOLDEN);
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return new UUID(Drawn.NAME, mixed ^ (mixed >>> 31)).toString();
    }
}
