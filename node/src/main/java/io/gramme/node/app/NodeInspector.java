package io.gramme.node.app;

import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.PauseDetector;
import io.gramme.node.base.background.BackgroundBudget;
import io.gramme.node.base.isolation.FailingKey;
import io.gramme.node.cluster.buckets.BucketSetting;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.node.replication.handoff.Hints;
import io.gramme.node.store.storage.BucketSize;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.node.store.storage.log.ShardLog;
import io.gramme.node.store.tree.MerkleSums;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Gives tests direct access to a node's state, bypassing all protocols. The simulator calls it between steps, when
 * nothing runs. In a real process, each call must run on the event loop of the partition's shard.
 */
public final class NodeInspector {
    private final Node node;
    private final Shards shards;

    public NodeInspector(Node node) {
        this.node = node;
        this.shards = new Shards(node.shardCount());
    }

    /** The storage engine, or {@code null} until it is open. */
    public @Nullable Engine engine() {
        return node.engine();
    }

    /** Looks up the hint for a key. It is missing until the node has joined the ring and opened its store. */
    public HintStore.Lookup hint(int partition, Key key) {
        Hints hints = node.shards.get(shards.of(partition)).hints();
        return hints == null ? HintStore.Missing.MISSING : hints.lookup(key);
    }

    /** Whether the node withholds a partition from its peers until all other owners have reported their state of it. */
    public boolean withholdsPartition(int partition) {
        return node.shards.get(shards.of(partition)).trust().isUnchecked(partition);
    }

    /** Whether the node trusts its copy of a partition, which it does not for a while after a restore or damage. */
    public boolean trusts(int partition) {
        return node.shards.get(shards.of(partition)).trust().allows(partition, ReplicaUse.REPORT_ABSENCE);
    }

    /** Whether the node counts in the quorums of a partition's strong keys. */
    public boolean canVote(int partition) {
        return node.shards.get(shards.of(partition)).strong().canVote(partition);
    }

    /** The timestamp of the last change of each of a bucket's settings. */
    public Map<BucketSetting, Long> bucketTimestamps(byte[] bucket) {
        return node.metadataMaps.buckets().timestamps(bucket);
    }

    /** Whether the index is defined, even if the definition is not durable yet. */
    public boolean hasIndex(byte[] bucket, String name) {
        return node.metadataMaps.indexes().isDefined(bucket, name);
    }

    public List<FailingKey> failingKeys() {
        return node.shards.failingKeys();
    }

    /** The log bytes of a partition's records in one key space. */
    public long logBytes(KeySpace space, int partition) {
        RecordStore records = node.records(shards.of(partition));
        if (records == null || records.storage().isClosed()) {
            return 0;
        }
        long bytes = 0;
        try (Storage.Cursor cursor = records.storage().scan(space, partition, null)) {
            while (cursor.next()) {
                bytes += ShardLog.putFrameBytes(cursor.key(), cursor.payloadBytes());
            }
        }
        return bytes;
    }

    /** Returns the keys of one key space, in the order of their partitions; or {@code null} if some are unreadable. */
    public @Nullable List<Key> keys(KeySpace space) {
        List<Key> keys = new ArrayList<>();
        return scan(space, cursor -> keys.add(cursor.key())) ? keys : null;
    }

    /** Returns the sizes of the buckets as the node counts them, which includes only committed changes. */
    public Map<String, BucketSize> countedSizes() {
        Map<String, BucketSize> sizes = new TreeMap<>();
        node.shards.usage().stored().all().forEach((name, size) -> sizes.put(text(name), size));
        return sizes;
    }

    /** Returns the size of a bucket's secondary indexes as the node counts it. */
    public long countedTermBytes(byte[] bucket) {
        return node.shards.usage().stored().termBytes(ByteBuffer.wrap(bucket));
    }

    /** Returns the sizes of the buckets according to a scan, or {@code null} if some keys are unreadable. */
    public @Nullable Map<String, BucketSize> scannedSizes() {
        Map<String, BucketSize> sizes = new TreeMap<>();
        Consumer<Storage.Cursor> count = cursor -> {
            long bytes = ShardLog.putFrameBytes(cursor.key(), cursor.payloadBytes());
            boolean isTombstone = cursor.header().holdsNoValue();
            long indexBytes = cursor.key().fieldBytes() + (long) BucketSize.INDEX_BYTES_PER_KEY;
            sizes.merge(
                    text(ByteBuffer.wrap(cursor.key().bucket())),
                    isTombstone
                            ? new BucketSize(0, 0, 1, bytes, 0, 0)
                            : new BucketSize(1, bytes, 0, 0, cursor.header().bookkeepingBytes(), indexBytes),
                    BucketSize::plus);
        };
        return scan(KeySpace.LIVE, count) ? sizes : null;
    }

    private static String text(ByteBuffer name) {
        return StandardCharsets.ISO_8859_1.decode(name.duplicate()).toString();
    }

    /** Returns {@code false} if the store is not open, or the scan met damage. */
    private boolean scan(KeySpace space, Consumer<Storage.Cursor> visitor) {
        Engine engine = node.engine();
        if (engine == null || engine.storage(0).isClosed()) {
            return false;
        }
        Ring ring = node.views(0).current().ring();
        int partitions = ring == null
                ? node.config.replication().partitions()
                : ring.shape().partitions().count();
        for (int partition = 0; partition < partitions; partition++) {
            try (Storage.Cursor cursor = engine.storage(shards.of(partition)).scan(space, partition, null)) {
                while (cursor.next()) {
                    visitor.accept(cursor);
                }
                if (cursor.readFailure() != null) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns the pools of which some bucket holds a share. */
    public Set<String> poolsInUse() {
        Map<String, Integer> shares = new TreeMap<>(Map.of(
                "memory", entry(0).memory().heldShares(), "feeds", node.feeds(0).heldShares()));
        for (int shard = 0; shard < node.shardCount(); shard++) {
            shares.put(
                    "requests of shard " + shard,
                    node.shards.get(shard).coordinator().heldShares());
            shares.put("finds of shard " + shard, node.finds(shard).heldShares());
        }
        shares.values().removeIf(count -> count == 0);
        return shares.keySet();
    }

    /** Returns the most request slots that a bucket holds on one shard, besides those for other regions. */
    public long requestSlots(byte[] bucket) {
        BucketShare share = BucketShare.of(bucket, 0);
        return IntStream.range(0, node.shardCount())
                .mapToObj(shard ->
                        node.shards.get(shard).coordinator().shard().ports.gate())
                .mapToLong(gate -> gate.shares().held(share) - gate.crossRegionRequests())
                .max()
                .orElse(0);
    }

    /** The budget of the node's background work. */
    public BackgroundBudget budget() {
        return node.shards.repair().budget();
    }

    /** Returns the root of a partition's Merkle tree, or {@code null} if there is no tree or no store yet. */
    public @Nullable MerkleSums merkleRoot(int partition) {
        NodeStore store = node.store();
        PartitionTree tree = store == null
                ? null
                : store.engine().trees(shards.of(partition)).tree(partition);
        return tree == null ? null : tree.root();
    }

    /** Returns a shard's pause detector, for use on its event loop. */
    public PauseDetector pauses(int shard) {
        return entry(shard).pauses();
    }

    /** Returns what a shard needs to admit requests, for use on its event loop. */
    public RequestGate.Ports entry(int shard) {
        return node.shards.get(shard).entry();
    }
}
