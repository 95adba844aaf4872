package io.gramme.node.replication.expiry;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.replication.expiry.ExpirySweep.Listing;
import io.gramme.node.replication.expiry.ExpirySweep.Range;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes the expired keys of buckets that are short of quota stop counting within minutes, because clients cannot delete
 * them. It empties plain values of any size, so that their keys still recognise retries. Documents and strong keys
 * cannot be emptied, so it has them purged. It sweeps the names of each bucket independently, so that a large bucket does
 * not delay a small one. It relies on {@link SteadyTime}, so a clock jump loses no value. Confined to the shard's event
 * loop.
 */
public final class EarlyPurge {
    private static final long CHECK_INTERVAL_MILLIS = 10_000;
    private static final long MIN_PAUSE_MILLIS = 30_000;
    /** The pause after a sweep grows with the bucket, so that the load does not. */
    private static final long NAMES_PER_PAUSE_MILLI = 10;

    private final ExpiryService.Ports ports;
    private final Function<Storage, List<byte[]>> buckets;
    private final Purger purger;
    private final int[] shardPartitions;
    private final SteadyTime time = new SteadyTime();
    /** The buckets whose sweep is running, or pausing after its end. */
    private final Set<ByteBuffer> swept = new HashSet<>();

    private @Nullable RecordStore records;
    private boolean stopped;

    /** Purges those of a partition's keys whose records pass a test, if all owners agree. */
    @FunctionalInterface
    public interface Purger {
        void purge(int partition, List<Key> keys, Predicate<KeyRecord> isDue, Runnable onEnd);
    }

    /** @param buckets returns the buckets that are short of quota or of disk space on this node */
    public EarlyPurge(
            ExpiryService.Ports ports, Function<Storage, List<byte[]>> buckets, Purger purger, int[] shardPartitions) {
        this.ports = ports;
        this.buckets = buckets;
        this.purger = purger;
        this.shardPartitions = shardPartitions.clone();
    }

    /** Sets or replaces the shard's records. The first call starts the service. */
    public void open(RecordStore openedRecords) {
        if (records == null) {
            schedule(CHECK_INTERVAL_MILLIS, () -> startSweeps(openedRecords.storage()));
        }
        records = openedRecords;
    }

    /** Stops the service before the store closes. */
    public void stop() {
        stopped = true;
    }

    private void schedule(long delayMillis, Runnable task) {
        ports.timers().schedule(delayMillis, () -> {
            if (!stopped) {
                task.run();
            }
        });
    }

    private void startSweeps(Storage storage) {
        schedule(CHECK_INTERVAL_MILLIS, () -> startSweeps(storage));
        readClocks();
        for (byte[] bucket : buckets.apply(storage)) {
            if (swept.add(ByteBuffer.wrap(bucket))) {
                new Sweep(storage, bucket).nextPartition();
            }
        }
    }

    /** Call it for each record, because the clocks may have jumped while that was loaded. */
    private void readClocks() {
        time.observe(ports.earliestWallMillis().getAsLong(), ports.clock().monotonicMillis());
    }

    /** Whether a record must be purged, because all its values have expired and cannot be emptied. */
    private boolean isDue(KeyRecord record) {
        readClocks();
        return (record.isDocument() || record.strong() != null)
                && !record.hasOnlyTombstones()
                && record.siblings().stream()
                        .allMatch(version -> version.content().tombstone()
                                || version.content().emptied()
                                || time.dueMillis(version) <= time.nowMillis());
    }

    private final class Sweep {
        private final Storage storage;
        private final byte[] bucket;
        private int nextIndex;
        private long otherNames;

        Sweep(Storage storage, byte[] bucket) {
            this.storage = storage;
            this.bucket = bucket;
        }

        void nextPartition() {
            if (nextIndex < shardPartitions.length) {
                list(new Range(shardPartitions[nextIndex++], NameRange.ofBucket(bucket)));
            } else {
                schedule(
                        Math.max(MIN_PAUSE_MILLIS, otherNames / NAMES_PER_PAUSE_MILLI),
                        () -> swept.remove(ByteBuffer.wrap(bucket)));
            }
        }

        private void list(Range range) {
            List<Key> expired = new ArrayList<>();
            storage.prefetcher()
                    .read(
                            () -> ExpirySweep.listKeys(storage, range),
                            listing -> storage.prefetcher()
                                    .forEach(
                                            listing.keys(),
                                            key -> key,
                                            Part.HEADER,
                                            key -> addIfExpired(key, expired),
                                            () -> purge(range.partition(), listing, expired)));
        }

        private void addIfExpired(Key key, List<Key> expired) {
            if (storage.header(KeySpace.LIVE, key) instanceof Storage.HeaderFound found
                    && !found.header().holdsNoValue()
                    && found.header().expiryMillis() != 0
                    && found.header().expiryMillis() <= time.nowMillis()) {
                expired.add(key);
            } else {
                otherNames++;
            }
        }

        private void purge(int partition, Listing listing, List<Key> expired) {
            Range remainder = listing.remainder();
            Runnable next = () -> schedule(0, remainder == null ? this::nextPartition : () -> list(remainder));
            long costBytes = ExpirySweep.SCAN_COST_BYTES + (long) listing.names() * ExpirySweep.NAME_COST_BYTES;
            Runnable work = () -> storage.prefetcher()
                    .forEach(
                            expired,
                            key -> key,
                            Part.RECORD,
                            key -> empty(partition, key),
                            () -> purger.purge(partition, expired, EarlyPurge.this::isDue, next));
            if (!ports.background().request(Task.PURGE, costBytes, work)) {
                schedule(CHECK_INTERVAL_MILLIS, () -> purge(partition, listing, expired));
            }
        }

        private void empty(int partition, Key key) {
            readClocks();
            if (!stopped && records != null && !key.isStrong()) {
                ExpiryScan scan = new ExpiryScan(partition, time, new ExpiryForecast(time.nowMillis()));
                ports.metrics().expiredValuesEmptied(scan.empty(records, key));
            }
        }
    }
}
