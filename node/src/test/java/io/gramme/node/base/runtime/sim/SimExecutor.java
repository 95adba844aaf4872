package io.gramme.node.base.runtime.sim;

import io.gramme.node.base.runtime.SerialExecutor;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A serial executor on virtual time: one task per event of the loop, in the order given. A task that spends time keeps
 * the executor busy for that long, and nothing else. Its owner can pause it (a stopped process) and end it (a dead
 * one).
 */
public final class SimExecutor implements SerialExecutor {
    private final SimLoop loop;
    private final String name;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private long busyUntilNanos;
    private boolean scheduled;
    private boolean paused;
    private boolean ended;

    /** @param name the executor's owner, for traces */
    public SimExecutor(SimLoop loop, String name) {
        this.loop = loop;
        this.name = name;
    }

    @Override
    public void execute(Runnable task) {
        if (loop.hasSpentTime()) {
            // Submitted late in an event that takes time, so tasks that others submit in the meantime run first.
            loop.schedule(0, name, () -> enqueue(task));
        } else {
            enqueue(task);
        }
    }

    private void enqueue(Runnable task) {
        if (!ended) {
            tasks.add(task);
            scheduleNext();
        }
    }

    /** The number of queued tasks. */
    public int queueSize() {
        return tasks.size();
    }

    /** Queues tasks without running them until {@link #resume()}. */
    public void pause() {
        paused = true;
    }

    public void resume() {
        paused = false;
        scheduleNext();
    }

    /** Permanently drops all queued and future tasks, because the process is dead. */
    public void end() {
        ended = true;
        tasks.clear();
    }

    /** Runs nothing before the given loop time, because the process is still starting. */
    public void busyUntil(long nanos) {
        busyUntilNanos = Math.max(busyUntilNanos, nanos);
    }

    private void scheduleNext() {
        if (!scheduled && !paused && !tasks.isEmpty()) {
            scheduled = true;
            long delayNanos = Math.max(0, busyUntilNanos - loop.nowNanos());
            loop.schedule(delayNanos + loop.dispatchDelayNanos(), name, this::runNext);
        }
    }

    private void runNext() {
        scheduled = false;
        if (paused || tasks.isEmpty()) {
            return;
        }
        if (loop.nowNanos() < busyUntilNanos) {
            scheduleNext();
            return;
        }
        tasks.remove().run();
        busyUntilNanos = loop.nowNanos();
        scheduleNext();
    }
}
