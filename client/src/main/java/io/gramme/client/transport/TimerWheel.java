package io.gramme.client.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Timers of which nearly all are cancelled before their time: a hashed wheel (Varghese and Lauck, 1987), where making and
 * cancelling one is a short list's work. Its thread begins with the first timer and wakes only for ticks that have one.
 * Runs late by up to two ticks, never early. Thread-safe.
 */
final class TimerWheel implements Runnable {
    private static final long TICK_NANOS = 2_000_000;
    private static final int SLOTS = 1024;
    private static final long NEVER = Long.MAX_VALUE;

    private final Slot[] slots = new Slot[SLOTS];
    private final long start = System.nanoTime();
    private final String name;
    private @Nullable Thread thread;
    /** The last tick whose timers run or have run. */
    private volatile long reached;

    private volatile long wakesAt = NEVER;
    private volatile boolean closed;

    /** Timers of every tick that falls here; also their lock. */
    private static final class Slot {
        volatile @Nullable Timer first;
    }

    /** A timer; to run it is to cancel it. */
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

        /** Its task, for the first who asks. */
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
                    // One that has reached the old generation would keep its neighbours from the collector, and they
                    // theirs.
                    before = null;
                    after = null;
                }
                return taken;
            }
        }
    }

    /** @param name of its thread */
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
     * Runs a task once, on this wheel's thread: it must be quick.
     *
     * @return cancels it
     */
    Runnable after(long nanos, Runnable task) {
        long tick = (System.nanoTime() - start + Math.max(0, nanos)) / TICK_NANOS + 1;
        Timer timer = new Timer(tick, slot(tick), task);
        // Its tick may have passed before it was there to be seen.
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
            // Who adds a timer while the slots are looked at wakes this thread, or is seen.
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
        // The newest is first in its slot.
        for (int i = due.size() - 1; i >= 0; i--) {
            try {
                due.get(i).run();
            } catch (RuntimeException | Error fault) {
                // Without this thread no request would end by its time.
                LoggerFactory.getLogger(TimerWheel.class).error("a timer's task failed", fault);
            }
        }
    }

    /** No timer runs any more, but for one that runs just now. */
    void close() {
        closed = true;
        LockSupport.unpark(thread());
    }
}
