package io.gramme.client.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Threads that have been woken with their answers and do not run yet, and the socket writes that wait for them. Answers come in
 * batches, and most callers ask again at once: when the last of them writes for all, requests leave in batches too, and so do a
 * node's messages to replicas and its fsyncs. Thread-safe.
 *
 * <p>A write waits until nobody is waking, or {@value #MOST_AWAITED} callers have run; never for an answer. Should they not run, as
 * under a debugger, a timer writes, and nobody waits for them again.
 */
final class WakingCallers {
    /** In a busy application somebody is always waking. */
    static final int MOST_AWAITED = 32;

    private final UnaryOperator<Runnable> timer;
    private final List<Runnable> writes = new ArrayList<>();
    private int waking;
    /** Callers that the batch still waits for, at most. */
    private int awaited;

    private @Nullable Runnable cancelTimer;

    /** @param timer runs a task after the longest wait, unless what it returns is run before */
    WakingCallers(UnaryOperator<Runnable> timer) {
        this.timer = timer;
    }

    synchronized void onWoken() {
        waking++;
    }

    /** On the caller's thread, which may have to write now. */
    void onRunning() {
        List<Runnable> due;
        synchronized (this) {
            waking = Math.max(0, waking - 1);
            if (writes.isEmpty() || (waking > 0 && --awaited > 0)) {
                return;
            }
            due = take();
        }
        due.forEach(Runnable::run);
    }

    /**
     * Runs a write now, or once the callers run who are waking.
     *
     * @param write neither blocks nor throws
     */
    void afterThem(Runnable write) {
        if (!defer(write)) {
            write.run();
        }
    }

    private synchronized boolean defer(Runnable write) {
        if (writes.isEmpty()) {
            if (waking == 0) {
                return false;
            }
            awaited = MOST_AWAITED;
            cancelTimer = timer.apply(this::onOverdue);
        }
        writes.add(write);
        return true;
    }

    private void onOverdue() {
        List<Runnable> due;
        synchronized (this) {
            waking = 0;
            due = take();
        }
        due.forEach(Runnable::run);
    }

    private List<Runnable> take() {
        if (cancelTimer != null) {
            cancelTimer.run();
        }
        List<Runnable> due = List.copyOf(writes);
        writes.clear();
        return due;
    }
}
