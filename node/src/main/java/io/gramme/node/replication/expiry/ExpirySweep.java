package io.gramme.node.replication.expiry;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Scans the plain keys and items of one bucket in one shard, and stores the records that are due again, unchanged.
 * Confined to the shard's event loop.
 *
 * <p>It skips unreadable records and index pages, because the other owners report the same expiries, and records
 * that fail, whose purge is reported instead. It does not check
 * which node owns a partition, because a move between the sweeps of two nodes would then leave an expiry to neither.
 */
final class ExpirySweep {
    /** The charges to the budget for a name with its header, and for opening a scan. */
    static final int NAME_COST_BYTES = 128;

    static final int SCAN_COST_BYTES = 1_024;
    private static final int NAMES_PER_SCAN = 128;
    private static final byte[] EMPTY_PREFIX = {};

    private final ExpiryWindow window;
    private final Deque<Range> ranges = new ArrayDeque<>();
    private final Deque<Key> keys = new ArrayDeque<>();

    /** The part of the first key that is read next. */
    private Part nextPart = Part.HEADER;

    private boolean prefetched;
    private long costBytes;

    /** The reason why a step ended. */
    enum StopReason {
        /** The step has done its share of work. */
        BUDGET_SPENT,
        /** The next keys must be listed, or the next one is not cached; continue with {@link #afterPrefetch}. */
        NEEDS_PREFETCH,
        /** The store rejected a write; the next step tries it again. */
        NO_ROOM,
        DONE
    }

    record Range(int partition, NameRange names) {}

    ExpirySweep(byte[] bucket, int[] partitions, ExpiryWindow window) {
        this.window = window;
        List<NameRange> nameRanges =
                List.of(NameRange.ofKeys(bucket, EMPTY_PREFIX), NameRange.ofItems(bucket, EMPTY_PREFIX));
        for (int partition : partitions) {
            nameRanges.forEach(names -> ranges.add(new Range(partition, names)));
        }
    }

    /** Continues until the {@linkplain #takeCostBytes cost} has reached {@code maxBytes}, or the sweep has to wait. */
    StopReason step(RecordStore records, int maxBytes) {
        Storage storage = records.storage();
        while (costBytes < maxBytes) {
            Key key = keys.peek();
            if (key == null && ranges.isEmpty()) {
                return StopReason.DONE;
            } else if (key == null || (!prefetched && storage.prefetcher().mustWait(key, nextPart))) {
                return StopReason.NEEDS_PREFETCH;
            } else if (!visit(records, key)) {
                return StopReason.NO_ROOM;
            }
        }
        return StopReason.BUDGET_SPENT;
    }

    /** Runs a task once the step that paused can continue. */
    void afterPrefetch(Storage storage, Runnable task) {
        if (keys.isEmpty()) {
            storage.prefetcher().read(() -> listKeys(storage, ranges.element()), listing -> {
                ranges.remove();
                if (listing.remainder != null) {
                    ranges.addFirst(listing.remainder);
                }
                keys.addAll(listing.keys);
                costBytes += SCAN_COST_BYTES + (long) listing.names * NAME_COST_BYTES;
                task.run();
            });
        } else {
            prefetched = true;
            storage.prefetcher().whenCached(keys.element(), nextPart, 0, task);
        }
    }

    /** Returns the cost of the work since the last call. */
    long takeCostBytes() {
        long bytes = costBytes;
        costBytes = 0;
        return bytes;
    }

    /** @param names the number of names passed, including deleted ones */
    record Listing(List<Key> keys, int names, @Nullable Range remainder) {}

    static Listing listKeys(Storage storage, Range range) {
        List<Key> keys = new ArrayList<>();
        try (NameCursor cursor = storage.names().scanAll(range.partition(), range.names())) {
            if (cursor == null) {
                return new Listing(keys, 0, null);
            }
            for (int count = 0; count < storage.scaled(NAMES_PER_SCAN); count++) {
                switch (cursor.next()) {
                    case NAME -> keys.add(KeyNames.key(cursor.name()));
                    case SKIPPED, JUMPED -> {}
                    case END, DAMAGED -> {
                        return new Listing(keys, count, null);
                    }
                }
            }
            return new Listing(
                    keys,
                    storage.scaled(NAMES_PER_SCAN),
                    new Range(range.partition(), range.names().remainderAfter(cursor.position())));
        }
    }

    /** Reads the next part of the first key. Returns {@code false} if the store has no free space. */
    private boolean visit(RecordStore records, Key key) {
        prefetched = false;
        if (nextPart == Part.RECORD
                && !records.storage().guard().attempt(Work.EXPIRY, key, () -> storeIfDue(records, key), true)) {
            return false;
        }
        boolean mustRead = nextPart == Part.HEADER
                && records.storage().header(KeySpace.LIVE, key) instanceof Storage.HeaderFound found
                && window.mustRead(found.header());
        nextPart = mustRead ? Part.RECORD : Part.HEADER;
        if (!mustRead) {
            keys.remove();
        }
        return true;
    }

    private boolean storeIfDue(RecordStore records, Key key) {
        if (!(records.lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present)) {
            return true;
        }
        int bytes = present.entry().payload().length;
        costBytes += bytes;
        KeyRecord record = present.stored().record();
        window.trackHiddenExpiries(record);
        // A record with a foreign hash is left to the check of its restored disk, which stores it again anyway.
        if (!window.isDue(record) || !records.hasCurrentHash(present)) {
            return true;
        }
        Storage.ReserveOutcome outcome = records.storage().reserve(Storage.WriteKind.ORDINARY, bytes);
        if (!(outcome instanceof Storage.Reserved reserved)) {
            // A record from before the volume shrank never fits, and must not hold up the others.
            return ((Storage.Refused) outcome).reason() == Storage.RefusalReason.TOO_LARGE;
        }
        costBytes += bytes;
        // The same entry keeps the actor marker, and the version hash that repair and purge rounds compare.
        records.store(reserved.reservation(), ChangeCause.EXPIRY, key, present.entry(), durability -> {});
        return true;
    }
}
