package io.gramme.node.replication.repair;

import io.gramme.node.base.background.Task;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.replication.repair.AntiEntropy.PairStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A repair that an operator started. It runs an exchange for every pair of partition and peer, one at a time per shard;
 * a pair that waits for a retry does not delay the others. Confined to the control loop.
 */
final class RepairRun {
    /** Attempts per pair, in case a scheduled exchange is already running or the peer does not respond. */
    private static final int MAX_ATTEMPTS = 3;

    private static final long RETRY_MILLIS = 2_000;

    private final NodeRepair.Ports ports;
    private final List<ShardRepair> shards;
    private final List<Deque<PendingExchange>> queues = new ArrayList<>();
    /** The shards with a running exchange. */
    private final BitSet busyShards = new BitSet();

    private @Nullable Task task;
    private boolean cancelled;
    private int total;
    private int done;
    /** The number of pairs that are running or waiting for a retry. */
    private int inProgress;

    private long repaired;
    private long bytes;
    private int failed;
    private String firstFailure = "";

    private record PendingExchange(int shard, int partition, int peer, int attempts) {
        /** Only failures count as attempts; an exchange that merely yielded to others is resumed without limit. */
        PendingExchange after(ExchangeResult result) {
            return new PendingExchange(shard, partition, peer, result.failure() == null ? attempts : attempts + 1);
        }
    }

    RepairRun(NodeRepair.Ports ports, List<ShardRepair> shards) {
        this.ports = ports;
        this.shards = shards;
    }

    /**
     * Starts the repair.
     *
     * @param pairsByShard the pairs of each shard
     * @param partition the only partition to repair, or {@code null} for all
     */
    void begin(Task newTask, List<List<PairStatus>> pairsByShard, @Nullable Integer partition) {
        task = newTask;
        for (int shard = 0; shard < pairsByShard.size(); shard++) {
            Deque<PendingExchange> queue = new ArrayDeque<>();
            for (PairStatus pair : pairsByShard.get(shard)) {
                if (!cancelled && (partition == null || pair.partition() == partition)) {
                    queue.add(new PendingExchange(shard, pair.partition(), pair.peer(), 1));
                }
            }
            total += queue.size();
            queues.add(queue);
        }
        reportProgress();
        for (int shard = 0; shard < queues.size(); shard++) {
            startNext(shard);
        }
        endIfDone();
    }

    void cancel() {
        cancelled = true;
        queues.forEach(Deque::clear);
        endIfDone();
    }

    private void startNext(int shard) {
        PendingExchange job = busyShards.get(shard) ? null : queues.get(shard).poll();
        if (job == null) {
            return;
        }
        inProgress++;
        busyShards.set(shard);
        AntiEntropy antiEntropy = shards.get(shard).antiEntropy();
        ports.loops()
                .get(shard)
                .execute(() -> antiEntropy.exchange(
                        job.partition,
                        job.peer,
                        BackgroundMetrics.Task.REPAIR,
                        result -> ports.control().execute(() -> onExchangeEnded(job, result))));
    }

    private void onExchangeEnded(PendingExchange job, ExchangeResult result) {
        busyShards.clear(job.shard);
        repaired += result.repaired();
        bytes += result.bytes();
        boolean mayTryAgain = result.failure() == null || job.attempts < MAX_ATTEMPTS;
        if (!result.complete() && mayTryAgain && !cancelled) {
            ports.timers().schedule(RETRY_MILLIS, () -> retry(job.after(result)));
            startNext(job.shard);
            return;
        }
        inProgress--;
        done++;
        if (!result.complete()) {
            failed++;
            firstFailure = firstFailure.isEmpty() ? String.valueOf(result.failure()) : firstFailure;
        }
        reportProgress();
        startNext(job.shard);
        endIfDone();
    }

    private void retry(PendingExchange job) {
        inProgress--;
        if (!cancelled) {
            queues.get(job.shard).addLast(job);
            startNext(job.shard);
        }
        endIfDone();
    }

    private void reportProgress() {
        if (task != null) {
            task.setProgress("exchanges", done, total);
        }
    }

    private void endIfDone() {
        Task currentTask = task;
        if (currentTask == null || inProgress > 0 || queues.stream().anyMatch(queue -> !queue.isEmpty())) {
            return;
        }
        String summary = done + " of " + total + " exchanges, " + repaired + " keys repaired, " + bytes + " bytes";
        if (cancelled) {
            currentTask.markCancelled("stopped after " + summary);
        } else if (failed > 0) {
            currentTask.markFailed(summary + "; " + failed + " failed, first failure: " + firstFailure);
        } else {
            currentTask.markDone(summary);
        }
    }
}
