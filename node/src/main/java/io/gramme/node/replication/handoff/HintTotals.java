package io.gramme.node.replication.handoff;

import io.gramme.node.base.runtime.Clock;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Sums the hint counts of all shards of a node, which each shard publishes whenever they change. Thread-safe. */
public final class HintTotals {
    private final Clock clock;
    private final List<ShardHandoff> shards;

    /**
     * The counts of one shard.
     *
     * @param publishedMillis the monotonic time to which the ages of the targets refer
     * @param isCounting whether the shard may have hints that it has not counted yet
     */
    record OfShard(List<HintTarget> targets, long publishedMillis, boolean isCounting) {}

    public HintTotals(Clock clock, List<ShardHandoff> shards) {
        this.clock = clock;
        this.shards = List.copyOf(shards);
    }

    /** Returns the totals per target node. */
    public List<HintTarget> totalsByTarget() {
        SortedMap<Integer, HintTarget> totals = new TreeMap<>();
        published().forEach(shard -> {
            long elapsedSeconds = (clock.monotonicMillis() - shard.publishedMillis()) / 1000;
            for (HintTarget target : shard.targets()) {
                totals.merge(target.node(), target.olderBy(elapsedSeconds), HintTarget::plus);
            }
        });
        return List.copyOf(totals.values());
    }

    /** Whether the totals may omit hints, because a shard is still counting them. */
    public boolean isIncomplete() {
        return published().anyMatch(OfShard::isCounting);
    }

    private Stream<OfShard> published() {
        return shards.stream().map(ShardHandoff::hints).filter(Objects::nonNull).map(Hints::published);
    }
}
