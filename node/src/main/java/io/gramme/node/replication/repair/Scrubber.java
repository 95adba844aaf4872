package io.gramme.node.replication.repair;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.node.store.storage.Storage.Unreadable;
import io.gramme.node.store.storage.Trees;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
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
    /** Limits on the leaves and keys checked per event loop task. A single leaf may exceed the key limit. */
    private static final int LEAVES_PER_STEP = 64;

    private static final int KEYS_PER_STEP = 512;
    /** Limits on the records and bytes read per event loop task. A single record may exceed the byte limit. */
    private static final int RECORDS_PER_STEP = 32;

    private static final long BYTES_PER_STEP = 128 * 1024;
    private static final long MIN_STEP_MILLIS = 10;
    private static final long BUSY_MILLIS = 200;

    private final ExchangePorts ports;
    private final Duration interval;
    private final Listener listener;
    private final TreeSet<Integer> suspects = new TreeSet<>();
    private @Nullable ScrubTarget target;
    private int[] partitions = {};
    private int at;
    private @Nullable Walk current;
    private boolean walksSuspects;
    private boolean running;
    private boolean stopped;
    private long done;
    private long records;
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

    private record ScrubTarget(Storage storage, Trees trees, Partitions partitions) {}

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
    public void open(RecordStore recordStore, Trees trees, Partitions division, int[] own) {
        target = new ScrubTarget(recordStore.storage(), trees, division);
        partitions = own.clone();
        if (!running && own.length > 0) {
            running = true;
            at = ports.randomness().nextInt(own.length);
            dueNanos = ports.clock().monotonicNanos();
            pause(division, LEAVES_PER_STEP);
        }
    }

    /** Schedules an early check of a partition whose Merkle tree may be wrong. */
    public void suspect(int suspectPartition) {
        suspects.add(suspectPartition);
        if (!walksSuspects) {
            walksSuspects = true;
            after(MIN_STEP_MILLIS, this::nextSuspect);
        }
    }

    public Progress progress() {
        int all = Math.max(1, partitions.length);
        return new Progress(done / all, (int) (done % all), partitions.length, records);
    }

    private void nextSuspect() {
        Integer suspect = suspects.pollFirst();
        ScrubTarget now = target;
        if (suspect == null || now == null) {
            walksSuspects = false;
            return;
        }
        walkSuspect(now, new Walk(suspect));
    }

    private void walkSuspect(ScrubTarget now, Walk walk) {
        walk.checkLeaves(now, listener);
        if (walk.leaf < now.partitions.leaves()) {
            after(MIN_STEP_MILLIS, () -> walkSuspect(now, walk));
        } else {
            reportDrift(walk);
            after(MIN_STEP_MILLIS, this::nextSuspect);
        }
    }

    private void reportDrift(Walk walk) {
        if (walk.driftedLeaves > 0) {
            ports.metrics().drifted(walk.driftedLeaves);
            listener.onDrift(walk.partition, walk.driftedLeaves);
        }
    }

    /** Stops scrubbing before the store closes. */
    public void stop() {
        stopped = true;
    }

    private void after(long millis, Runnable task) {
        ports.timers().schedule(millis, () -> unlessStopped(task));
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
    private void pause(Partitions division, int leavesCovered) {
        long now = ports.clock().monotonicNanos();
        long tenth = interval.toNanos() / 10;
        long perLeaf = tenth * 9 / Math.max(1L, (long) partitions.length * division.leaves());
        dueNanos = now + Math.max(dueNanos - now, -tenth) + perLeaf * leavesCovered;
        after(Math.max(MIN_STEP_MILLIS, (dueNanos - now) / 1_000_000), this::step);
    }

    private void step() {
        ScrubTarget now = target;
        if (now == null) {
            return;
        }
        Walk walk = current == null ? new Walk(partitions[at]) : current;
        current = walk;
        int first = walk.leaf;
        walk.checkLeaves(now, listener);
        read(now, new LeafRange(walk, first, walk.leaf), null);
    }

    /** A range of leaves whose records are being read. */
    private static final class LeafRange {
        private final int partition;
        private final int first;
        private final int end;
        private int leaf;

        LeafRange(Walk walk, int first, int end) {
            this.partition = walk.partition;
            this.first = first;
            this.leaf = first;
            this.end = end;
        }
    }

    /** The progress of checking one partition's Merkle tree. */
    private static final class Walk {
        private final int partition;
        private int leaf;
        private int driftedLeaves;
        private boolean unreadable;

        Walk(int partition) {
            this.partition = partition;
        }

        /** Compares the next leaves with the index and advances past them. */
        void checkLeaves(ScrubTarget now, Listener listener) {
            PartitionTree tree = now.trees.tree(partition);
            int keys = 0;
            int last = Math.min(now.partitions.leaves(), leaf + LEAVES_PER_STEP);
            while (leaf < last && keys < KEYS_PER_STEP) {
                leaf = now.trees.nextOccupied(partition, leaf, last);
                if (leaf == last) {
                    break;
                }
                switch (now.trees.checkLeaf(partition, leaf)) {
                    case RIGHT -> {}
                    case CORRECTED -> driftedLeaves++;
                    case UNREADABLE -> reportDamageOnce(listener);
                }
                keys += tree == null ? 0 : tree.leaf(leaf).counts()[0];
                leaf++;
            }
            if (leaf == now.partitions.leaves() && !now.trees.checkInside(partition)) {
                driftedLeaves++;
            }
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
    private void read(ScrubTarget now, LeafRange stretch, @Nullable Key after) {
        List<Key> batch = new ArrayList<>();
        Key resume = gather(now, stretch, after, batch);
        if (batch.isEmpty()) {
            endOfStretch(now, stretch);
            return;
        }
        long bytes = batch.stream().mapToLong(key -> bytesOf(now, key)).sum();
        Runnable check = () -> {
            batch.forEach(key -> read(now, stretch.partition, key));
            after(MIN_STEP_MILLIS, () -> read(now, stretch, resume));
        };
        grant(bytes, () -> now.storage.prefetcher().whenAllCached(() -> batch, () -> unlessStopped(check)));
    }

    private static long bytesOf(ScrubTarget now, Key key) {
        return now.storage.header(Space.LIVE, key) instanceof Storage.HeaderFound found ? found.payloadBytes() : 0;
    }

    /**
     * Collects the next keys to read. Returns the key to resume after within the current leaf, or {@code null} to start
     * at its beginning.
     */
    private static @Nullable Key gather(ScrubTarget now, LeafRange stretch, @Nullable Key after, List<Key> batch) {
        long bytes = 0;
        Key resume = after;
        while (stretch.leaf < stretch.end) {
            int occupied = now.trees.nextOccupied(stretch.partition, stretch.leaf, stretch.end);
            if (occupied > stretch.leaf) {
                stretch.leaf = occupied;
                resume = null;
                continue;
            }
            try (Cursor cursor = resume == null
                    ? now.storage.scanLeaf(stretch.partition, stretch.leaf)
                    : now.storage.scan(Space.LIVE, stretch.partition, resume)) {
                while (cursor.next() && now.partitions.leaf(cursor.key().hash()) <= stretch.leaf) {
                    if (batch.size() >= RECORDS_PER_STEP || bytes >= BYTES_PER_STEP) {
                        return batch.get(batch.size() - 1);
                    }
                    batch.add(cursor.key());
                    bytes += cursor.payloadBytes();
                }
            }
            stretch.leaf++;
            resume = null;
        }
        return null;
    }

    private void grant(long bytes, Runnable then) {
        if (!ports.background().request(Task.REPAIR, bytes, () -> unlessStopped(then))) {
            after(BUSY_MILLIS, () -> grant(bytes, then));
        }
    }

    private void read(ScrubTarget now, int of, Key key) {
        records++;
        Storage.ReadOutcome outcome = now.storage.read(Space.LIVE, key);
        if (outcome instanceof Unreadable bad) {
            listener.onDamage(of, key, bad.reason());
        } else if (outcome instanceof Storage.Found found
                && RecordStore.decode(found.entry()) instanceof RecordStore.Broken broken) {
            listener.onDamage(of, key, broken.reason());
        }
    }

    private void endOfStretch(ScrubTarget now, LeafRange stretch) {
        Walk walk = current;
        if (walk != null && walk.leaf >= now.partitions.leaves()) {
            reportDrift(walk);
            current = null;
            at = (at + 1) % partitions.length;
            done++;
        }
        pause(now.partitions, stretch.end - stretch.first);
    }
}
