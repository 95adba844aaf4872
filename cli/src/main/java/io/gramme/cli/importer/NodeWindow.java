package io.gramme.cli.importer;

import java.util.concurrent.Semaphore;

/**
 * Limits an import's requests in flight to one node. Each refusal for overload lowers the limit to one less than was in
 * flight, and a series of other results raises it by one. Waiting threads proceed in order, so new records cannot
 * starve a repeat. Thread-safe.
 */
final class NodeWindow {
    /** The fewest results that raise the limit, so that a small window rarely provokes a refusal. */
    private static final int MIN_RESULTS_PER_RAISE = 16;

    private final int maxLimit;
    private final Semaphore slots;
    private int limit;
    private int resultsSinceChange;

    NodeWindow(int maxLimit) {
        this.maxLimit = maxLimit;
        this.limit = maxLimit;
        this.slots = new Semaphore(maxLimit, true);
    }

    boolean hasRoom() {
        return slots.availablePermits() > 0;
    }

    /** Blocks until a slot is free. The wait ends, because every request has a timeout. */
    void acquire() {
        slots.acquireUninterruptibly();
    }

    synchronized void release(boolean wasOverloaded) {
        if (wasOverloaded) {
            resultsSinceChange = 0;
            limit -= slots.drainPermits();
            if (limit > 1) {
                limit--;
                return;
            }
        } else if (limit < maxLimit && ++resultsSinceChange >= Math.max(limit, MIN_RESULTS_PER_RAISE)) {
            resultsSinceChange = 0;
            limit++;
            slots.release();
        }
        slots.release();
    }
}
