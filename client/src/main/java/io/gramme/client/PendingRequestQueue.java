package io.gramme.client;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue of requests that wait for a free slot on a node. It is bounded by the client's limit on pending
 * requests. Thread-safe.
 */
final class PendingRequestQueue implements Runnable {
    private final Deque<Attempts> queue = new ArrayDeque<>();
    private final RegionRouter regions;
    private boolean dispatching;
    private boolean changed;

    PendingRequestQueue(RegionRouter regions) {
        this.regions = regions;
    }

    synchronized void add(Attempts last) {
        queue.add(last);
    }

    synchronized boolean isEmpty() {
        return queue.isEmpty();
    }

    private synchronized @Nullable Attempts next() {
        return queue.poll();
    }

    /**
     * Resumes as many requests as there are free slots. Must be called without holding a lock. A reentrant or
     * concurrent call leaves its work to the call in progress.
     */
    void onCapacity() {
        if (!begin()) {
            return;
        }
        do {
            while (!isEmpty() && regions.nodes().hasCapacity()) {
                Attempts first = next();
                if (first != null) {
                    first.onDequeued();
                }
            }
        } while (!end());
    }

    @Override
    public void run() {
        onCapacity();
    }

    private synchronized boolean begin() {
        changed = dispatching;
        boolean first = !dispatching;
        dispatching = true;
        return first;
    }

    private synchronized boolean end() {
        dispatching = changed;
        changed = false;
        return !dispatching;
    }
}
