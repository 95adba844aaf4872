package io.gramme.cli.verify;

import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The clock of a run, in nanoseconds since its start, and the signal that ends it early. Thread-safe. */
final class RunClock {
    private final long originNanos = System.nanoTime();
    private final CountDownLatch stopSignal = new CountDownLatch(1);

    long nowNanos() {
        return System.nanoTime() - originNanos;
    }

    /** Waits until the given time, and returns false at once if the run is stopped. */
    boolean sleepUntil(long timeNanos) {
        try {
            return !stopSignal.await(timeNanos - nowNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            stop(); // the run still reports its result and deletes its keys
            return false;
        }
    }

    void stop() {
        stopSignal.countDown();
    }

    boolean isStopped() {
        return stopSignal.getCount() == 0;
    }

    /** Formats a time with enough digits to show the order of requests. */
    static String formatSeconds(long timeNanos) {
        return String.format(Locale.ROOT, "%.6f", timeNanos / 1e9);
    }
}
