package io.gramme.client;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue of requests that wait for a free slot on a node. It is bounded by the client's limit on pending
 * requests. Thread-safe.
 */
final class PendingRequestQueue implements Runnable {
    private final Deque<RequestExecution> queue = new ArrayDeque<>();
    private final RegionRouter regions;
    private boolean dispatching;
    private boolean changed;

    PendingRequestQueue(RegionRouter regions) {
        this.regions = regions;
    }

    synchronized void add(RequestExecution request) {
        queue.add(request);
    }

    synchronized boolean isEmpty() {
        return queue.isEmpty();
    }

    private synchronized @Nullable RequestExecution poll() {
        return queue.poll();
    }

    /**
     * Resumes as many requests as there are free slots. Must be called without holding a lock. A reentrant or
     * concurrent call leaves its work to the call in progress.
     */
    void onCapacity() {
        if (!tryBeginDispatch()) {
            return;
        }
        do {
            while (!isEmpty() && hasSlotForRequest()) {
                RequestExecution request = poll();
                if (request != null) {
                    request.onDequeued();
                }
            }
        } while (!tryEndDispatch());
    }

    /** A ring request that is due goes first. It would otherwise get no slot for as long as requests are queued. */
    private boolean hasSlotForRequest() {
        RegionNodes nodes = regions.nodes();
        nodes.refresh();
        return nodes.hasCapacity();
    }

    @Override
    public void run() {
        onCapacity();
    }

    private synchronized boolean tryBeginDispatch() {
        changed = dispatching;
        boolean isDispatcher = !dispatching;
        dispatching = true;
        return isDispatcher;
    }

    private synchronized boolean tryEndDispatch() {
        dispatching = changed;
        changed = false;
        return !dispatching;
    }
}
