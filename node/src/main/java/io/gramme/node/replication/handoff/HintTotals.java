package io.gramme.node.replication.handoff;

import io.gramme.node.base.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/** Sums the hint counts of all shards of a node. Confined to the control loop. */
public final class HintTotals {
    private final List<SerialExecutor> loops;
    private final IntFunction<List<HintTarget>> countsOfShard;
    private final IntPredicate isCounting;
    private final BitSet countingShards = new BitSet();
    private final List<List<HintTarget>> lastCounts = new ArrayList<>();

    /**
     * @param loops the shards' event loops, the control loop first
     * @param countsOfShard returns a shard's hint counts; called on that shard's loop
     * @param isCounting whether a shard has hints that it has not counted yet; called on that shard's loop
     */
    public HintTotals(
            List<SerialExecutor> loops, IntFunction<List<HintTarget>> countsOfShard, IntPredicate isCounting) {
        this.isCounting = isCounting;
        this.loops = List.copyOf(loops);
        this.countsOfShard = countsOfShard;
        loops.forEach(loop -> lastCounts.add(List.of()));
    }

    /**
     * Returns the totals per target node. Only the control loop's shard is current; the counts of the other shards date
     * from the previous call.
     */
    public List<HintTarget> totalsByTarget() {
        lastCounts.set(0, countsOfShard.apply(0));
        countingShards.set(0, isCounting.test(0));
        for (int shard = 1; shard < loops.size(); shard++) {
            int shardIndex = shard;
            loops.get(shard).execute(() -> {
                List<HintTarget> current = countsOfShard.apply(shardIndex);
                boolean counting = isCounting.test(shardIndex);
                loops.get(0).execute(() -> {
                    lastCounts.set(shardIndex, current);
                    countingShards.set(shardIndex, counting);
                });
            });
        }
        SortedMap<Integer, HintTarget> targets = new TreeMap<>();
        lastCounts.forEach(counts -> counts.forEach(target -> targets.merge(target.node(), target, HintTarget::plus)));
        return List.copyOf(targets.values());
    }

    /** Whether the last totals omit hints, because a shard is still counting them. */
    public boolean isIncomplete() {
        return !countingShards.isEmpty();
    }
}
