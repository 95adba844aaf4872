package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.Timers;

/** Runs a task once: when {@link #complete} is called or the time is up. Confined to the timers' event loop. */
final class Deadline {
    private final Runnable task;
    private final Timers.Timer timer;
    private boolean over;

    Deadline(Timers timers, long millis, Runnable task) {
        this.task = task;
        this.timer = timers.schedule(millis, this::runOnce);
    }

    void complete() {
        if (!over) {
            timer.cancel();
            runOnce();
        }
    }

    private void runOnce() {
        if (!over) {
            over = true;
            task.run();
        }
    }
}
