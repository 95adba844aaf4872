package io.gramme.node.replication.repair;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.background.BackgroundBudget;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordList;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.replication.coordinator.TestCluster;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.RecordStore.LedgerLookup;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.TrustedRecords;
import io.gramme.node.store.storage.memory.MemoryStorage;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Measures the cost of exchanges between two owners of all partitions, over compact stores on virtual time. */
final class ExchangeCost {
    private static final TreeKey TREE_KEY = new TreeKey(3, 4);

    final Partitions partitions;
    final TestCluster cluster;
    final List<CompactStore> stores = new ArrayList<>();
    final List<RecordStore> records = new ArrayList<>();
    final List<AntiEntropy> repairs = new ArrayList<>();
    long messages;
    long messageBytes;
    long recordBytes;

    /**
     * @param count keys on both nodes, or only on the first
     * @param bytesPerSecond full rate of each node's background budget in bytes a second, 0 for none
     */
    ExchangeCost(int partitionCount, int count, String value, boolean secondIsEmpty, long bytesPerSecond) {
        cluster = new TestCluster(2, 2, partitionCount);
        partitions = cluster.ring().shape().partitions();
        CompactStore.Keys keys = new CompactStore.Keys(partitions, count, entry(value));
        for (int i = 0; i < 2; i++) {
            TestNode node = cluster.node(i);
            CompactStore store = new CompactStore(keys, i == 0 || !secondIsEmpty, node.executor, TREE_KEY);
            RecordStore recordStore =
                    TrustedRecords.of(store, new ActorIdentity(i, 0, 0), TestCluster.TREE_KEY, LedgerLookup.NONE);
            node.useStore(recordStore);
            ExchangePorts ports = new ExchangePorts(
                    node.clock,
                    node.timers,
                    node.transport,
                    node,
                    background(node, bytesPerSecond),
                    new SeededRandomness(i),
                    AntiEntropyMetrics.NONE);
            AntiEntropy repair = new AntiEntropy(ports, new AntiEntropy.Settings(RepairFixture.INTERVAL, 2));
            repair.setPartitionFilter(partition -> true);
            repair.setPaused(true);
            repair.open(
                    recordStore,
                    store,
                    partitions,
                    IntStream.range(0, partitionCount).toArray());
            stores.add(store);
            records.add(recordStore);
            repairs.add(repair);
        }
        cluster.network.setTap(this::countMessage);
    }

    private static Background background(TestNode node, long bytesPerSecond) {
        if (bytesPerSecond == 0) {
            return Background.unlimited(node.executor);
        }
        BackgroundBudget.Ports ports =
                new BackgroundBudget.Ports(node.clock, node.executor, node.timers, BackgroundMetrics.NONE);
        return new BackgroundBudget(ports, bytesPerSecond).forLoop(node.executor);
    }

    private static Storage.Entry entry(String value) {
        MemoryStorage scratchStorage = new MemoryStorage(
                new Partitions(1),
                new MemoryStorage.Loops(Runnable::run, Runnable::run, (message, cause) -> {}),
                MemoryStorage.Limits.GENEROUS);
        return TrustedRecords.of(scratchStorage, new ActorIdentity(0, 0, 0), TestCluster.TREE_KEY, LedgerLookup.NONE)
                .entryOf(StoredRecord.unmarked(RepairFixture.record(1, 1, value)));
    }

    private void countMessage(Message message, int length) {
        messages++;
        messageBytes += length;
        if (message instanceof RecordList list) {
            recordBytes += list.records().stream()
                    .mapToLong(each -> each.record().length)
                    .sum();
        } else if (message instanceof ReplicaWrite write) {
            recordBytes += write.record().length();
        }
    }

    /** Changes a key on one node only. */
    void change(int node, int number, KeyRecord record) {
        records.get(node)
                .receive(
                        Storage.WriteKind.RELIEF,
                        ChangeCause.REPAIR,
                        CompactStore.Keys.key(number),
                        record,
                        durability -> {});
    }

    /** The cost of one exchange. */
    record Cost(ExchangeResult result, long messages, long overheadBytes, long recordBytes, double seconds) {}

    Cost exchange(int from, int partition) {
        long messagesBefore = messages;
        long bytesBefore = messageBytes;
        long recordBytesBefore = recordBytes;
        long startNanos = cluster.loop.nowNanos();
        List<ExchangeResult> results = new ArrayList<>();
        repairs.get(from).exchange(partition, 1 - from, Task.REPAIR, results::add);
        while (results.isEmpty() && cluster.loop.step()) {
            continue;
        }
        @Nullable ExchangeResult result = results.isEmpty() ? null : results.get(0);
        if (result == null) {
            throw new AssertionError("the exchange did not end");
        }
        long records = recordBytes - recordBytesBefore;
        return new Cost(
                result,
                messages - messagesBefore,
                messageBytes - bytesBefore - records,
                records,
                (cluster.loop.nowNanos() - startNanos) / 1e9);
    }
}
