package io.gramme.client.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A hashed timing wheel (Varghese and Lauck, 1987). Scheduling and cancelling are cheap, which suits timeouts that
 * rarely fire. Its thread starts with the first timer and wakes only for ticks that have one. Timers fire up to two
 * ticks late, never early. Thread-safe.
 */
final class TimerWheel implements Runnable {
    private static final long TICK_NANOS = 2_000_000;
    private static final int SLOTS = 1024;
    private static final long NEVER = Long.MAX_VALUE;

    private final Slot[] slots = new Slot[SLOTS];
    private final long start = System.nanoTime();
    private final String name;
    private @Nullable Thread thread;
    /** The latest tick whose timers are running or have run. */
    private volatile long reached;

    private volatile long wakesAt = NEVER;
    private volatile boolean closed;

    /** The timers of all ticks that hash to this slot; also their lock. */
    private static final class Slot {
        volatile @Nullable Timer first;
    }

    /** A scheduled task. Calling {@code run} cancels it. */
    private static final class Timer implements Runnable {
        final long tick;
        private final Slot slot;
        private @Nullable Runnable task;
        private @Nullable Timer before;
        private @Nullable Timer after;

        Timer(long tick, Slot slot, Runnable task) {
            this.tick = tick;
            this.slot = slot;
            this.task = task;
            synchronized (slot) {
                Timer next = slot.first;
                after = next;
                if (next != null) {
                    next.before = this;
                }
                slot.first = this;
            }
        }

        @Override
        public void run() {
            take();
        }

        /** Unlinks the timer and returns its task; only the first call gets it. */
        @Nullable
        Runnable take() {
            synchronized (slot) {
                Runnable taken = task;
                if (taken != null) {
                    task = null;
                    if (before == null) {
                        slot.first = after;
                    } else {
                        before.after = after;
                    }
                    if (after != null) {
                        after.before = before;
                    }
                    // A dead timer in the old generation would otherwise keep a chain of its neighbours alive.
                    before = null;
                    after = null;
                }
                return taken;
            }
        }
    }

    /** @param name the name of the timer thread */
    TimerWheel(String name) {
        this.name = name;
        for (int i = 0; i < SLOTS; i++) {
            slots[i] = new Slot();
        }
    }

    private long tick() {
        return (System.nanoTime() - start) / TICK_NANOS;
    }

    private Slot slot(long tick) {
        return slots[(int) (tick % SLOTS)];
    }

    /**
     * Runs a task once on the wheel's thread. The task must return quickly.
     *
     * @return an action that cancels the timer
     */
    Runnable after(long nanos, Runnable task) {
        long tick = (System.nanoTime() - start + Math.max(0, nanos)) / TICK_NANOS + 1;
        Timer timer = new Timer(tick, slot(tick), task);
        // The tick may have been processed before the timer was linked.
        while (timer.tick <= reached && timer.take() != null) {
            tick = reached + 1;
            timer = new Timer(tick, slot(tick), task);
        }
        if (timer.tick < wakesAt) {
            LockSupport.unpark(thread());
        }
        return timer;
    }

    private synchronized Thread thread() {
        Thread known = thread;
        if (known == null) {
            known = new Thread(null, this, name, 0, false);
            known.setDaemon(true);
            if (!closed) {
                known.start();
            }
            thread = known;
        }
        return known;
    }

    @Override
    public void run() {
        while (!closed) {
            long from = reached + 1;
            long now = tick();
            reached = now;
            for (long tick = Math.max(from, now - SLOTS + 1); tick <= now && !closed; tick++) {
                runDue(slot(tick), now);
            }
            // A timer added during the scan is either seen by it or wakes this thread.
            wakesAt = NEVER;
            long next = nextAfter(now);
            wakesAt = next;
            if (next == NEVER) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, start + next * TICK_NANOS - System.nanoTime());
            }
        }
    }

    private long nextAfter(long now) {
        for (long tick = now + 1; tick <= now + SLOTS; tick++) {
            if (slot(tick).first != null) {
                return tick;
            }
        }
        return NEVER;
    }

    private static void runDue(Slot slot, long now) {
        if (slot.first == null) {
            return;
        }
        List<Runnable> due = new ArrayList<>();
        synchronized (slot) {
            Timer next = slot.first;
            while (next != null) {
                Timer timer = next;
                next = timer.after;
                Runnable task = timer.tick <= now ? timer.take() : null;
                if (task != null) {
                    due.add(task);
                }
            }
        }
        // Slots are ordered newest first.
        for (int i = due.size() - 1; i >= 0; i--) {
            try {
                due.get(i).run();
            } catch (RuntimeException | Error fault) {
                // This thread must survive, or no request would time out.
                LoggerFactory.getLogger(TimerWheel.class).error("a timer task failed", fault);
            }
        }
    }

    /** Stops the wheel. A task that is already running may finish. */
    void close() {
        closed = true;
        LockSupport.unpark(thread());
    }
}
