package io.gramme.node.replication.repair;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.node.store.storage.Storage.Unreadable;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Scrubs one shard: recomputes its Merkle trees from the store and reads every record, leaf by leaf, spread over a
 * week. Without it, a drifted tree would hide differences forever and a bad sector would go unnoticed until it is read.
 * Confined to the shard's event loop.
 *
 * <p>Suspect partitions are checked first. Findings are repaired if possible and always reported, because drift
 * indicates a bug and damage a disk fault.
 */
public final class Scrubber {
    /** Limits on the leaves and keys checked per event loop task. The last leaf may exceed the key limit. */
    private static final int LEAVES_PER_STEP = 64;

    private static final int KEYS_PER_STEP = 512;
    /** Limits on the records and bytes read per event loop task. A single record may exceed the byte limit. */
    private static final int RECORDS_PER_STEP = 32;

    private static final long BYTES_PER_STEP = 128 * 1024;
    private static final long MIN_STEP_MILLIS = 10;
    private static final long BUSY_RETRY_MILLIS = 200;

    private final ExchangePorts ports;
    private final Duration interval;
    private final Listener listener;
    private final TreeSet<Integer> suspects = new TreeSet<>();
    private @Nullable ScrubTarget target;
    private int[] partitions = {};
    private int partitionIndex;
    private @Nullable TreeCheck currentCheck;
    private boolean checkingSuspects;
    private boolean running;
    private boolean stopped;
    private long partitionsScrubbed;
    private long recordsRead;
    /** When the next step is due, on the monotonic clock. */
    private long dueNanos;

    /** Receives the findings, on the shard's event loop. */
    public interface Listener {
        /** A partition's Merkle tree disagreed with the store in this many leaves, and has been corrected. */
        void onDrift(int partition, int leaves);

        /** A record cannot be read. */
        void onDamage(int partition, Key key, String reason);

        /** Part of a partition's index cannot be read, so its keys are unknown. */
        void onIndexDamage(int partition, String reason);
    }

    private record ScrubTarget(Storage storage, MerkleTrees trees, Partitions partitions) {}

    /**
     * The progress of the scrub.
     *
     * @param passes complete passes over the store since startup
     * @param partitionsDone partitions finished in the current pass, out of {@code partitions}
     * @param records records read since startup
     */
    public record Progress(long passes, int partitionsDone, int partitions, long records) {}

    /** @param interval the duration of one complete pass */
    public Scrubber(ExchangePorts ports, Duration interval, Listener listener) {
        this.ports = ports;
        this.interval = interval;
        this.listener = listener;
    }

    /** Sets the store and the partitions to scrub, and starts scrubbing. */
    public void open(RecordStore recordStore, MerkleTrees trees, Partitions hashSpace, int[] shardPartitions) {
        target = new ScrubTarget(recordStore.storage(), trees, hashSpace);
        partitions = shardPartitions.clone();
        if (!running && shardPartitions.length > 0) {
            running = true;
            partitionIndex = ports.randomness().nextInt(shardPartitions.length);
            dueNanos = ports.clock().monotonicNanos();
            scheduleStep(hashSpace, LEAVES_PER_STEP);
        }
    }

    /** Schedules an early check of a partition whose Merkle tree may be wrong. */
    public void markSuspect(int suspectPartition) {
        suspects.add(suspectPartition);
        if (!checkingSuspects) {
            checkingSuspects = true;
            schedule(MIN_STEP_MILLIS, this::nextSuspect);
        }
    }

    public Progress progress() {
        int partitionCount = Math.max(1, partitions.length);
        return new Progress(
                partitionsScrubbed / partitionCount,
                (int) (partitionsScrubbed % partitionCount),
                partitions.length,
                recordsRead);
    }

    private void nextSuspect() {
        Integer suspect = suspects.pollFirst();
        ScrubTarget store = target;
        if (suspect == null || store == null) {
            checkingSuspects = false;
            return;
        }
        checkSuspect(store, new TreeCheck(suspect));
    }

    private void checkSuspect(ScrubTarget store, TreeCheck treeCheck) {
        read(store, () -> treeCheck.checkLeaves(store, listener), nextLeaf -> {
            if (nextLeaf < store.partitions.leaves()) {
                schedule(MIN_STEP_MILLIS, () -> checkSuspect(store, treeCheck));
            } else {
                reportDrift(treeCheck);
                schedule(MIN_STEP_MILLIS, this::nextSuspect);
            }
        });
    }

    private <T> void read(ScrubTarget store, Supplier<T> reads, Consumer<T> onResult) {
        store.storage.prefetcher().read(reads, result -> unlessStopped(() -> onResult.accept(result)));
    }

    private void reportDrift(TreeCheck treeCheck) {
        if (treeCheck.driftedLeaves > 0) {
            ports.metrics().leavesCorrected(treeCheck.driftedLeaves);
            listener.onDrift(treeCheck.partition, treeCheck.driftedLeaves);
        }
    }

    /** Stops scrubbing before the store closes. */
    public void stop() {
        stopped = true;
    }

    private void schedule(long delayMillis, Runnable task) {
        ports.timers().schedule(delayMillis, () -> unlessStopped(task));
    }

    private void unlessStopped(Runnable task) {
        if (!stopped) {
            task.run();
        }
    }

    /**
     * Schedules the next step. The leaves just covered get their share of nine tenths of the interval, including the
     * time that was spent on them. A scrub that was delayed catches up by at most the remaining tenth.
     */
    private void scheduleStep(Partitions hashSpace, int leavesCovered) {
        long nowNanos = ports.clock().monotonicNanos();
        long tenthNanos = interval.toNanos() / 10;
        long nanosPerLeaf = tenthNanos * 9 / Math.max(1L, (long) partitions.length * hashSpace.leaves());
        dueNanos = nowNanos + Math.max(dueNanos - nowNanos, -tenthNanos) + nanosPerLeaf * leavesCovered;
        schedule(Math.max(MIN_STEP_MILLIS, (dueNanos - nowNanos) / 1_000_000), this::step);
    }

