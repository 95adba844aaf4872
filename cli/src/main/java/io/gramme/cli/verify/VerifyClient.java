package io.gramme.cli.verify;

import java.util.SplittableRandom;

/**
 * One client of a run, confined to its thread. All clients start their operations on the same tick, because races need
 * overlapping requests. A client that misses a tick waits for the next, so the rate is never exceeded.
 */
final class VerifyClient {
    private final String name;
    private final RunClock clock;
    private final long tickNanos;
    private final long endNanos;
    private final SplittableRandom random = new SplittableRandom();
    private long values;

    VerifyClient(String name, RunClock clock, long tickNanos, long endNanos) {
        this.name = name;
        this.clock = clock;
        this.tickNanos = tickNanos;
        this.endNanos = endNanos;
    }

    String name() {
        return name;
    }

    RunClock clock() {
        return clock;
    }

    /** Returns a random number below the bound. */
    int nextInt(int bound) {
        return random.nextInt(bound);
    }

    /** Returns a value that no other operation of the run uses. */
    String uniqueValue() {
        return name + "-" + ++values;
    }

    /** Whether the workload will still be running after this time. */
    boolean hasTimeLeft(long nanos) {
        return !clock.isStopped() && clock.nowNanos() + nanos < endNanos;
    }

    /** Waits for the next tick or the end of the workload, and returns the time. */
    long awaitTick() {
        clock.sleepUntil(Math.min(endNanos, (clock.nowNanos() / tickNanos + 1) * tickNanos));
        return clock.nowNanos();
    }
}
