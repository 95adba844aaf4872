package io.gramme.node.replication.repair;

import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.cluster.transport.AntiEntropyMessage;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordList;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.node.store.storage.Storage.Found;
import io.gramme.node.store.tree.MerkleSums;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Provides an exchange with this node's Merkle tree sums, key lists and records, read from the index and the log.
 * Confined to the shard's event loop.
 */
public final class PartitionContents {
    /** Keys per page, limited to keep event loop tasks short. */
    static final int PAGE_KEYS = 1024;

    private final Partitions partitions;
    private final RecordStore store;
    private final Storage storage;
    private final MerkleTrees trees;

    public PartitionContents(Partitions partitions, RecordStore store, MerkleTrees trees) {
        this.partitions = partitions;
        this.store = store;
        this.storage = store.storage();
        this.trees = trees;
    }

    public MerkleSums root(int partition) {
        PartitionTree tree = trees.tree(partition);
        return tree == null ? empty(1) : tree.root();
    }

    public MerkleSums branches(int partition) {
        PartitionTree tree = trees.tree(partition);
        return tree == null ? empty(partitions.fanout()) : tree.branches();
    }

    /** Returns the sums of the given leaves, in the same order. */
    public MerkleSums leaves(int partition, int[] leaves) {
        PartitionTree tree = trees.tree(partition);
        long[] sums = new long[leaves.length];
        int[] counts = new int[leaves.length];
        for (int i = 0; tree != null && i < leaves.length; i++) {
            MerkleSums leaf = tree.leaf(leaves[i]);
            sums[i] = leaf.sums()[0];
            counts[i] = leaf.counts()[0];
        }
        return new MerkleSums(sums, counts);
    }

    private static MerkleSums empty(int nodes) {
        return new MerkleSums(new long[nodes], new int[nodes]);
    }

    /** Whether all the leaf numbers are within range. */
    public boolean hasLeaves(int[] leaves) {
        return leaves[leaves.length - 1] < partitions.leaves();
    }

    /** The partition's index could not be read to the end. The remaining keys are unknown, not absent. */
    public static final class Interrupted extends Exception {
        private static final long serialVersionUID = 1;

        Interrupted(Storage.Unreadable unreadable) {
            super(unreadable.reason());
        }
    }

    /** Calls of the methods that scan the index. */
    @FunctionalInterface
    public interface Reads<T> {
        T get() throws Interrupted;
    }

    /** Like {@link Prefetcher#read}, for reads that index damage may interrupt. */
    public <T> void read(Reads<T> reads, Consumer<T> onResult, Consumer<Interrupted> onInterrupted) {
        prefetcher()
                .<Runnable>read(
                        () -> {
                            try {
                                T result = reads.get();
                                return () -> onResult.accept(result);
                            } catch (Interrupted e) {
                                return () -> onInterrupted.accept(e);
                            }
                        },
                        Runnable::run);
    }

    /**
     * Returns the first {@link #PAGE_KEYS} keys of the given leaves, strictly after a key hash if {@code resumes} is
     * set. A page ends between two hashes, unless more keys share one hash than fit in a message, which requires
     * deliberate collisions. The exchange may then miss some of them, and the trees continue to differ.
     */
    public KeyList keys(int partition, int[] leaves, boolean resumes, long after) throws Interrupted {
        long[] keyHashes = new long[AntiEntropyMessage.MAX_KEYS];
        long[] versionHashes = new long[AntiEntropyMessage.MAX_KEYS];
        int count = 0;
        for (int leaf : leaves) {
            boolean seeks = resumes && partitions.of(after) == partition && partitions.leaf(after) == leaf;
            try (Cursor cursor =
                    seeks ? storage.scanFrom(KeySpace.LIVE, partition, after) : storage.scanLeaf(partition, leaf)) {
                while (cursor.next() && partitions.leaf(cursor.key().hash()) == leaf) {
                    long hash = cursor.key().hash();
                    if (resumes && Long.compareUnsigned(hash, after) <= 0) {
                        continue;
                    }
                    boolean sameAsLast = count > 0 && keyHashes[count - 1] == hash;
                    if (count == AntiEntropyMessage.MAX_KEYS || (count >= storage.scaled(PAGE_KEYS) && !sameAsLast)) {
                        return toKeyList(keyHashes, versionHashes, count, false);
                    }
                    keyHashes[count] = hash;
                    versionHashes[count++] = cursor.header().versionHash();
                }
                checkNotInterrupted(cursor);
            }
        }
        return toKeyList(keyHashes, versionHashes, count, true);
    }

    private static void checkNotInterrupted(Cursor cursor) throws Interrupted {
        Storage.Unreadable unreadable = cursor.readFailure();
        if (unreadable != null) {
            throw new Interrupted(unreadable);
        }
    }

    private static KeyList toKeyList(long[] keyHashes, long[] versionHashes, int count, boolean complete) {
        return new KeyList(Arrays.copyOf(keyHashes, count), Arrays.copyOf(versionHashes, count), complete);
    }