    private void step() {
        ScrubTarget store = target;
        if (store == null) {
            return;
        }
        TreeCheck treeCheck = currentCheck == null ? new TreeCheck(partitions[partitionIndex]) : currentCheck;
        currentCheck = treeCheck;
        int first = treeCheck.leaf;
        read(
                store,
                () -> treeCheck.checkLeaves(store, listener),
                end -> readRecords(store, new LeafRange(treeCheck.partition, first, end), new Position(first, null)));
    }

    /** A range of leaves whose records are being read. */
    private record LeafRange(int partition, int first, int end) {}

    /** @param after the key to resume after, or {@code null} to start at the beginning of the leaf */
    private record Position(int leaf, @Nullable Key after) {}

    private record Batch(List<Key> keys, long bytes, Position next) {}

    /** The progress of checking one partition's Merkle tree. */
    private static final class TreeCheck {
        private final int partition;
        private int leaf;
        private int driftedLeaves;
        private boolean unreadable;

        TreeCheck(int partition) {
            this.partition = partition;
        }

        /** Compares the next leaves with the index and returns the first unchecked one. Safe to abandon. */
        int checkLeaves(ScrubTarget store, Listener listener) {
            PartitionTree tree = store.trees.tree(partition);
            int keys = 0;
            int last = Math.min(store.partitions.leaves(), leaf + LEAVES_PER_STEP);
            while (leaf < last && keys < KEYS_PER_STEP) {
                leaf = store.trees.nextOccupied(partition, leaf, last);
                if (leaf == last) {
                    break;
                }
                switch (store.trees.checkLeaf(partition, leaf)) {
                    case MATCHED -> {}
                    case UNFINISHED -> {
                        return leaf;
                    }
                    case CORRECTED -> driftedLeaves++;
                    case UNREADABLE -> reportDamageOnce(listener);
                }
                keys += tree == null ? 0 : tree.leaf(leaf).counts()[0];
                leaf++;
            }
            if (leaf == store.partitions.leaves() && !store.trees.checkInnerNodes(partition)) {
                driftedLeaves++;
            }
            return leaf;
        }

        /** Reports index damage only once, because every leaf of the partition may hit the same bad page. */
        private void reportDamageOnce(Listener listener) {
            if (!unreadable) {
                unreadable = true;
                listener.onIndexDamage(partition, "leaf " + leaf);
            }
        }
    }

    /** Reads the records of a range of leaves in small batches, then continues with the next range. */
    private void readRecords(ScrubTarget store, LeafRange range, Position position) {
        read(store, () -> collectKeys(store, range, position), batch -> {
            if (batch.keys.isEmpty()) {
                finishRange(store, range);
                return;
            }
            Consumer<Key> check = key -> unlessStopped(() -> read(store, range.partition, key));
            Runnable next = () -> schedule(MIN_STEP_MILLIS, () -> readRecords(store, range, batch.next));
            whenGranted(
                    batch.bytes,
                    () -> store.storage.prefetcher().forEach(batch.keys, key -> key, Part.RECORD, check, next));
        });
    }

    private static Batch collectKeys(ScrubTarget store, LeafRange range, Position position) {
        List<Key> keys = new ArrayList<>();
        long bytes = 0;
        int leaf = position.leaf;
        Key resumeAfter = position.after;
        while (leaf < range.end) {
            int occupied = store.trees.nextOccupied(range.partition, leaf, range.end);
            if (occupied > leaf) {
                leaf = occupied;
                resumeAfter = null;
                continue;
            }
            try (Cursor cursor = resumeAfter == null
                    ? store.storage.scanLeaf(range.partition, leaf)
                    : store.storage.scan(KeySpace.LIVE, range.partition, resumeAfter)) {
                while (cursor.next() && store.partitions.leaf(cursor.key().hash()) <= leaf) {
                    if (keys.size() >= store.storage.scaled(RECORDS_PER_STEP) || bytes >= BYTES_PER_STEP) {
                        return new Batch(keys, bytes, new Position(leaf, keys.get(keys.size() - 1)));
                    }
                    keys.add(cursor.key());
                    bytes += cursor.payloadBytes();
                }
            }
            leaf++;
            resumeAfter = null;
        }
        return new Batch(keys, bytes, new Position(leaf, null));
    }

    private void whenGranted(long bytes, Runnable onGranted) {
        if (!ports.background().request(Task.SCRUB, bytes, () -> unlessStopped(onGranted))) {
            schedule(BUSY_RETRY_MILLIS, () -> whenGranted(bytes, onGranted));
        }
    }

    private void read(ScrubTarget store, int partition, Key key) {
        recordsRead++;
        Storage.ReadOutcome outcome = store.storage.read(KeySpace.LIVE, key);
        if (outcome instanceof Unreadable unreadable) {
            listener.onDamage(partition, key, unreadable.reason());
        } else if (outcome instanceof Storage.Found found
                && RecordStore.decode(found.entry()) instanceof RecordStore.ReadFailed failed) {
            listener.onDamage(partition, key, failed.reason());
        }
    }

    private void finishRange(ScrubTarget store, LeafRange range) {
        TreeCheck treeCheck = currentCheck;
        if (treeCheck != null && treeCheck.leaf >= store.partitions.leaves()) {
            reportDrift(treeCheck);
            currentCheck = null;
            partitionIndex = (partitionIndex + 1) % partitions.length;
            partitionsScrubbed++;
        }
        scheduleStep(store.partitions, range.end - range.first);
    }
}
