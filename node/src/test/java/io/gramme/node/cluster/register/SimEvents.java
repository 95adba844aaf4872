package io.gramme.node.cluster.register;

import java.util.Comparator;
import java.util.PriorityQueue;

/** The simulation's only queue: events in the order of (time, sequence). */
final class SimEvents {
    private record Event(long atMillis, long sequence, Runnable task) {}

    private final PriorityQueue<Event> queue =
            new PriorityQueue<>(Comparator.comparingLong(Event::atMillis).thenComparingLong(Event::sequence));
    private long sequence;
    private long nowMillis;

    long nowMillis() {
        return nowMillis;
    }

    void scheduleAt(long atMillis, Runnable task) {
        queue.add(new Event(Math.max(atMillis, nowMillis), sequence++, task));
    }

    void scheduleAfter(long delayMillis, Runnable task) {
        scheduleAt(nowMillis + delayMillis, task);
    }

    /** Runs the next event. Returns false if none is due before the end. */
    boolean step(long endMillis) {
        Event event = queue.peek();
        if (event == null || event.atMillis() > endMillis) {
            return false;
        }
        queue.remove();
        nowMillis = event.atMillis();
        event.task().run();
        return true;
    }
}
