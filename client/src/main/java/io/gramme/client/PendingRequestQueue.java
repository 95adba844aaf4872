package io.gramme.client;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue of requests that wait for a free slot on a node. It is bounded by the client's limit on pending
 * requests. Thread-safe.
 */
final class PendingRequestQueue implements Runnable {
    private final Deque<Attempts> line = new ArrayDeque<>();
    private final RegionRouter regions;
    private boolean letting;
    private boolean changed;

    PendingRequestQueue(RegionRouter regions) {
        this.regions = regions;
    }

    synchronized void add(Attempts last) {
        line.add(last);
    }

    synchronized boolean isEmpty() {
        return line.isEmpty();
    }

    private synchronized @Nullable Attempts next() {
        return line.poll();
    }

    /**
     * Resumes as many requests as there are free slots. Must be called without holding a lock. A reentrant or
     * concurrent call leaves its work to the call in progress.
     */
    void onRoom() {
        if (!begin()) {
            return;
        }
        do {
            while (!isEmpty() && regions.nodes().hasRoom()) {
                Attempts first = next();
                if (first != null) {
                    first.onTurn();
                }
            }
        } while (!end());
    }

    @Override
    public void run() {
        onRoom();
    }

    private synchronized boolean begin() {
        changed = letting;
        boolean first = !letting;
        letting = true;
        return first;
    }

    private synchronized boolean end() {
        letting = changed;
        changed = false;
        return !letting;
    }
}
