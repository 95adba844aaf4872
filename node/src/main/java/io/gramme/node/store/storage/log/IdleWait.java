package io.gramme.node.store.storage.log;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;

/**
 * Runs a task once the event loop has nothing else to do, or after a limit. A busy loop thus hands over fewer and larger
 * batches, which saves fsyncs. An idle loop only polls its sockets once more. Confined to the loop.
 */
final class IdleWait {
    /** A turn of the loop that takes longer has served a request. */
    static final long IDLE_TURN_NANOS = 60_000;

    static final long MAX_WAIT_NANOS = 5_000_000;

    private final SerialExecutor loop;
    private final Clock clock;
    private final Runnable task;
    private boolean isWaiting;

    IdleWait(SerialExecutor loop, Clock clock, Runnable task) {
        this.loop = loop;
        this.clock = clock;
        this.task = task;
    }

    /** Does nothing if the task is already waiting. */
    void start() {
        if (!isWaiting) {
            isWaiting = true;
            loop.execute(() -> {
                long nowNanos = clock.monotonicNanos();
                awaitTurn(nowNanos, nowNanos + MAX_WAIT_NANOS);
            });
        }
    }

    private void awaitTurn(long startNanos, long deadlineNanos) {
        loop.executeAfterIo(() -> {
            long nowNanos = clock.monotonicNanos();
            if (nowNanos - startNanos > IDLE_TURN_NANOS && nowNanos - deadlineNanos < 0) {
                awaitTurn(nowNanos, deadlineNanos);
            } else {
                isWaiting = false;
                task.run();
            }
        });
    }
}
