package io.gramme.node.replication.expiry;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Removes the keys of dropped buckets from all key spaces of one shard (decision 81). It leaves no tombstones, and
 * mostly changes only the index, so it works on a full disk. Nothing is saved. Confined to the shard's event loop.
 *
 * <p>A pass runs after each start, after each drop, and whenever a dropped bucket has live records, such as a write
 * that was in flight. It scans only the partitions that may have such keys. The other key spaces have no counts, so a
 * later write to one of them schedules a scan of its partition.
 */
public final class DropScan {
    private static final long CHECK_MILLIS = 1_000;
    /** A pass scans the whole index if the bucket is not counted, and a damaged index keeps it counted. */
    private static final long MAX_PAUSE_MILLIS = 3_600_000;

    private static final long NO_ROOM_MILLIS = 100;
    private static final int PAGE_KEYS = 512;
    /** The charges to the budget. */
    private static final long HEADER_COST_BYTES = 16;

    private static final long REMOVAL_COST_BYTES = 64;

    private final Ports ports;
    private final int[] partitions;
    private final Deque<Range> ranges = new ArrayDeque<>();
    private final Set<Range> writtenRanges = new LinkedHashSet<>();

    private @Nullable RecordStore records;
    private Runnable reclaim = () -> {};
    private int scannedDrops;
    private long removedKeys;
    private long pauseMillis;
    private long waitedMillis;
    private boolean stopped;

    /**
     * The dependencies, all confined to the shard's event loop.
     *
     * @param dropped the dropped buckets; the list only grows
     * @param mayHaveLiveKeys whether a partition may have live records of a bucket
     * @param discardHint removes a partition's hint; returns {@code false} if the disk has no room
     */
    public record Ports(
            Timers timers,
            Background background,
            Partitions partitions,
            Supplier<List<byte[]>> dropped,
            BiPredicate<Integer, byte[]> mayHaveLiveKeys,
            BiPredicate<Integer, Key> discardHint) {}

    private record Range(
            KeySpace space, int partition, @Nullable Key after) {}

    /** @param shardPartitions ordered by index group, so that each group frees its space before the next needs some */
    public DropScan(Ports ports, int[] shardPartitions) {
        this.ports = ports;
        this.partitions = shardPartitions.clone();
    }

    /**
     * Sets or replaces the shard's records. The first call starts the service.
     *
     * @param reclaimSpace makes the store compact its segments now
     */
    public void open(RecordStore openedRecords, Runnable reclaimSpace) {
        boolean first = records == null;
        records = openedRecords;
        reclaim = reclaimSpace;
        openedRecords.storage().onWrite((space, key) -> {
            if (space != KeySpace.LIVE && openedRecords.isDropped(key)) {
                writtenRanges.add(new Range(space, ports.partitions().of(key), null));
            }
        });
        if (first) {
            schedule(CHECK_MILLIS, this::check);
        }
    }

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

    private RecordStore records() {
        return Invariants.checkNotNull(records, "the service is open");
    }

    private void check() {
        List<byte[]> dropped = ports.dropped().get();
        boolean hasNewDrop = dropped.size() != scannedDrops;
        waitedMillis += CHECK_MILLIS;
        ranges.addAll(writtenRanges);
        writtenRanges.clear();
        if (hasNewDrop || (!dropped.isEmpty() && waitedMillis >= pauseMillis)) {
            records().storage().onBucketDropped();
            scannedDrops = dropped.size();
            waitedMillis = 0;
            for (int partition : partitions) {
                addRanges(partition, dropped, hasNewDrop);
            }
        }
        if (ranges.isEmpty()) {
            schedule(CHECK_MILLIS, this::check);
        } else {
            scanNextPage();
        }
    }

    private void addRanges(int partition, List<byte[]> dropped, boolean hasNewDrop) {
        boolean hasLiveKeys =
                dropped.stream().anyMatch(bucket -> ports.mayHaveLiveKeys().test(partition, bucket));
        for (KeySpace space : KeySpace.values()) {
            if ((space == KeySpace.LIVE ? hasLiveKeys : hasNewDrop)
                    && !records().storage().isEmpty(space, partition)) {
                ranges.add(new Range(space, partition, null));
            }
        }
    }

    private void scanNextPage() {
        Range range = ranges.poll();
        if (range == null) {
            endPass();
            return;
        }
        records().storage().scanPage(range.space, range.partition, range.after, PAGE_KEYS, page -> {
            if (!page.last()) {
                ranges.addFirst(new Range(range.space, range.partition, page.lastKey()));
            }
            List<Key> keys = page.keys().stream().filter(records()::isDropped).toList();
            long costBytes = page.items().size() * HEADER_COST_BYTES + keys.size() * REMOVAL_COST_BYTES;
            Runnable next = () -> schedule(0, () -> remove(range, keys));
            if (!ports.background().request(Task.COMPACTION, costBytes, next)) {
                schedule(CHECK_MILLIS, next);
            }
        });
    }

    private void remove(Range range, List<Key> keys) {
        List<Key> refused = new ArrayList<>();
        Prefetcher.Part part = range.space == KeySpace.HINT ? Prefetcher.Part.RECORD : Prefetcher.Part.HEADER;
        Consumer<Key> remove = key -> {
            if (!stopped && (!refused.isEmpty() || !tryRemove(range, key, key.equals(keys.get(0))))) {
                refused.add(key);
            }
        };
        records().storage().prefetcher().forEach(keys, key -> key, part, remove, () -> {
            removedKeys += keys.size() - refused.size();
            if (refused.isEmpty()) {
                schedule(0, this::scanNextPage);
            } else {
                schedule(NO_ROOM_MILLIS, () -> remove(range, refused));
            }
        });
    }

    /**
     * Returns {@code false} if the store has no room. A key that fails is left to the next pass.
     *
     * @param isLogged whether to write a frame, whose commit makes the store flush its index when that is due
     */
    private boolean tryRemove(Range range, Key key, boolean isLogged) {
        KeyGuard guard = records().storage().guard();
        Supplier<Boolean> removal = () -> {
            if (range.space == KeySpace.HINT) {
                return ports.discardHint().test(range.partition, key);
            }
            return switch (isLogged
                    ? Storage.Discard.NEEDS_FRAME
                    : records().storage().discard(range.space, key)) {
                case DONE -> {
                    guard.onChanged(key);
                    yield true;
                }
                case LATER -> false;
                case NEEDS_FRAME -> records().remove(ChangeCause.PURGE, range.space, key, durability -> {});
            };
        };
        return guard.attempt(Work.PURGE, key, removal, true);
    }

    private void endPass() {
        boolean hasRemoved = removedKeys > 0;
        pauseMillis = hasRemoved ? 0 : Math.min(MAX_PAUSE_MILLIS, 2 * pauseMillis + CHECK_MILLIS);
        removedKeys = 0;
        // The counts and the compactor see only committed removals.
        records()
                .storage()
                .force(() -> schedule(CHECK_MILLIS, () -> {
                    if (hasRemoved) {
                        reclaim.run();
                    }
                    check();
                }));
    }
}
