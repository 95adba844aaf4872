package io.gramme.node.base.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.ObjectiveMetrics;
import io.gramme.node.base.requests.NodeRequests.ShardResults;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeRequestsTest {
    private final SimClock clock = new SimClock(new SimLoop());
    private final List<Runnable> timers = new ArrayList<>();

    private NodeRequests three(SerialExecutor second) {
        List<RecentRequests> shards = IntStream.range(0, 3)
                .mapToObj(shard -> new RecentRequests(ServiceLevels.DEFAULT, ObjectiveMetrics.NONE))
                .toList();
        shards.forEach(shard -> shard.asked(Key.of("cart", "k"), false, 1, 0));
        SerialExecutor runs = Runnable::run;
        return new NodeRequests(
                clock,
                (delay, task) -> {
                    timers.add(task);
                    return () -> timers.remove(task);
                },
                List.of(runs, second, runs),
                shards,
                new SlowSyncs(clock, runs));
    }

    @Test
    void aShardThatHangsIsNamedAndHidesNoOther() {
        List<Runnable> stuck = new ArrayList<>();
        List<ShardResults<?>> results = new ArrayList<>();
        three(stuck::add).buckets(top -> {
            assertThat(top.value().counts().total()).isEqualTo(2);
            results.add(top);
        });
        assertThat(results).isEmpty();
        List.copyOf(timers).forEach(Runnable::run);
        assertThat(results)
                .singleElement()
                .satisfies(top -> assertThat(top.silent()).containsExactly(1));
        stuck.forEach(Runnable::run);
        assertThat(results).as("what it says too late is no second answer").hasSize(1);
    }

    @Test
    void completesAtOnceWhenAllShardsReply() {
        List<ShardResults<?>> results = new ArrayList<>();
        three(Runnable::run).slow(results::add);
        assertThat(results)
                .singleElement()
                .satisfies(slow -> assertThat(slow.silent()).isEmpty());
        assertThat(timers).isEmpty();
    }
}
