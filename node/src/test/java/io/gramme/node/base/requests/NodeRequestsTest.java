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

    private NodeRequests withThreeShards(SerialExecutor secondExecutor) {
        List<RecentRequests> shards = IntStream.range(0, 3)
                .mapToObj(shard -> new RecentRequests(ServiceLevels.DEFAULT, ObjectiveMetrics.NONE))
                .toList();
        shards.forEach(shard -> shard.onRequest(Key.of("cart", "k"), false, 1, 0));
        SerialExecutor direct = Runnable::run;
        return new NodeRequests(
                clock,
                (delay, task) -> {
                    timers.add(task);
                    return () -> timers.remove(task);
                },
                List.of(direct, secondExecutor, direct),
                shards,
                new SlowSyncs(clock, direct));
    }

    @Test
    void reportsAHungShardAndTheResultsOfTheOthers() {
        List<Runnable> queuedTasks = new ArrayList<>();
        List<ShardResults<?>> results = new ArrayList<>();
        withThreeShards(queuedTasks::add).collectTopBuckets(top -> {
            assertThat(top.value().counts().total()).isEqualTo(2);
            results.add(top);
        });
        assertThat(results).isEmpty();
        List.copyOf(timers).forEach(Runnable::run);
        assertThat(results)
                .singleElement()
                .satisfies(top -> assertThat(top.unresponsiveShards()).containsExactly(1));
        queuedTasks.forEach(Runnable::run);
        assertThat(results).as("a late reply produces no second result").hasSize(1);
    }

    @Test
    void completesAtOnceWhenAllShardsReply() {
        List<ShardResults<?>> results = new ArrayList<>();
        withThreeShards(Runnable::run).collectSlowRequests(results::add);
        assertThat(results)
                .singleElement()
                .satisfies(slow -> assertThat(slow.unresponsiveShards()).isEmpty());
        assertThat(timers).isEmpty();
    }
}
