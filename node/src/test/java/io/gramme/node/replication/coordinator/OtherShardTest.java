package io.gramme.node.replication.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.replication.coordinator.service.Coordinators;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A request whose connection is on another shard than its key. */
class OtherShardTest {
    @Test
    void aValueCountsInTheMemoryBudgetUntilTheBusyLoopHasTakenIt() {
        TestCluster cluster = new TestCluster(3);
        Key key = Key.of("b", "k");
        TestNode node = cluster.owner(key, 0);
        node.put(key, "v".repeat(100_000), null);
        int home = 1 - new Shards(2).of(cluster.ring().partition(key));
        List<Runnable> backlog = new ArrayList<>();
        List<SerialExecutor> loops = new ArrayList<>(List.of(node.executor));
        loops.add(home, backlog::add);
        MemoryBudget memory = node.shard.shard().ports.memory();
        List<ReadResult> results = new ArrayList<>();

        new Coordinators(home, node, loops, List.of(node.shard, node.shard))
                .execute(new ReadRequest(key, null, null, Deadline.after(2_000), false, null, "r"), results::add);
        cluster.runFor(10_000);

        assertThat(memory.totalBytes()).isEqualTo(100_000);
        backlog.forEach(Runnable::run);
        assertThat(results).singleElement().isInstanceOf(ReadResult.Found.class);
        assertThat(memory.totalBytes()).isZero();
    }
}
