package io.gramme.node.base.requests;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the most frequent items in bounded memory with the Space-Saving algorithm (Metwally, Agrawal, El Abbadi:
 * Efficient Computation of Frequent and Top-k Elements in Data Streams, 2005). A new item takes over the counter of the
 * rarest one, whose count becomes its error bound. Every item with a share above 1/{@code capacity} therefore has a
 * counter, and no count is off by more than its error.
 *
 * <p>As in the paper, an update takes constant time. Counters with equal counts are adjacent, so an incremented counter
 * swaps places with the first of its group and then leaves the group.
 */
final class SpaceSaving<T> {
    private final int capacity;
    private final Map<T, Counter<T>> counters = new HashMap<>();
    /** The counters, most frequent first. */
    private final List<Counter<T>> order = new ArrayList<>();

    private long total;

    /** A group of adjacent counters with the same count. */
    private static final class Level {
        long count;
        int first;
        int last;

        Level(long count, int index) {
            this.count = count;
            this.first = index;
            this.last = index;
        }
    }

    private static final class Counter<T> {
        T item;
        int index;
        Level level;
        long error;
        long reads;
        long writes;
        long bytes;

        Counter(T item, int index) {
            this.item = item;
            this.index = index;
            this.level = new Level(0, index);
        }
    }

    SpaceSaving(int capacity) {
        this.capacity = capacity;
    }

    void count(T item, boolean write, long bytes) {
        total++;
        countOutsideTotal(item, write, bytes);
    }

    /** Counts a request for a second item, without adding to the total. At worst this doubles the error bounds. */
    void countOutsideTotal(T item, boolean write, long bytes) {
        Counter<T> counter = counters.get(item);
        if (counter == null) {
            counter = order.size() < capacity ? addCounter(item) : replaceSmallest(item);
            counters.put(item, counter);
        }
        if (write) {
            counter.writes++;
        } else {
            counter.reads++;
        }
        counter.bytes += bytes;
        increment(counter);
    }

    private Counter<T> addCounter(T item) {
        Counter<T> counter = new Counter<>(item, order.size());
        order.add(counter);
        return counter;
    }

    private Counter<T> replaceSmallest(T item) {
        Counter<T> rarest = order.get(order.size() - 1);
        counters.remove(rarest.item);
        rarest.item = item;
        rarest.error = rarest.level.count;
        rarest.reads = 0;
        rarest.writes = 0;
        rarest.bytes = 0;
        return rarest;
    }

    /** Increments a counter, whose count is an upper bound on its item's frequency. */
    private void increment(Counter<T> counter) {
        Level oldLevel = counter.level;
        int index = oldLevel.first;
        Counter<T> first = order.get(index);
        order.set(counter.index, first);
        first.index = counter.index;
        order.set(index, counter);
        counter.index = index;
        Level higherLevel = index == 0 ? null : order.get(index - 1).level;
        if (higherLevel != null && higherLevel.count == oldLevel.count + 1) {
            higherLevel.last = index;
            oldLevel.first++;
            counter.level = higherLevel;
        } else if (oldLevel.first == oldLevel.last) {
            oldLevel.count++;
        } else {
            oldLevel.first++;
            counter.level = new Level(oldLevel.count + 1, index);
        }
    }

    /** Returns the counts, unordered. */
    Counts<T> counts() {
        Map<T, Counts.Count> all = new HashMap<>();
        for (Counter<T> counter : order) {
            all.put(counter.item, new Counts.Count(counter.reads, counter.writes, counter.error, counter.bytes));
        }
        long untrackedBound = order.size() < capacity ? 0 : order.get(order.size() - 1).level.count;
        return new Counts<>(all, total, untrackedBound);
    }
}
