package io.gramme.node.base.runtime.nio;

import io.gramme.node.base.runtime.Clock;
import java.time.Instant;

/** The operating system's clocks. Thread-safe. */
public final class SystemClock implements Clock {
    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public long wallMicros() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
    }

    @Override
    public long monotonicNanos() {
        return System.nanoTime();
    }

    @Override
    public long threadBusyNanos() {
        return ThreadCounters.busyNanos();
    }
}
