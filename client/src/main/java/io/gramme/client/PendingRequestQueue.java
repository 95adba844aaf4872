package io.gramme.client;

import io.gramme.client.transport.Wire;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue of requests that wait for a free slot on a node. It is bounded by the client's limit on pending
 * requests. Thread-safe.
 */
final class PendingRequestQueue implements Runnable {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private final Deque<RequestExecution> queue = new ArrayDeque<>();
    private final RegionRouter regions;
    private final Wire wire;
    private @Nullable Runnable cancelTimer;
    private boolean dispatching;
    private boolean changed;

    PendingRequestQueue(RegionRouter regions, Wire wire) {
        this.regions = regions;
        this.wire = wire;
    }

    synchronized void add(RequestExecution request) {
        queue.add(request);
        if (cancelTimer == null) {
            renewTimer();
        }
    }

    /** Runs a timer only while requests wait, when nothing else would probe a node that has recovered. */
    private synchronized void renewTimer() {
        if (cancelTimer != null) {
            cancelTimer.run();
            cancelTimer = null;
        }
        if (!queue.isEmpty()) {
            cancelTimer = wire.after(CHECK_INTERVAL, () -> {
                renewTimer();
                onCapacity();
            });
        }
    }

    synchronized boolean isEmpty() {
        return queue.isEmpty();
    }

    private synchronized @Nullable RequestExecution poll() {
        RequestExecution request = queue.poll();
        if (queue.isEmpty()) {
            renewTimer();
        }
        return request;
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
