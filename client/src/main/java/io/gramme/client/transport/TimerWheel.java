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
    private final long startNanos = System.nanoTime();
    private final String name;
    private @Nullable Thread thread;
    /** The latest tick whose timers are running or have run. */
    private volatile long reachedTick;

    private volatile long wakeTick = NEVER;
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
        private @Nullable Timer previous;
        private @Nullable Timer next;

        Timer(long tick, Slot slot, Runnable task) {
            this.tick = tick;
            this.slot = slot;
            this.task = task;
            synchronized (slot) {
                Timer head = slot.first;
                next = head;
                if (head != null) {
                    head.previous = this;
                }
                slot.first = this;
            }
        }

        @Override
        public void run() {
            unlink();
        }

        /** Unlinks the timer and returns its task; only the first call gets it. */
        @Nullable
        Runnable unlink() {
            synchronized (slot) {
                Runnable claimed = task;
                if (claimed != null) {
                    task = null;
                    if (previous == null) {
                        slot.first = next;
                    } else {
                        previous.next = next;
                    }
                    if (next != null) {
                        next.previous = previous;
                    }
                    // A dead timer in the old generation would otherwise keep a chain of its neighbours alive.
                    previous = null;
                    next = null;
                }
                return claimed;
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

    private long currentTick() {
        return (System.nanoTime() - startNanos) / TICK_NANOS;
    }

    private Slot slot(long tick) {
        return slots[(int) (tick % SLOTS)];
    }

    /**
     * Runs a task once on the wheel's thread. The task must return quickly.
     *
     * @return an action that cancels the timer
     */
    Runnable after(long delayNanos, Runnable task) {
        long tick = (System.nanoTime() - startNanos + Math.max(0, delayNanos)) / TICK_NANOS + 1;
        Timer timer = new Timer(tick, slot(tick), task);
        // The tick may have been processed before the timer was linked.
        while (timer.tick <= reachedTick && timer.unlink() != null) {
            tick = reachedTick + 1;
            timer = new Timer(tick, slot(tick), task);
        }
        if (timer.tick < wakeTick) {
            LockSupport.unpark(thread());
        }
        return timer;
    }

    private synchronized Thread thread() {
        Thread existing = thread;
        if (existing == null) {
            existing = new Thread(null, this, name, 0, false);
            existing.setDaemon(true);
            if (!closed) {
                existing.start();
            }
            thread = existing;
        }
        return existing;
    }

    @Override
    public void run() {
        while (!closed) {
            long firstTick = reachedTick + 1;
            long nowTick = currentTick();
            reachedTick = nowTick;
            for (long tick = Math.max(firstTick, nowTick - SLOTS + 1); tick <= nowTick && !closed; tick++) {
                runDue(slot(tick), nowTick);
            }
            // A timer added during the scan is either seen by it or wakes this thread.
            wakeTick = NEVER;
            long nextTick = nextOccupiedTick(nowTick);
            wakeTick = nextTick;
            if (nextTick == NEVER) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, startNanos + nextTick * TICK_NANOS - System.nanoTime());
            }
        }
    }

    private long nextOccupiedTick(long nowTick) {
        for (long tick = nowTick + 1; tick <= nowTick + SLOTS; tick++) {
            if (slot(tick).first != null) {
                return tick;
            }
        }
        return NEVER;
    }

    private static void runDue(Slot slot, long nowTick) {
        if (slot.first == null) {
            return;
        }
        List<Runnable> due = new ArrayList<>();
        synchronized (slot) {
            Timer cursor = slot.first;
            while (cursor != null) {
                Timer timer = cursor;
                cursor = timer.next;
                Runnable task = timer.tick <= nowTick ? timer.unlink() : null;
                if (task != null) {
                    due.add(task);
                }
            }
        }
        // Slots are ordered newest first.
        for (int i = due.size() - 1; i >= 0; i--) {
            try {
                due.get(i).run();
            } catch (RuntimeException | Error e) {
                // This thread must survive, or no request would time out.
                LoggerFactory.getLogger(TimerWheel.class).error("a timer task failed", e);
            }
        }
    }

    /** Stops the wheel. A task that is already running may finish. */
    void close() {
        closed = true;
        LockSupport.unpark(thread());
    }
}
