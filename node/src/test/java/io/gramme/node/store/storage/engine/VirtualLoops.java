package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Several serial executors on one thread. The next executor is chosen randomly, and each keeps the order of its tasks.
 */
final class VirtualLoops {
    private final Randomness randomness;
    private final List<ArrayDeque<Runnable>> queues = new ArrayList<>();
    private final ArrayDeque<ArrayDeque<Runnable>> pausedQueues = new ArrayDeque<>();
    private final PriorityQueue<ScheduledTask> timers = new PriorityQueue<>();
    private long nowMillis;
    private long nextOrder;

    private record ScheduledTask(long dueMillis, long order, Runnable task) implements Comparable<ScheduledTask> {
        @Override
        public int compareTo(ScheduledTask other) {
            int byTime = Long.compare(dueMillis, other.dueMillis);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    VirtualLoops(Randomness randomness) {
        this.randomness = randomness;
    }

    SerialExecutor executor() {
        ArrayDeque<Runnable> queue = new ArrayDeque<>();
        queues.add(queue);
        return queue::add;
    }

    /** Keeps the tasks of the executor that was created last from running, or lets them run again. */
    void setLastPaused(boolean paused) {
        if (paused) {
            pausedQueues.push(queues.remove(queues.size() - 1));
        } else {
            queues.add(pausedQueues.pop());
        }
    }

    Timers timers(SerialExecutor executor) {
        return (delayMillis, task) -> {
            boolean[] cancelled = new boolean[1];
            timers.add(new ScheduledTask(
                    nowMillis + delayMillis,
                    nextOrder++,
                    () -> executor.execute(() -> {
                        if (!cancelled[0]) {
                            task.run();
                        }
                    })));
            return () -> cancelled[0] = true;
        };
    }

    /** Runs one task of one executor; returns {@code false} if none is queued. */
    boolean runOne() {
        ArrayDeque<Runnable> queue = pickRandomQueue();
        if (queue == null) {
            return false;
        }
        queue.remove().run();
        return true;
    }

    private @Nullable ArrayDeque<Runnable> pickRandomQueue() {
        int nonEmptyQueues = 0;
        for (ArrayDeque<Runnable> queue : queues) {
            nonEmptyQueues += queue.isEmpty() ? 0 : 1;
        }
        if (nonEmptyQueues == 0) {
            return null;
        }
        int chosen = randomness.nextInt(nonEmptyQueues);
        for (ArrayDeque<Runnable> queue : queues) {
            if (!queue.isEmpty() && chosen-- == 0) {
                return queue;
            }
        }
        throw new IllegalStateException("unreachable");
    }

    void runSome(int maxTasks) {
        for (int i = 0; i < maxTasks && runOne(); i++) {
            continue;
        }
    }

    /** Runs all queued tasks, but no timer. */
    void settle() {
        while (runOne()) {
            continue;
        }
    }

    /** Advances virtual time and runs everything that becomes due. */
    void advance(long millis) {
        long endMillis = nowMillis + millis;
        settle();
        while (!timers.isEmpty() && timers.peek().dueMillis <= endMillis) {
            ScheduledTask due = timers.remove();
            nowMillis = due.dueMillis;
            due.task.run();
            settle();
        }
        nowMillis = endMillis;
    }
}
