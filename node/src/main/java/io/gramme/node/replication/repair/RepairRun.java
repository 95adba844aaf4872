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

    private static final long AGAIN_MILLIS = 2_000;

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
        Wanted after(ExchangeResult how) {
            return new Wanted(shard, partition, peer, how.failure() == null ? tries : tries + 1);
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
    void begin(Task begun, List<List<PairView>> all, @Nullable Integer partition) {
        task = begun;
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
        Wanted wanted = working.get(shard) ? null : queues.get(shard).poll();
        if (wanted == null) {
            return;
        }
        busy++;
        working.set(shard);
        AntiEntropy exchanges = shards.get(shard).exchanges();
        ports.loops()
                .get(shard)
                .execute(() -> exchanges.exchange(
                        wanted.partition,
                        wanted.peer,
                        BackgroundMetrics.Task.REPAIR,
                        how -> ports.control().execute(() -> ended(wanted, how))));
    }

    private void ended(Wanted wanted, ExchangeResult how) {
        working.clear(wanted.shard);
        repaired += how.repaired();
        bytes += how.bytes();
        boolean mayTryAgain = how.failure() == null || wanted.tries < TRIES;
        if (!how.complete() && mayTryAgain && !cancelled) {
            ports.timers().schedule(AGAIN_MILLIS, () -> again(wanted.after(how)));
            next(wanted.shard);
            return;
        }
        busy--;
        done++;
        if (!how.complete()) {
            failed++;
            firstFailure = firstFailure.isEmpty() ? String.valueOf(how.failure()) : firstFailure;
        }
        progress();
        next(wanted.shard);
        endIfDone();
    }

    private void again(Wanted wanted) {
        busy--;
        if (!cancelled) {
            queues.get(wanted.shard).addLast(wanted);
            next(wanted.shard);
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
        String what = done + " of " + total + " exchanges, " + repaired + " keys repaired, " + bytes + " bytes";
        if (cancelled) {
            ending.cancelled("stopped after " + what);
        } else if (failed > 0) {
            ending.failed(what + "; " + failed + " failed, first failure: " + firstFailure);
        } else {
            ending.done(what);
        }
    }
}
