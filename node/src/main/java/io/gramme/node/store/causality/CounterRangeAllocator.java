package io.gramme.node.store.causality;

import org.jspecify.annotations.Nullable;

/**
 * Allocates the node's actor numbers from a durably reserved counter range. It never issues a number at or beyond the
 * persisted end of the range. Skipping numbers or losing them in a crash is harmless; issuing one twice is not.
 *
 * <p>The caller makes each {@link PersistRangeEnd} effect durable and then calls {@link #onPersisted}. Shards receive
 * their numbers in an {@link ShardActorNumbers}. Confined to one event loop.
 */
public final class CounterRangeAllocator {
    /** The number of actor numbers reserved at a time. */
    public static final long RANGE_SIZE = 100_000;
    /** The exclusive upper bound of the numbers that a process skips after the end found on disk. */
    public static final long SKIP_LIMIT = 1L << 32;

    private long next;
    private long end;
    private long requestedEnd;

    /** Effect: fsync this end of the counter range, then call {@link #onPersisted}. */
    public record PersistRangeEnd(long end) {}

    /** The actor numbers from {@code from} (inclusive) to {@code to} (exclusive). */
    public record Granted(long from, long to) {}

    /**
     * Starts a counter range beyond the end found on disk.
     *
     * @param durableEnd the end found on disk, or 0 for a new node; any lower number may have been used
     * @param skip how many numbers to skip, below {@link #SKIP_LIMIT}. Each process picks it at random, so that two
     *     processes on copies of one disk issue different numbers
     */
    public CounterRangeAllocator(long durableEnd, long skip) {
        if (durableEnd < 0 || durableEnd > Actor.NUMBER_LIMIT || skip < 0 || skip >= SKIP_LIMIT) {
            throw new IllegalArgumentException("counter range end " + durableEnd + ", " + skip + " skipped");
        }
        long start = Math.min(durableEnd + skip, Actor.NUMBER_LIMIT);
        this.next = start;
        this.end = start;
        this.requestedEnd = start;
    }

    /** Returns the next end to persist, if one is due: at startup, and once 80 % of the range is issued. */
    public @Nullable PersistRangeEnd poll() {
        if (requestedEnd > end || end - next > RANGE_SIZE / 5 || end == Actor.NUMBER_LIMIT) {
            return null;
        }
        requestedEnd = Math.min(end + RANGE_SIZE, Actor.NUMBER_LIMIT);
        return new PersistRangeEnd(requestedEnd);
    }

    /** Records that the end returned by {@link #poll} is durable. */
    public void onPersisted(PersistRangeEnd effect) {
        if (effect.end() != requestedEnd) {
            throw new IllegalStateException(
                    "counter range end " + effect.end() + " was persisted, but the requested end is " + requestedEnd);
        }
        end = requestedEnd;
    }

    /**
     * Allocates up to {@code count} numbers.
     *
     * @return {@code null} if none is left below the durable end; the caller must wait for {@link #onPersisted}
     */
    public @Nullable Granted allocate(int count) {
        long to = Math.min(end, next + count);
        if (count < 1 || to == next) {
            return null;
        }
        Granted granted = new Granted(next, to);
        next = to;
        return granted;
    }

    /** Whether all 2^40 numbers of this generation are used, so that the node must raise its generation. */
    public boolean isExhausted() {
        return next == Actor.NUMBER_LIMIT;
    }
}
