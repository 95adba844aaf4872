package io.gramme.node.replication.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.metrics.PurgeMetrics;
import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.replication.coordinator.TestCluster;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.replication.purge.PurgePeers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeTrustTest {
    private final TestNode node = new TestCluster(3).node(0);
    private final DurableCell cell = new DurableCell(SimFiles.empty(), "", "doubts");
    private final List<Deque<Runnable>> loops = List.of(new ArrayDeque<>(), new ArrayDeque<>());

    private ShardTrust shard(int partition) {
        Background background = new Background() {
            @Override
            public boolean request(Task task, long bytes, Runnable onGranted) {
                return false;
            }

            @Override
            public void charge(Task task, long bytes) {}
        };
        return new ShardTrust(
                new ShardTrust.Ports(
                        (delay, task) -> () -> {},
                        node,
                        background,
                        new PurgePeers(node.transport, node),
                        (recordPartition, records, onDurable) -> {},
                        PurgeMetrics.NONE,
                        AntiEntropyMetrics.NONE),
                new int[] {partition});
    }

    @SuppressWarnings("NullAway") // the membership is only used to report damage, and there is none
    private NodeTrust trust() {
        CellWriter writer = new CellWriter(cell, "the doubts", Runnable::run, Runnable::run, (message, cause) -> {
            throw new AssertionError(message, cause);
        });
        return new NodeTrust(
                new NodeTrust.Ports(
                        Runnable::run, (delay, task) -> () -> {}, writer, Runnable::run, (text, cause) -> {}),
                null,
                List.of(
                        new NodeTrust.ShardHandle(shard(0), loops.get(0)::add),
                        new NodeTrust.ShardHandle(shard(1), loops.get(1)::add)),
                new byte[0]);
    }

    private void run(int loop) {
        while (!loops.get(loop).isEmpty()) {
            loops.get(loop).remove().run();
        }
    }

    private List<Integer> persistedUntrusted() {
        PartitionTrust persisted = new PartitionTrust();
        try {
            persisted.decode(cell.read().orElse(new byte[0]), new int[] {0, 1});
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return persisted.untrusted();
    }

    /** Otherwise a crash in between would leave stale data that is trusted. */
    @Test
    void clearsTheRestoreMarkOnlyAfterAllShardsPersistedTheirUntrustedPartitions() {
        NodeTrust trust = trust();
        trust.start();
        run(0);
        run(1);
        List<List<Integer>> untrustedWhenCleared = new ArrayList<>();
        trust.onNewGeneration(null);
        trust.whenPersisted(() -> untrustedWhenCleared.add(persistedUntrusted()));
        run(0);
        assertThat(untrustedWhenCleared).isEmpty();
        run(1);
        assertThat(untrustedWhenCleared).containsExactly(List.of(0, 1));
    }
}
