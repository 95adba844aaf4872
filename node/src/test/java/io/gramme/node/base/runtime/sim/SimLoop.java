package io.gramme.node.base.runtime.sim;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Randomness;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Virtual time: one queue of events ordered by (time, sequence). Time does not advance while an event runs, unless the
 * event calls {@link #spend}, and then jumps to the next event. A whole simulated cluster uses one loop and runs on the
 * thread that steps it.
 */
public final class SimLoop {
    private static final Comparator<Event> ORDER = (left, right) -> left.timeNanos == right.timeNanos
            ? Long.compare(left.sequence, right.sequence)
            : Long.compare(left.timeNanos, right.timeNanos);

    private static final long NEAR_NANOS = 2_000_000;

    /** Most events are due at once. Their own small heap saves sifting them through thousands of timers. */
    private final PriorityQueue<Event> nearEvents = new PriorityQueue<>(ORDER);

    private final PriorityQueue<Event> farEvents = new PriorityQueue<>(ORDER);
    private final @Nullable Randomness jitter;
    private final int maxJitterNanos;
    private Observer observer = (timeNanos, sequence, name) -> {};
    private long nowNanos;
    private long spentNanos;
    private long sequence;
    private long steps;
    private long eventCounter;
    private boolean stepping;
    private String eventName = "";

    /** A loop on which every executor dispatches its tasks without delay. */
    public SimLoop() {
        this.jitter = null;
        this.maxJitterNanos = 0;
    }

    /**
     * A loop on which executors dispatch after a random delay, so that their interleaving differs from seed to seed.
     *
     * @param maxJitterNanos 1 or more
     */
    public SimLoop(Randomness jitter, int maxJitterNanos) {
        this.jitter = jitter;
        this.maxJitterNanos = maxJitterNanos;
    }

    /** Nanoseconds since the start, with what the running event has spent. */
    public long nowNanos() {
        return nowNanos + spentNanos;
    }

    /** The start time of the running event, which is the current time for everything else. */
    public long eventStartNanos() {
        return nowNanos;
    }

    /** A unique number of the running event, or of the last one. */
    public long eventId() {
        return eventCounter;
    }

    /** The owner of the running event; empty outside the events of the queue. */
    public String eventName() {
        return eventName;
    }

    /** Events run so far. */
    public long steps() {
        return steps;
    }

    /** The number of queued events. Cancelled ones count until they are due. */
    public int queuedEventCount() {
        return nearEvents.size() + farEvents.size();
    }

    /** Sets the observer that is notified just before each event runs. */
    public void setObserver(Observer newObserver) {
        observer = newObserver;
    }

    /**
     * Queues an event after a delay from now.
     *
     * @param name the event's owner, for traces
     */
    public Event schedule(long delayNanos, String name, Runnable task) {
        Invariants.check(delayNanos >= 0, "delay of %d ns for %s", delayNanos, name);
        Event event = new Event(nowNanos() + delayNanos, sequence++, name, task);
        (delayNanos < NEAR_NANOS ? nearEvents : farEvents).add(event);
        return event;
    }

    /**
     * Lets the running event take time, for example for a disk access. Outside an event no time passes, because an
     * oracle that reads a slow disk would otherwise stall every node.
     */
    public void spend(long nanos) {
        Invariants.check(nanos >= 0, "cannot spend %d ns", nanos);
        if (stepping) {
            spentNanos += nanos;
        }
    }

    /**
     * Runs a task from outside any event as if it were an event that is due now. The time that it spends delays only
     * its own effects.
     */
    public void runNow(Runnable task) {
        if (stepping) {
            task.run();
            return;
        }
        stepping = true;
        eventCounter++;
        try {
            task.run();
        } finally {
            stepping = false;
            spentNanos = 0;
        }
    }

    /** Whether the running event has spent time, so that what it does now happens later than it began. */
    boolean hasSpentTime() {
        return spentNanos > 0;
    }

    /** An executor's delay before it dispatches a task, in nanoseconds. */
    long dispatchDelayNanos() {
        return jitter == null ? 0 : jitter.nextInt(maxJitterNanos);
    }

    /** Runs the next event; {@code false} when there is none. */
    public boolean step() {
        Event event = nextQueue().poll();
        if (event == null) {
            return false;
        }
        Invariants.check(!stepping, "an event cannot step the loop");
        nowNanos = Math.max(nowNanos, event.timeNanos);
        steps++;
        observer.onEvent(nowNanos, event.sequence, event.name);
        stepping = true;
        eventCounter++;
        eventName = event.name;
        try {
            event.task.run();
        } finally {
            eventName = "";
            stepping = false;
            spentNanos = 0;
        }
        return true;
    }

    /** Runs every event that is due within a duration, and moves time to its end. */
    public void runFor(Duration duration) {
        long endNanos = nowNanos + duration.toNanos();
        while (nextEventNanos() <= endNanos) {
            step();
        }
        nowNanos = Math.max(nowNanos, endNanos);
    }

    /** Runs until a condition holds, checking it at every interval. Returns {@code false} on timeout. */
    public boolean runUntil(Duration timeout, Duration interval, BooleanSupplier condition) {
        long endNanos = nowNanos() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (nowNanos() >= endNanos) {
                return false;
            }
            runFor(interval);
        }
        return true;
    }

    /**
     * Runs events until the queue is empty.
     *
     * @param maxSteps more events than this break an invariant, because the simulation never becomes idle
     */
    public void runUntilIdle(long maxSteps) {
        long stepLimit = steps + maxSteps;
        while (step()) {
            Invariants.check(steps <= stepLimit, "not idle after %d events", maxSteps);
        }
    }

    /** When the next event is due, in nanoseconds since the start; {@link Long#MAX_VALUE} when none waits. */
    public long nextEventNanos() {
        Event next = nextQueue().peek();
        return next == null ? Long.MAX_VALUE : next.timeNanos;
    }

    /** Drops the cancelled events before the next one, and returns its queue, or an empty queue. */
    private PriorityQueue<Event> nextQueue() {
        while (true) {
            boolean isNear = farEvents.isEmpty()
                    || (!nearEvents.isEmpty() && ORDER.compare(nearEvents.peek(), farEvents.peek()) < 0);
            PriorityQueue<Event> queue = isNear ? nearEvents : farEvents;
            if (queue.isEmpty() || !queue.element().cancelled) {
                return queue;
            }
            queue.remove();
        }
    }

    /** Observes events. */
    @FunctionalInterface
    public interface Observer {
        void onEvent(long timeNanos, long sequence, String name);
    }

    /** A queued event. */
    public static final class Event {
        private final long timeNanos;
        private final long sequence;
        private final String name;
        private final Runnable task;
        private boolean cancelled;

        private Event(long timeNanos, long sequence, String name, Runnable task) {
            this.timeNanos = timeNanos;
            this.sequence = sequence;
            this.name = name;
            this.task = task;
        }

        /** Makes sure that it does not run, unless it already has. */
        public void cancel() {
            cancelled = true;
        }
    }
}
