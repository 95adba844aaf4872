package io.gramme.node.base.background;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.SerialExecutor;

/** One event loop's handle on the background budget. Confined to that loop. */
public interface Background {
    /** The step size while the rate is low. */
    int SMALL_STEP_BYTES = 16 * 1024;
    /** The step size while the rate is high. */
    int LARGE_STEP_BYTES = 256 * 1024;

    /**
     * Requests permission to send, store or rewrite a number of bytes. Callers request each step separately, so that
     * other tasks can interleave their work.
     *
     * @param bytes at least 0; 16 KiB to 1 MiB is a good step size
     * @param onGranted called once on this loop, never from inside this call; not called if the node stops first
     * @return {@code false} if this task already has too many queued requests; the callback is then not called, and the
     *     caller should retry later
     */
    boolean request(Task task, long bytes, Runnable onGranted);

    /** Charges bytes that could not wait for permission. Later requests wait correspondingly longer. */
    void charge(Task task, long bytes);

    /**
     * Reports a step that achieved nothing although work remains. Waiting for the budget is not such a step. Health
     * reports a task that stays blocked on this loop.
     *
     * @param retryMillis about when the next attempt follows; without one, the work counts as abandoned
     */
    default void onBlocked(Task task, long retryMillis) {}

    /** Reports a step that advanced or finished the task's work. */
    default void onProgress(Task task) {}

    /**
     * The size of a step of maintenance. Each step occupies an event loop and delays clients, so it shrinks with the
     * share of the budget.
     */
    default int stepBytes() {
        return SMALL_STEP_BYTES;
    }

    /** Like {@link #stepBytes}, for the larger share of transfers. */
    default int transferStepBytes() {
        return stepBytes();
    }

    /** A budget that grants every request on the loop's next iteration. */
    static Background unlimited(SerialExecutor loop) {
        return new Background() {
            @Override
            public boolean request(Task task, long bytes, Runnable onGranted) {
                loop.execute(onGranted);
                return true;
            }

            @Override
            public void charge(Task task, long bytes) {}
        };
    }
}
