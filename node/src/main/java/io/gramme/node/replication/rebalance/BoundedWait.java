package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.Timers;

/** Runs a task once: when {@link #complete} is called or the time is up. Confined to the timers' event loop. */
final class BoundedWait {
    private final Runnable task;
    private final Timers.Timer timer;
    private boolean done;

    BoundedWait(Timers timers, long timeoutMillis, Runnable task) {
        this.task = task;
        this.timer = timers.schedule(timeoutMillis, this::runOnce);
    }

    void complete() {
        if (!done) {
            timer.cancel();
            runOnce();
        }
    }

    private void runOnce() {
        if (!done) {
            done = true;
            task.run();
        }
    }
}
