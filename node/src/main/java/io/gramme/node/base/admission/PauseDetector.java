package io.gramme.node.base.admission;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Timers;
import java.util.ArrayDeque;
import java.util.function.LongConsumer;

/**
 * Detects the stalls of one event loop, such as a stopped process, a long garbage collection or a suspended machine,
 * and issues the {@link Deadline}s of the requests that enter there. A stall of a second is a <em>pause</em>. Confined
 * to that loop, except for the methods that deadlines call.
 *
 * <p>A node cannot see how long bytes have waited in its sockets, so whatever it reads shortly after a stall counts as
 * having arrived when the stall began. That window is counted in ticks of a timer, between which the loop polls its
 * sockets: it lasts longer on a slow loop, but further stalls cannot keep it open. Every request shows that the loop
 * runs, so a long queue that delays the timer is not a stall.
 */
public final class PauseDetector {
    /** A shorter stall goes unnoticed, and is not counted against any timeout. */
    public static final long MIN_STALL_MILLIS = 200;

    private static final long MIN_PAUSE_MILLIS = 1_000;
    private static final long TICK_MILLIS = 100;

    /** The first tick is due at once. A longer stall leaves a longer backlog, so it adds ticks, up to two seconds. */
    private static final int MIN_WINDOW_TICKS = 4;

    private static final int MAX_WINDOW_TICKS = 21;
    private static final long STALL_MILLIS_PER_TICK = 1_500;

    /** Stalls are remembered for the uploads and pipelined requests that began before them. */
    private static final int MAX_REMEMBERED = 64;

    /** The time after a pause within which peers have reconnected and delivered what this node missed. */
    private static final long RECOVERY_NANOS = 2_000_000_000;

    private final Clock clock;
    private final Timers timers;

    /** The newest is first. */
    private final ArrayDeque<Stall> stalls = new ArrayDeque<>();

    private volatile long seenNanos;
    private volatile long seenWallMillis;
    private volatile long resumedNanos;
    private volatile boolean hasPaused;
    private LongConsumer onDelay = nanos -> {};
    private int openWindows;
    private long lastClosedNanos;

    private static final class Stall {
        final long startNanos;

        /** The part that only the wall clock has shown. */
        final long suspendedNanos;

        int ticksLeft;
        long closedNanos;

        Stall(long startNanos, long suspendedNanos, int ticks) {
            this.suspendedNanos = suspendedNanos;
            this.startNanos = startNanos;
            this.ticksLeft = ticks;
        }
    }

    public PauseDetector(Clock clock, Timers timers) {
        this.clock = clock;
        this.timers = timers;
        seenNanos = clock.monotonicNanos();
        seenWallMillis = clock.localWallMillis();
        lastClosedNanos = seenNanos;
        // The loop may have other work, or may not run yet, so the first tick does not count the time until then.
        timers.schedule(0, this::start);
    }

    Clock clock() {
        return clock;
    }

    /** Sets the receiver of the nanoseconds by which each tick was late, which is how long a task waits for this loop. */
    public void onDelay(LongConsumer listener) {
        onDelay = listener;
    }

    private void start() {
        seenNanos = clock.monotonicNanos();
        seenWallMillis = clock.localWallMillis();
        scheduleTick();
    }

    private void scheduleTick() {
        long dueNanos = seenNanos + TICK_MILLIS * 1_000_000;
        timers.schedule(TICK_MILLIS, () -> onTick(dueNanos));
    }

    private void onTick(long dueNanos) {
        long nowNanos = observe();
        onDelay.accept(Math.max(0, nowNanos - dueNanos));
        if (openWindows > 0) {
            for (Stall stall : stalls) {
                if (stall.ticksLeft > 0 && --stall.ticksLeft == 0) {
                    stall.closedNanos = nowNanos;
                    lastClosedNanos = nowNanos;
                    openWindows--;
                }
            }
        }
        scheduleTick();
    }

    /** Records that the loop runs, and returns the time. */
    private long observe() {
        long nowNanos = clock.monotonicNanos();
        long wallMillis = clock.localWallMillis();
        long gapMillis = gapMillis(nowNanos, wallMillis);
        if (gapMillis > MIN_STALL_MILLIS) {
            int ticks = (int) Math.min(MAX_WINDOW_TICKS, MIN_WINDOW_TICKS + gapMillis / STALL_MILLIS_PER_TICK);
            long startNanos = nowNanos - Math.min(gapMillis + 1, Integer.MAX_VALUE) * 1_000_000;
            stalls.addFirst(new Stall(startNanos, seenNanos - startNanos, ticks));
            openWindows++;
            if (stalls.size() > MAX_REMEMBERED && stalls.removeLast().ticksLeft > 0) {
                openWindows--;
            }
        }
        if (gapMillis > MIN_PAUSE_MILLIS) {
            resumedNanos = nowNanos;
            hasPaused = true;
        }
        seenNanos = nowNanos;
        seenWallMillis = wallMillis;
        return nowNanos;
    }

    /** A suspend may show only on the wall clock. A forward step of that clock looks the same. */
    private long gapMillis(long nowNanos, long wallMillis) {
        return Math.max((nowNanos - seenNanos) / 1_000_000, wallMillis - seenWallMillis);
    }

    /** Returns the deadline of a request that has just been read completely. */
    public Deadline deadline(Deadline.Limits limits) {
        return deadline(clock.monotonicNanos(), 0, limits);
    }

    /**
     * @param firstReadNanos when this node began to read the request; the stalls since then count too
     * @param heldMillis how long the request's latest bytes have waited for their turn on their connection
     */
    public Deadline deadline(long firstReadNanos, long heldMillis, Deadline.Limits limits) {
        long nowNanos = observe();
        long waitedNanos = 0;
        if (openWindows > 0 || lastClosedNanos - firstReadNanos > 0) {
            for (Stall stall : stalls) {
                if (stall.ticksLeft > 0 || stall.closedNanos - firstReadNanos > 0) {
                    long endNanos = stall.ticksLeft > 0 ? nowNanos : stall.closedNanos;
                    // The held time includes the rest of the stall.
                    long beforeHeldNanos = nowNanos - heldMillis * 1_000_000 - stall.startNanos;
                    long stalledNanos = Math.min(endNanos - stall.startNanos, beforeHeldNanos);
                    waitedNanos = Math.max(waitedNanos, Math.max(stalledNanos, stall.suspendedNanos));
                }
            }
        }
        return new Deadline(this, waitedNanos + heldMillis * 1_000_000, limits);
    }

    /** Whether the requests that are read now may have waited in a stall. */
    public boolean isReadingBacklog() {
        observe();
        return openWindows > 0;
    }

    /** Whether a pause has ended so recently that this node may still lack writes that its peers have. */
    public boolean wasJustPaused() {
        return hasPausedSince(clock.monotonicNanos() - RECOVERY_NANOS);
    }

    /** Includes a pause that the loop has not noticed yet. Thread-safe. */
    boolean hasPausedSince(long sinceNanos) {
        return gapMillis(clock.monotonicNanos(), clock.localWallMillis()) > MIN_PAUSE_MILLIS
                || (hasPaused && resumedNanos - sinceNanos > 0);
    }
}
