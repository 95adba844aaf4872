package io.gramme.node.replication.repair;

import io.gramme.node.base.background.Task;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.replication.repair.AntiEntropy.PairView;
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
    private static final int TRIES = 3;

    private static final long RETRY_MILLIS = 2_000;

    private final NodeRepair.Ports ports;
    private final List<ShardRepair> shards;
    private final List<Deque<Wanted>> queues = new ArrayList<>();
    /** The shards with a running exchange. */
    private final BitSet working = new BitSet();

    private @Nullable Task task;
    private boolean cancelled;
    private int total;
    private int done;
    /** The number of pairs that are running or waiting for a retry. */
    private int busy;

    private long repaired;
    private long bytes;
    private int failed;
    private String firstFailure = "";

    private record Wanted(int shard, int partition, int peer, int tries) {
        /** Only failures count as attempts; an exchange that merely yielded to others is resumed without limit. */
        Wanted after(ExchangeResult result) {
            return new Wanted(shard, partition, peer, result.failure() == null ? tries : tries + 1);
        }
    }

    RepairRun(NodeRepair.Ports ports, List<ShardRepair> shards) {
        this.ports = ports;
        this.shards = shards;
    }

    /**
     * Starts the repair.
     *
     * @param all the pairs of each shard
     * @param partition the only partition to repair, or {@code null} for all
     */
    void begin(Task started, List<List<PairView>> all, @Nullable Integer partition) {
        task = started;
        for (int shard = 0; shard < all.size(); shard++) {
            Deque<Wanted> queue = new ArrayDeque<>();
            for (PairView pair : all.get(shard)) {
                if (!cancelled && (partition == null || pair.partition() == partition)) {
                    queue.add(new Wanted(shard, pair.partition(), pair.peer(), 1));
                }
            }
            total += queue.size();
            queues.add(queue);
        }
        progress();
        for (int shard = 0; shard < queues.size(); shard++) {
            next(shard);
        }
        endIfDone();
    }

    void cancel() {
        cancelled = true;
        queues.forEach(Deque::clear);
        endIfDone();
    }

    private void next(int shard) {
        Wanted job = working.get(shard) ? null : queues.get(shard).poll();
        if (job == null) {
            return;
        }
        busy++;
        working.set(shard);
        AntiEntropy exchanges = shards.get(shard).exchanges();
        ports.loops()
                .get(shard)
                .execute(() -> exchanges.exchange(
                        job.partition,
                        job.peer,
                        BackgroundMetrics.Task.REPAIR,
                        result -> ports.control().execute(() -> ended(job, result))));
    }

    private void ended(Wanted job, ExchangeResult result) {
        working.clear(job.shard);
        repaired += result.repaired();
        bytes += result.bytes();
        boolean mayTryAgain = result.failure() == null || job.tries < TRIES;
        if (!result.complete() && mayTryAgain && !cancelled) {
            ports.timers().schedule(RETRY_MILLIS, () -> retry(job.after(result)));
            next(job.shard);
            return;
        }
        busy--;
        done++;
        if (!result.complete()) {
            failed++;
            firstFailure = firstFailure.isEmpty() ? String.valueOf(result.failure()) : firstFailure;
        }
        progress();
        next(job.shard);
        endIfDone();
    }

    private void retry(Wanted job) {
        busy--;
        if (!cancelled) {
            queues.get(job.shard).addLast(job);
            next(job.shard);
        }
        endIfDone();
    }

    private void progress() {
        if (task != null) {
            task.progress("exchanges", done, total);
        }
    }

    private void endIfDone() {
        Task ending = task;
        if (ending == null || busy > 0 || queues.stream().anyMatch(queue -> !queue.isEmpty())) {
            return;
        }
        String summary = done + " of " + total + " exchanges, " + repaired + " keys repaired, " + bytes + " bytes";
        if (cancelled) {
            ending.cancelled("stopped after " + summary);
        } else if (failed > 0) {
            ending.failed(summary + "; " + failed + " failed, first failure: " + firstFailure);
        } else {
            ending.done(summary);
        }
    }
}
