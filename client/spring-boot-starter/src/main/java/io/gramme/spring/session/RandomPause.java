package io.gramme.spring.session;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** Blocks a request's thread on the real clock, so that competing saves do not collide again. */
final class RandomPause {
    private RandomPause() {}

    /** @param failures the number of the save's earlier attempts */
    static void after(int failures) {
        long maxMillis = Math.min(500, 50L << failures);
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(maxMillis * 1_000_000));
    }
}
