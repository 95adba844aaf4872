package io.gramme.node.base.background;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import java.util.List;

/**
 * A snapshot of the background budget, for operators.
 *
 * @param bytesPerSecond the current share of transfers, repair and hints
 * @param fullBytesPerSecond the limit of all background work together
 * @param baselineMicros p99 of client requests while there is little background work; 0 if unknown
 * @param p99Micros p99 of client requests in the last second; 0 if there were too few
 * @param shedding whether requests were shed in the last two seconds, which slows background work
 */
public record BudgetState(
        long bytesPerSecond,
        long fullBytesPerSecond,
        long baselineMicros,
        long p99Micros,
        boolean shedding,
        List<TaskUsage> tasks) {
    public BudgetState {
        tasks = List.copyOf(tasks);
    }

    /** One task's queued steps, their bytes, and the bytes granted since the node started. */
    public record TaskUsage(Task task, int waiting, long waitingBytes, long grantedBytes) {}
}
