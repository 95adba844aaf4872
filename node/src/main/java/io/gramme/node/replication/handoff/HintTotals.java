package io.gramme.node.replication.handoff;

import io.gramme.node.base.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** Sums the hint counts of all shards of a node. Confined to the control loop. */
public final class HintTotals {
    private final List<SerialExecutor> loops;
    private final IntFunction<List<HintTarget>> shards;
    private final List<List<HintTarget>> known = new ArrayList<>();

    /**
     * @param loops the shards' event loops, the control loop first
     * @param shards returns a shard's hint counts; called on that shard's loop
     */
    public HintTotals(List<SerialExecutor> loops, IntFunction<List<HintTarget>> shards) {
        this.loops = List.copyOf(loops);
        this.shards = shards;
        loops.forEach(loop -> known.add(List.of()));
    }

    /**
     * Returns the totals per target node. Only the control loop's shard is current; the counts of the other shards date
     * from the previous call.
     */
    public List<HintTarget> view() {
        known.set(0, shards.apply(0));
        for (int shard = 1; shard < loops.size(); shard++) {
            int other = shard;
            loops.get(shard).execute(() -> {
                List<HintTarget> now = shards.apply(other);
                loops.get(0).execute(() -> known.set(other, now));
            });
        }
        SortedMap<Integer, HintTarget> targets = new TreeMap<>();
        known.forEach(each -> each.forEach(one -> targets.merge(one.node(), one, HintTarget::and)));
        return List.copyOf(targets.values());
    }
}