    /** Returns the records with the given key hashes, up to the size limit of a response. */
    RecordList records(int partition, long[] keyHashes) throws Interrupted {
        prefetcher().readAhead(KeySpace.LIVE, Part.RECORD, () -> keysToPrefetch(partition, keyHashes));
        List<KeyedRecord> records = new ArrayList<>();
        long bytes = 0;
        int unreadable = 0;
        for (int i = 0; i < keyHashes.length; i++) {
            long keyHash = keyHashes[i];
            for (Candidate candidate : keysOf(partition, keyHash)) {
                if (i > 0 && bytes + candidate.payloadBytes > batchBytes(AntiEntropyMessage.MAX_RECORD_BYTES)) {
                    return new RecordList(dropPartial(records, keyHash), i, unreadable);
                }
                Storage.ReadOutcome outcome = storage.read(KeySpace.LIVE, candidate.key);
                byte[] encoded = encode(candidate.key, outcome);
                // Records of one hash that do not fit in one message are reported as unreadable.
                boolean fits = bytes + candidate.payloadBytes <= WireLimits.MAX_BODY_BYTES;
                if (encoded != null && fits && records.size() < AntiEntropyMessage.MAX_KEYS) {
                    records.add(new KeyedRecord(candidate.key, encoded));
                    bytes += encoded.length;
                } else if (!(outcome instanceof Storage.Absent)) {
                    unreadable++;
                }
            }
        }
        return new RecordList(records, keyHashes.length, unreadable);
    }

    /** The keys that {@link #records} is going to read, as far as the index is readable. */
    private List<Key> keysToPrefetch(int partition, long[] keyHashes) {
        List<Key> keys = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < keyHashes.length && bytes < AntiEntropyMessage.MAX_RECORD_BYTES; i++) {
            if (partitions.of(keyHashes[i]) != partition) {
                continue;
            }
            try (Cursor cursor = storage.scanFrom(KeySpace.LIVE, partition, keyHashes[i])) {
                if (cursor.next() && cursor.key().hash() == keyHashes[i]) {
                    keys.add(cursor.key());
                    bytes += Math.max(0, cursor.payloadBytes() - RecordCodec.MARKER_BYTES);
                }
            }
        }
        return keys;
    }

    /** Runs a task once all earlier writes of this shard are durable, and thus in its trees and its index. */
    public void afterPendingWrites(Runnable task) {
        storage.force(task);
    }

    public Prefetcher prefetcher() {
        return storage.prefetcher();
    }

    /** Removes the records of a hash that is only partly included. */
    private static List<KeyedRecord> dropPartial(List<KeyedRecord> records, long partialHash) {
        return records.stream()
                .filter(record -> record.key().hash() != partialHash)
                .toList();
    }

    /** A key whose record may have to be sent. */
    public record Candidate(Key key, long versionHash, int payloadBytes) {}

    /**
     * Returns the keys with a hash. The hash may come from a peer, so it need not belong to the partition. Keys of
     * dropped buckets are omitted, or a peer that has already removed them would receive them all again.
     */
    public List<Candidate> keysOf(int partition, long keyHash) throws Interrupted {
        List<Candidate> keys = new ArrayList<>();
        if (partitions.of(keyHash) != partition) {
            return keys;
        }
        try (Cursor cursor = storage.scanFrom(KeySpace.LIVE, partition, keyHash)) {
            while (cursor.next() && cursor.key().hash() == keyHash) {
                if (!store.isDropped(cursor.key())) {
                    keys.add(new Candidate(cursor.key(), cursor.header().versionHash(), cursor.payloadBytes()));
                }
            }
            checkNotInterrupted(cursor);
        }
        return keys;
    }

    /** Returns a key's latest record in wire format, or {@code null} if it is missing or unreadable. */
    public byte @Nullable [] readEncoded(Key key) {
        return encode(key, storage.read(KeySpace.LIVE, key));
    }

    private byte @Nullable [] encode(Key key, Storage.ReadOutcome outcome) {
        return guard().attemptOrNull(Work.REPAIR, key, () -> readEncoded(outcome));
    }

    /** See {@link Storage#batchBytes}. */
    public int batchBytes(int wantedBytes) {
        return storage.batchBytes(wantedBytes);
    }

    public KeyGuard guard() {
        return storage.guard();
    }

    private static byte @Nullable [] readEncoded(Storage.ReadOutcome outcome) {
        if (!(outcome instanceof Found found)) {
            return null;
        }
        try {
            return RecordCodec.wireFormOf(found.entry().payload()).toByteArray();
        } catch (MalformedRecordException e) {
            return null;
        }
    }

    /** Whether the key no longer has a record. */
    public boolean isAbsent(Key key) {
        return storage.header(KeySpace.LIVE, key) instanceof Storage.Absent;
    }

    public Partitions partitions() {
        return partitions;
    }

    /** See {@link Storage#scaled}. */
    public int scaled(int size) {
        return storage.scaled(size);
    }
}
