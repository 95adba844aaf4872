package io.gramme.node.base.requests;

/** Counts requests and missed objectives in a sliding window of time slots. Confined to one event loop. */
final class Tally {
    private final long slotNanos;
    private final long[] requests;
    private final long[] missed;
    private long newest = Long.MIN_VALUE;
    private long endNanos = Long.MIN_VALUE;
    private int slot;

    /** @param slots the number of slots, including the current one */
    Tally(long slotNanos, int slots) {
        this.slotNanos = slotNanos;
        this.requests = new long[slots];
        this.missed = new long[slots];
    }

    void count(boolean isMissed, long nowNanos) {
        int now = rotate(nowNanos);
        requests[now]++;
        missed[now] += isMissed ? 1 : 0;
    }

    /** Expires old slots and returns the current one. Runs for every request, so it divides only at a slot's end. */
    private int rotate(long nowNanos) {
        if (nowNanos < endNanos) {
            return slot;
        }
        long number = Math.floorDiv(nowNanos, slotNanos);
        for (long next = Math.max(newest, number - requests.length) + 1; next <= number; next++) {
            slot = Math.floorMod(next, requests.length);
            requests[slot] = 0;
            missed[slot] = 0;
        }
        newest = number;
        endNanos = (number + 1) * slotNanos;
        return slot;
    }

    long requests(long nowNanos) {
        rotate(nowNanos);
        return sum(requests);
    }

    long missed(long nowNanos) {
        rotate(nowNanos);
        return sum(missed);
    }

    private static long sum(long[] slots) {
        long sum = 0;
        for (long one : slots) {
            sum += one;
        }
        return sum;
    }
}
