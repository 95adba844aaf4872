package io.gramme.node.base.requests;

/** Counts requests and missed objectives in a sliding window of time slots. Confined to one event loop. */
final class SlidingCounts {
    private final long slotNanos;
    private final long[] requests;
    private final long[] missed;
    private long newestSlotNumber = Long.MIN_VALUE;
    private long slotEndNanos = Long.MIN_VALUE;
    private int slot;

    /** @param slots the number of slots, including the current one */
    SlidingCounts(long slotNanos, int slots) {
        this.slotNanos = slotNanos;
        this.requests = new long[slots];
        this.missed = new long[slots];
    }

    void count(boolean isMissed, long nowNanos) {
        int index = rotate(nowNanos);
        requests[index]++;
        missed[index] += isMissed ? 1 : 0;
    }

    /** Expires old slots and returns the current one. Runs for every request, so it divides only at a slot's end. */
    private int rotate(long nowNanos) {
        if (nowNanos < slotEndNanos) {
            return slot;
        }
        long number = Math.floorDiv(nowNanos, slotNanos);
        for (long next = Math.max(newestSlotNumber, number - requests.length) + 1; next <= number; next++) {
            slot = Math.floorMod(next, requests.length);
            requests[slot] = 0;
            missed[slot] = 0;
        }
        newestSlotNumber = number;
        slotEndNanos = (number + 1) * slotNanos;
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
        for (long value : slots) {
            sum += value;
        }
        return sum;
    }
}
