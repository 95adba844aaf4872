package io.gramme.node.base.background;

import io.gramme.node.base.runtime.Clock;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The running and finished tasks of this process. When the list is full, the oldest finished task is evicted; if all
 * are running, no new task starts. Confined to the control loop.
 */
public final class Tasks {
    /** The maximum number of tasks kept. */
    public static final int MAX_TASKS = 256;

    private final Clock clock;
    private final String nonce;
    private final Map<String, Task> tasks = new LinkedHashMap<>();
    private long startedCount;

    /** @param nonce included in every task id, so that ids from an earlier process match no task */
    public Tasks(Clock clock, String nonce) {
        this.clock = clock;
        this.nonce = nonce;
    }

    /** Starts a task, or returns {@code null} if {@link #MAX_TASKS} tasks are running. */
    public @Nullable Task start(Task.Start start) {
        if (tasks.size() >= MAX_TASKS && !evictOldestFinished()) {
            return null;
        }
        startedCount++;
        Task task = new Task(start.kind() + "-" + nonce + "-" + startedCount, start, clock);
        tasks.put(task.id(), task);
        return task;
    }

    private boolean evictOldestFinished() {
        for (Iterator<Task> iterator = tasks.values().iterator(); iterator.hasNext(); ) {
            if (iterator.next().state().isFinished()) {
                iterator.remove();
                return true;
            }
        }
        return false;
    }

    /** The task with this id, or {@code null} if it is unknown or was evicted. */
    public @Nullable Task find(String id) {
        return tasks.get(id);
    }

    /** All kept tasks, oldest first. */
    public List<Task> all() {
        return new ArrayList<>(tasks.values());
    }
}
