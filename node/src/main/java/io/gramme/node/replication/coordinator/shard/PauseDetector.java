package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Timers;

/**
 * Detects pauses of the shard's event loop, such as a stopped process, a long garbage collection or a suspended
 * machine. After a pause, queued requests look newer than they are, and writes that other nodes made meanwhile may not
 * have arrived yet. Confined to the shard's event loop.
 */
public final class PauseDetector {
    /** Clocks that differ by less than this count as equal, so shorter pauses break no ordering guarantee. */
    static final long PAUSE_MILLIS = 1_000;
    /** The time after a pause within which all queued requests have been picked up. */
    static final long WAKING_MILLIS = 2_000;

    private static final long BEAT_MILLIS = 500;

    private final Clock clock;
    private final Timers timers;
    private long lastCheckMillis;
    private long lastCheckWallMillis;
    private long awakeMillis;
    private int pauses;
    private long pausedMillis;

    PauseDetector(Clock clock, Timers timers) {
        this.clock = clock;
        this.timers = timers;
        lastCheckMillis = clock.monotonicMillis();
        lastCheckWallMillis = clock.localWallMillis();
        timers.schedule(BEAT_MILLIS, this::beat);
    }

    private void beat() {
        check();
        timers.schedule(BEAT_MILLIS, this::beat);
    }

    /** A suspend may show only on the wall clock. A forward clock step looks the same, and costs an extra read. */
    private void check() {
        long now = clock.monotonicMillis();
        long wall = clock.localWallMillis();
        if (now - lastCheckMillis > PAUSE_MILLIS || wall - lastCheckWallMillis > PAUSE_MILLIS) {
            long length = Math.max(now - lastCheckMillis, wall - lastCheckWallMillis);
            pausedMillis = lastCheckMillis - awakeMillis < WAKING_MILLIS ? Math.max(pausedMillis, length) : length;
            pauses++;
            awakeMillis = now;
        }
        lastCheckMillis = now;
        lastCheckWallMillis = wall;
    }

    /** Returns the number (from 1) of the pause that just ended, or 0 if there was no recent pause. */
    public int latest() {
        check();
        return pauses > 0 && lastCheckMillis - awakeMillis < WAKING_MILLIS ? pauses : 0;
    }

    /** Returns how long a request that is picked up now may have waited in a pause, or 0 if there was no recent pause. */
    public long pausedMillis() {
        return latest() == 0 ? 0 : pausedMillis;
    }
}
