package io.gramme.client.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Batches socket writes by deferring them while callers have been woken by a response but are not running yet.
 * Responses arrive in batches, and most callers immediately send another request. If the last of them writes for all,
 * requests leave in batches too, and so do the node's replica messages and fsyncs. Thread-safe.
 *
 * <p>A write is deferred until no caller is waking or {@value #MAX_AWAITED_CALLERS} callers have run; it never waits
 * for a response. If the callers do not run, for example under a debugger, a timer flushes and resets the count.
 */
final class WriteCoalescer {
    /** Bounds the wait, because in a busy application some caller is always waking. */
    static final int MAX_AWAITED_CALLERS = 32;

    private final UnaryOperator<Runnable> timer;
    private final List<Runnable> writes = new ArrayList<>();
    private int wakingCallers;
    /** The maximum number of callers that the current batch still waits for. */
    private int awaitedCallers;

    private @Nullable Runnable cancelTimer;

    /** @param timer schedules a task after the maximum wait and returns an action that cancels it */
    WriteCoalescer(UnaryOperator<Runnable> timer) {
        this.timer = timer;
    }

    synchronized void onCallerWoken() {
        wakingCallers++;
    }

    /** Called on the woken caller's thread, which may then perform the deferred writes. */
    void onCallerRunning() {
        List<Runnable> due;
        synchronized (this) {
            wakingCallers = Math.max(0, wakingCallers - 1);
            if (writes.isEmpty() || (wakingCallers > 0 && --awaitedCallers > 0)) {
                return;
            }
            due = takeWrites();
        }
        due.forEach(Runnable::run);
    }

    /**
     * Runs a write now, or after the waking callers have started to run.
     *
     * @param write must neither block nor throw
     */
    void runAfterCallers(Runnable write) {
        if (!defer(write)) {
            write.run();
        }
    }

    private synchronized boolean defer(Runnable write) {
        if (writes.isEmpty()) {
            if (wakingCallers == 0) {
                return false;
            }
            awaitedCallers = MAX_AWAITED_CALLERS;
            cancelTimer = timer.apply(this::onOverdue);
        }
        writes.add(write);
        return true;
    }

    private void onOverdue() {
        List<Runnable> due;
        synchronized (this) {
            wakingCallers = 0;
            due = takeWrites();
        }
        due.forEach(Runnable::run);
    }

    private List<Runnable> takeWrites() {
        if (cancelTimer != null) {
            cancelTimer.run();
        }
        List<Runnable> due = List.copyOf(writes);
        writes.clear();
        return due;
    }
}
