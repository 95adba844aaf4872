package io.gramme.cli.verify;

import java.util.SplittableRandom;

/**
 * One client of a run, confined to its thread. All clients start their operations on the same beat, because races need
 * overlapping requests. A client that misses a beat waits for the next, so the rate is never exceeded.
 */
final class VerifyClient {
    private final String name;
    private final Timeline timeline;
    private final long beatNanos;
    private final long endNanos;
    private final SplittableRandom random = new SplittableRandom();
    private long values;

    VerifyClient(String name, Timeline timeline, long beatNanos, long endNanos) {
        this.name = name;
        this.timeline = timeline;
        this.beatNanos = beatNanos;
        this.endNanos = endNanos;
    }

    String name() {
        return name;
    }

    Timeline timeline() {
        return timeline;
    }

    /** Returns a random number below the bound. */
    int draw(int bound) {
        return random.nextInt(bound);
    }

    /** Returns a value that no other operation of the run uses. */
    String uniqueValue() {
        return name + "-" + ++values;
    }

    /** Whether the workload will still be running after this time. */
    boolean hasTimeLeft(long nanos) {
        return !timeline.isStopped() && timeline.now() + nanos < endNanos;
    }

    /** Waits for the next beat or the end of the workload, and returns the time. */
    long awaitBeat() {
        timeline.sleepUntil(Math.min(endNanos, (timeline.now() / beatNanos + 1) * beatNanos));
        return timeline.now();
    }
}
