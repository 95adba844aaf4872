package io.gramme.node.replication.expiry;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.metrics.PurgeMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import io.gramme.ring.Ring;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Empties the expired values of one shard. Every few seconds it scans the partitions whose {@link ExpiryForecast}
 * promises enough bytes, one at a time. A partition has no forecast after a start or a clock jump, and is then scanned
 * once. Nothing is saved. Confined to the shard's event loop.
 */
public final class ExpiryService {
    private static final long PASS_INTERVAL_MILLIS = 5_000;
    private static final long YIELD_MILLIS = 1;
    /** The charges to the budget. Values are not charged, so that emptying keeps up with writes of any size. */
    private static final long HEADER_COST_BYTES = 16;

    private static final long RECORD_COST_BYTES = 256;

    private static final long RECLAIM_INTERVAL_MILLIS = 60_000;
    private static final long MIN_RECLAIM_BYTES = 1 << 20;
    private static final int RECLAIM_SLOWDOWN = 16;

    private final Ports ports;
    private final Partitions partitions;
    private final int[] shardPartitions;
    private final SteadyTime time = new SteadyTime();
    private final Map<Integer, ExpiryForecast> forecasts = new HashMap<>();
    private @Nullable RecordStore records;
    private long bytesSinceReclaim;
    private long recentlyFreedBytes;
    private boolean stopped;

    /**
     * The dependencies, all confined to the shard's event loop.
     *
     * @param earliestWallMillis the earliest wall clock among the members; negative if too few are known
     */
    public record Ports(
            Clock clock,
            LongSupplier earliestWallMillis,
            Timers timers,
            ClusterViews views,
            Background background,
            PurgeMetrics metrics) {}

    /** @param shardPartitions this shard's partitions */
    public ExpiryService(Ports ports, Partitions partitions, int[] shardPartitions) {
        this.ports = ports;
        this.partitions = partitions;
        this.shardPartitions = shardPartitions.clone();
    }

    /**
     * Sets or replaces the shard's records. The first call starts the service.
     *
     * @param reclaim makes the store compact its newest segments now
     */
    public void open(RecordStore openedRecords, Runnable reclaim) {
        boolean first = records == null;
        records = openedRecords;
        openedRecords.onRecordWithTtl(this::onExpiring);
        if (first) {
            schedule(PASS_INTERVAL_MILLIS, () -> scanFrom(0));
            schedule(RECLAIM_INTERVAL_MILLIS, () -> reclaimIfQuiet(reclaim));
        }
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

    private void onExpiring(Key key, Storage.Entry entry) {
        ExpiryForecast forecast = forecasts.get(partitions.of(key.hash()));
        if (forecast != null) {
            int bytes = entry.payload().length;
            forecast.add(ExpiryScan.dueMillis(time, key, entry.header(), bytes), bytes);
        }
    }

    /** Reads the clocks. Returns {@code false} after a jump, and while values must not be emptied at all. */
    private boolean mayProceed() {
        if (!time.observe(ports.earliestWallMillis().getAsLong(), ports.clock().monotonicMillis())) {
            forecasts.clear();
            return false;
        }
        Ring ring = ports.views().current().ring();
        return ring != null && ring.level().allows(FeatureLevel.EXPIRED_VALUE_REMOVAL);
    }

    /** Scans the next partition that needs it, from the given position on, or pauses if there is none. */
    private void scanFrom(int fromIndex) {
        for (int index = mayProceed() ? fromIndex : shardPartitions.length; index < shardPartitions.length; index++) {
            ExpiryForecast previous = forecasts.get(shardPartitions[index]);
            if (previous == null || previous.shouldScan(time.nowMillis())) {
                ExpiryForecast next = new ExpiryForecast(time.nowMillis());
                forecasts.put(shardPartitions[index], next);
                step(new ExpiryScan(shardPartitions[index], time, next), index);
                return;
            }
        }
        schedule(PASS_INTERVAL_MILLIS, () -> scanFrom(0));
    }

    private void step(ExpiryScan scan, int index) {
        Storage storage = records().storage();
        storage.prefetcher()
                .read(
                        () -> scan.step(storage),
                        step -> storage.prefetcher()
                                .forEach(
                                        step.dueKeys(),
                                        key -> key,
                                        Part.RECORD,
                                        key -> empty(scan, key),
                                        () -> onStep(scan, step, index)));
    }

    private RecordStore records() {
        return Invariants.checkNotNull(records, "the service is open");
    }

    private void empty(ExpiryScan scan, Key key) {
        // The clocks are read again, because they may have jumped while the record was loaded.
        if (!stopped && mayProceed()) {
            int freedBytes = scan.empty(records(), key);
            recentlyFreedBytes += freedBytes;
            ports.metrics().expiredValuesEmptied(freedBytes);
        }
    }

    private void onStep(ExpiryScan scan, ExpiryScan.Step step, int index) {
        if (stopped || !mayProceed()) {
            schedule(PASS_INTERVAL_MILLIS, () -> scanFrom(0));
            return;
        }
        Runnable next = () -> schedule(YIELD_MILLIS, step.last() ? () -> scanFrom(index + 1) : () -> step(scan, index));
        long costBytes =
                step.entriesVisited() * HEADER_COST_BYTES + step.dueKeys().size() * RECORD_COST_BYTES;
        if (costBytes == 0) {
            next.run();
        } else if (!ports.background().request(Task.COMPACTION, costBytes, next)) {
            schedule(PASS_INTERVAL_MILLIS, next);
        }
    }

    /**
     * Compacts the newest segments once emptying has slowed down, because an idle store would keep them indefinitely.
     * Doing so after every pass would leave many small segments.
     */
    private void reclaimIfQuiet(Runnable reclaim) {
        bytesSinceReclaim += recentlyFreedBytes;
        if (bytesSinceReclaim >= MIN_RECLAIM_BYTES && recentlyFreedBytes <= bytesSinceReclaim / RECLAIM_SLOWDOWN) {
            bytesSinceReclaim = 0;
            reclaim.run();
        }
        recentlyFreedBytes = 0;
        schedule(RECLAIM_INTERVAL_MILLIS, () -> reclaimIfQuiet(reclaim));
    }
}
