package io.gramme.node.base.requests;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Keeps the slowest few items of each minute of the last hour, so that one bad minute cannot evict the rest. */
final class Slowest<T> {
    /** The number of items kept per minute. */
    static final int PER_MINUTE = 5;

    static final int MINUTES = 60;
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Deque<Minute<T>> minutes = new ArrayDeque<>();
    private @Nullable Minute<T> newest;

    private record Entry<T>(T value, long nanos) {}

    private static final class Minute<T> {
        final long number;
        /** Slowest first. */
        final List<Entry<T>> entries = new ArrayList<>(PER_MINUTE + 1);

        Minute(long number) {
            this.number = number;
        }

        boolean accepts(long nanos) {
            return entries.size() < PER_MINUTE || nanos > entries.get(PER_MINUTE - 1).nanos;
        }
    }

    /** Whether an item with this duration would be kept. A cheap check that almost always returns false. */
    boolean accepts(long nanos, long nowNanos) {
        Minute<T> current = newest;
        return current == null || current.number != Math.floorDiv(nowNanos, MINUTE_NANOS) || current.accepts(nanos);
    }

    void add(T value, long nanos, long nowNanos) {
        long number = Math.floorDiv(nowNanos, MINUTE_NANOS);
        Minute<T> current = newest;
        if (current == null || current.number != number) {
            current = new Minute<>(number);
            newest = current;
            minutes.addLast(current);
            evictExpired(number);
        }
        if (current.accepts(nanos)) {
            current.entries.add(new Entry<>(value, nanos));
            current.entries.sort(
                    Comparator.comparingLong((Entry<T> entry) -> entry.nanos).reversed());
            if (current.entries.size() > PER_MINUTE) {
                current.entries.remove(PER_MINUTE);
            }
        }
    }

    private void evictExpired(long number) {
        while (!minutes.isEmpty() && minutes.getFirst().number <= number - MINUTES) {
            minutes.removeFirst();
        }
    }

    /** Returns all kept items, oldest minute first. */
    List<T> list(long nowNanos) {
        evictExpired(Math.floorDiv(nowNanos, MINUTE_NANOS));
        List<T> all = new ArrayList<>();
        minutes.forEach(minute -> minute.entries.forEach(entry -> all.add(entry.value)));
        return all;
    }
}
