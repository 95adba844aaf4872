package io.gramme.node.replication.expiry;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ShardNameIndex;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes expiries visible to change feeds, which follow the log. Once a minute it sweeps the buckets that have the
 * setting {@code expiryEvents}, one after the other, and stores each newly expired record again. Nothing is saved: an
 * expiry that no owner's sweep covers is reported when the key is purged. Confined to the shard's event loop.
 */
public final class ExpiryEvents {
    private static final long PERIOD_MILLIS = 60_000;

    /** After a longer round, events may take more than two minutes. */
    private static final long MAX_ROUND_MILLIS = 120_000 - PERIOD_MILLIS - ExpiryWindow.MARGIN_MILLIS;

    private static final long RETRY_MILLIS = 1_000;

    private final ExpiryService.Ports ports;
    private final Supplier<List<byte[]>> buckets;
    private final int[] shardPartitions;
    private Map<byte[], ExpiryWindow> windows = new TreeMap<>(Arrays::compareUnsigned);
    private Iterator<Map.Entry<byte[], ExpiryWindow>> remainingBuckets =
            windows.entrySet().iterator();

    /** No window's limit is later, so that most writes need no look-up of their bucket. */
    private long latestLimitMillis;

    private long roundStartMillis;
    private @Nullable RecordStore records;
    private boolean stopped;

    /**
     * @param buckets supplies the names of the buckets that have the setting
     * @param shardPartitions this shard's partitions
     */
    public ExpiryEvents(ExpiryService.Ports ports, Supplier<List<byte[]>> buckets, int[] shardPartitions) {
        this.ports = ports;
        this.buckets = buckets;
        this.shardPartitions = shardPartitions.clone();
    }

    /** Sets or replaces the shard's records. The first call starts the service. */
    public void open(RecordStore openedRecords) {
        if (records == null) {
            schedule(PERIOD_MILLIS, this::beginRound);
        }
        records = openedRecords;
        openedRecords.onRecordWithTtl(this::onExpiring);
    }

    /** Stops the service before the store closes. */
    public void stop() {
        stopped = true;
    }

    private RecordStore records() {
        return Invariants.checkNotNull(records, "the service is open");
    }

    private void schedule(long delayMillis, Runnable task) {
        ports.timers().schedule(delayMillis, unlessStopped(task));
    }

    private Runnable unlessStopped(Runnable task) {
        return () -> {
            if (!stopped) {
                task.run();
            }
        };
    }

    private void onExpiring(Key key, Storage.Entry entry) {
        ExpiryWindow window = entry.header().expiryMillis() <= latestLimitMillis ? windows.get(key.bucket()) : null;
        if (window != null
                && window.hasExpiredByLimit(entry.header())
                && RecordStore.decode(entry) instanceof RecordStore.Present present) {
            window.trackHiddenExpiries(present.stored().record());
        }
    }

    private void beginRound() {
        ShardNameIndex names = records().storage().names();
        // Shortly after an upgrade, older keys may have no names yet.
        if (!Arrays.stream(shardPartitions).allMatch(names::hasIndexedPlainKeys)) {
            schedule(PERIOD_MILLIS, this::beginRound);
            return;
        }
        Map<byte[], ExpiryWindow> previous = windows;
        windows = new TreeMap<>(Arrays::compareUnsigned);
        for (byte[] bucket : buckets.get()) {
            windows.put(bucket, previous.getOrDefault(bucket, new ExpiryWindow()));
        }
        remainingBuckets = windows.entrySet().iterator();
        roundStartMillis = ports.clock().monotonicMillis();
        sweepNextBucket();
    }

    private void sweepNextBucket() {
        long monotonicMillis = ports.clock().monotonicMillis();
        if (!remainingBuckets.hasNext()) {
            endRound(monotonicMillis - roundStartMillis);
            return;
        }
        Map.Entry<byte[], ExpiryWindow> bucket = remainingBuckets.next();
        ExpiryWindow window = bucket.getValue();
        window.advance(ports.clock().wallMillis(), monotonicMillis);
        latestLimitMillis = Math.max(latestLimitMillis, window.limitMillis());
        step(new ExpirySweep(bucket.getKey(), shardPartitions, window));
    }

    private void endRound(long elapsedMillis) {
        if (elapsedMillis > MAX_ROUND_MILLIS) {
            ports.metrics().expirySweepLate();
        }
        schedule(Math.max(RETRY_MILLIS, PERIOD_MILLIS - elapsedMillis), this::beginRound);
    }

    private void step(ExpirySweep sweep) {
        Runnable nextStep = () -> step(sweep);
        switch (sweep.step(records(), ports.background().stepBytes())) {
            case BUDGET_SPENT -> chargeBudget(sweep.takeCostBytes(), nextStep);
            case NEEDS_PREFETCH -> sweep.afterPrefetch(records().storage(), unlessStopped(nextStep));
            case NO_ROOM -> schedule(RETRY_MILLIS, () -> chargeBudget(sweep.takeCostBytes(), nextStep));
            case DONE -> chargeBudget(sweep.takeCostBytes(), this::sweepNextBucket);
        }
    }

    private void chargeBudget(long bytes, Runnable onGranted) {
        if (!ports.background().request(Task.COMPACTION, bytes, unlessStopped(onGranted))) {
            schedule(RETRY_MILLIS, () -> chargeBudget(bytes, onGranted));
        }
    }
}
