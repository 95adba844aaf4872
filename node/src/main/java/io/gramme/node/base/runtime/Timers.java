package io.gramme.node.base.runtime;

/** One-shot timers whose tasks run on one event loop. */
public interface Timers {
    /**
     * Runs a task once, after at least the given delay.
     *
     * @param delayMillis at least 0; 0 runs the task on the loop's next iteration, and may be scheduled from any thread
     *
     * @return a handle to cancel the timer; cancelling one that has fired has no effect
     */
    Timer schedule(long delayMillis, Runnable task);

    /** A scheduled task. */
    interface Timer {
        /** Prevents the task from running, unless it already has. Call it on the timer's loop. */
        void cancel();
    }
}
