package io.gramme.node.replication.repair;

import io.gramme.node.base.background.BackgroundBudget;
import io.gramme.node.base.background.Task;
import io.gramme.node.base.background.Tasks;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.replication.repair.AntiEntropy.PairStatus;
import io.gramme.node.replication.repair.AntiEntropy.Totals;
import io.gramme.node.store.storage.engine.Engine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Node-wide repair: the status for operators, manually started repairs, and the disk scrub. Confined to the control
 * loop.
 */
public final class NodeRepair {
    private final Ports ports;
    private final List<ShardRepair> shards;
    private Consumer<IntPredicate> onStart = partitions -> {};
    private int latestSweep;

    /**
     * The dependencies.
     *
     * @param loops the shards' event loops, the control loop first
     * @param scrubMillis the pause between two reads of the whole disk
     */
    public record Ports(
            List<SerialExecutor> loops, Timers timers, BackgroundBudget budget, Tasks tasks, long scrubMillis) {
        SerialExecutor control() {
            return loops.get(0);
        }
    }

    /** @param shards in the order of their event loops */
    public NodeRepair(Ports ports, List<ShardRepair> shards) {
        this.ports = ports;
        this.shards = List.copyOf(shards);
    }

    /** Sets the listener for repairs that an operator starts, which receives the selected partitions. */
    public void setStartListener(Consumer<IntPredicate> listener) {
        onStart = listener;
    }

    /** Returns the node's background budget. */
    public BackgroundBudget budget() {
        return ports.budget();
    }

    /** Returns a shard's repair component, for use on that shard's event loop. */
    public ShardRepair shard(int shard) {
        return shards.get(shard);
    }

    /** Returns what the exchanges of all shards have proved. */
    public Agreement agreement() {
        return shards.stream().map(shard -> shard.antiEntropy().agreement()).reduce(Agreement.NONE, Agreement::plus);
    }

    /** Collects the status of all shards. The callback runs on the control loop. */
    public void collectStatus(Consumer<RepairView> onView) {
        ScatterGather.<ShardRepair.Status>queryLoops(
                ports.loops(),
                ports.control(),
                shard -> shards.get(shard).status(),
                statuses -> onView.accept(sum(statuses)));
    }

    private RepairView sum(List<ShardRepair.Status> statuses) {
        List<PairStatus> pairs = new ArrayList<>();
        List<Integer> untrusted = new ArrayList<>();
        Totals totals = new Totals(0, 0, 0, 0);
        long passes = Long.MAX_VALUE;
        int done = 0;
        int partitions = 0;
        long records = 0;
        int due = 0;
        int damaged = 0;
        for (ShardRepair.Status status : statuses) {
            pairs.addAll(status.pairs());
            untrusted.addAll(status.untrusted());
            totals = totals.plus(status.totals());
            passes = Math.min(passes, status.scrub().passes());
            done += status.scrub().partitionsDone();
            partitions += status.scrub().partitions();
            records += status.scrub().records();
            due += status.duePairs();
            damaged += status.damagedRecords();
        }
        pairs.sort(Comparator.comparingInt(PairStatus::partition).thenComparingInt(PairStatus::peer));
        untrusted.sort(Comparator.naturalOrder());
        Scrubber.Progress scrubProgress = new Scrubber.Progress(passes, done, partitions, records);
        return new RepairView(ports.budget().state(), totals, scrubProgress, due, pairs, untrusted, damaged);
    }

    /**
     * Compares partitions with all their other owners now.
     *
     * @param partition one partition, or {@code null} for all of this node's partitions
     * @return {@code null} if too many tasks are running
     */
    public @Nullable Task start(@Nullable Integer partition) {
        RepairRun run = new RepairRun(ports, shards);
        String subject = partition == null ? "all partitions" : "partition " + partition;
        Task task = ports.tasks().start(new Task.Start("repair", subject, run::cancel));
        if (task != null) {
            onStart.accept(candidate -> partition == null || candidate == partition);
            ScatterGather.<List<PairStatus>>queryLoops(
                    ports.loops(),
                    ports.control(),
                    shard -> shards.get(shard).antiEntropy().pairStatuses(),
                    statuses -> run.begin(task, statuses, partition));
        }
        return task;
    }

    /** Repairs the unreadable records of a damaged segment, and reports whether any such repair is in progress. */
    public void sweep(int segment, Consumer<Boolean> onSweeping) {
        int sweep = ++latestSweep;
        onSweeping.accept(true);
        ScatterGather.<Integer, Boolean>queryEach(
                IntStream.range(0, shards.size()).boxed().toList(),
                (shard, onSwept) -> ports.loops()
                        .get(shard)
                        .execute(() -> shards.get(shard)
                                .sweep(segment, () -> ports.control().execute(() -> onSwept.accept(true)))),
                swept -> {
                    if (sweep == latestSweep) {
                        onSweeping.accept(false);
                    }
                });
    }

    /** Reads the whole disk periodically. The engine reports any damage. */
    public void scheduleScrub(Engine engine, long delayMillis) {
        ports.timers()
                .schedule(
                        delayMillis,
                        () -> engine.scrub(
                                () -> ports.control().execute(() -> scheduleScrub(engine, ports.scrubMillis()))));
    }
}
