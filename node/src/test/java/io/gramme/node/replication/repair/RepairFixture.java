package io.gramme.node.replication.repair;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.replication.coordinator.TestCluster;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Three nodes that own everything, each with its anti-entropy, over memory storage and the real codec. */
final class RepairFixture {
    static final Duration INTERVAL = Duration.ofMinutes(10);

    final TestCluster cluster = new TestCluster(3);
    final List<AntiEntropy> repairs = new ArrayList<>();
    /** Encoded bytes of each type of message delivered so far. */
    final Map<String, Long> bytes = new TreeMap<>();

    long messages;

    RepairFixture() {
        int[] allPartitions = IntStream.range(0, partitionCount()).toArray();
        for (TestNode node : cluster.nodes) {
            AntiEntropy repair = new AntiEntropy(ports(node), new AntiEntropy.Settings(INTERVAL, 2));
            repair.setPartitionFilter(partition -> true);
            node.onChange(repair::onView);
            repairs.add(repair);
            repair.setPaused(true);
            repair.open(node.records, node.merkleStorage, cluster.ring().shape().partitions(), allPartitions);
        }
        cluster.network.setTap((message, length) -> {
            messages++;
            bytes.merge(message.getClass().getSimpleName(), (long) length, Long::sum);
        });
    }

    /** Returns the ports for a node's exchanges, without a throttle. */
    static ExchangePorts ports(TestNode node) {
        return new ExchangePorts(
                node.clock,
                node.timers,
                node.transport,
                node,
                Background.unlimited(node.executor),
                new SeededRandomness(node.index),
                AntiEntropyMetrics.NONE);
    }

    int partitionCount() {
        return cluster.ring().shape().partitions().count();
    }

    int partition(Key key) {
        return cluster.ring().partition(key);
    }

    /** Returns the given number of keys of a partition. */
    List<Key> keys(int partition, int count) {
        return IntStream.range(0, Integer.MAX_VALUE)
                .mapToObj(i -> Key.of("b", "key" + i))
                .filter(key -> partition(key) == partition)
                .limit(count)
                .toList();
    }

    static KeyRecord record(int writer, long counter, String value) {
        Dot dot = new Dot(Actor.of(writer, 0, 1), counter);
        Content content = Content.value(ValueBytes.of(value), "text/plain", SimClock.START_MILLIS);
        Sibling sibling = new Sibling(dot, 100 + counter, content, null, List.of());
        return new KeyRecord(CausalContext.of(dot, 100 + counter), List.of(sibling), SiblingsMode.KEEP, List.of());
    }

    /** Stores a record on one node only, bypassing replication. */
    void storeOn(int node, Key key, KeyRecord record) {
        cluster.node(node).records.receive(Storage.WriteKind.RELIEF, ChangeCause.REPAIR, key, record, durability -> {});
    }

    void storeOnAll(Key key, KeyRecord record) {
        for (TestNode node : cluster.nodes) {
            storeOn(node.index, key, record);
        }
    }

    ExchangeResult exchange(int from, int to, int partition) {
        return cluster.await(callback -> repairs.get(from).exchange(partition, to, Task.REPAIR, callback));
    }

    long bytesExchanged() {
        return bytes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the version hashes of a node's records in a partition, by key. */
    Map<String, Long> versionHashes(int node, int partition) {
        Map<String, Long> found = new TreeMap<>();
        try (Cursor cursor = cluster.node(node).merkleStorage.scan(KeySpace.LIVE, partition, null)) {
            while (cursor.next()) {
                RecordStore.Lookup lookup = RecordStore.decode(((Storage.Found) cursor.read()).entry());
                KeyRecord record = ((RecordStore.Present) lookup).stored().record();
                found.put(cursor.key().toString(), cluster.node(node).records.versionHash(record));
            }
        }
        return found;
    }
}
