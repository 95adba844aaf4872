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
    static final int EACH = 5;

    static final int MINUTES = 60;
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

    private final Deque<Minute<T>> minutes = new ArrayDeque<>();
    private @Nullable Minute<T> newest;

    private record One<T>(T value, long nanos) {}

    private static final class Minute<T> {
        final long number;
        /** Slowest first. */
        final List<One<T>> worst = new ArrayList<>(EACH + 1);

        Minute(long number) {
            this.number = number;
        }

        boolean accepts(long nanos) {
            return worst.size() < EACH || nanos > worst.get(EACH - 1).nanos;
        }
    }

    /** Whether an item with this duration would be kept. A cheap check that almost always returns false. */
    boolean accepts(long nanos, long nowNanos) {
        Minute<T> now = newest;
        return now == null || now.number != Math.floorDiv(nowNanos, MINUTE) || now.accepts(nanos);
    }

    void add(T value, long nanos, long nowNanos) {
        long number = Math.floorDiv(nowNanos, MINUTE);
        Minute<T> now = newest;
        if (now == null || now.number != number) {
            now = new Minute<>(number);
            newest = now;
            minutes.addLast(now);
            forget(number);
        }
        if (now.accepts(nanos)) {
            now.worst.add(new One<>(value, nanos));
            now.worst.sort(Comparator.comparingLong((One<T> one) -> one.nanos).reversed());
            if (now.worst.size() > EACH) {
                now.worst.remove(EACH);
            }
        }
    }

    private void forget(long number) {
        while (!minutes.isEmpty() && minutes.getFirst().number <= number - MINUTES) {
            minutes.removeFirst();
        }
    }

    /** Returns all kept items, oldest minute first. */
    List<T> list(long nowNanos) {
        forget(Math.floorDiv(nowNanos, MINUTE));
        List<T> all = new ArrayList<>();
        minutes.forEach(minute -> minute.worst.forEach(one -> all.add(one.value)));
        return all;
    }
}
