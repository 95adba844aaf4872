package io.gramme.node.replication.expiry;

import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.Cause;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Walks the plain keys and items of one bucket in one shard, and stores the records that are due again, unchanged.
 * Confined to the shard's event loop.
 *
 * <p>It skips unreadable records and index pages, because the other owners report the same expiries. It does not ask
 * who owns a partition, because a move between the sweeps of two nodes would then leave an expiry to neither.
 */
final class ExpirySweep {
    /** The charges to the budget for a name with its header, and for opening a scan. */
    private static final int NAME_BYTES = 128;

    private static final int SCAN_BYTES = 1_024;
    private static final int NAMES_PER_SCAN = 128;
    private static final byte[] ALL = {};

    private final ExpiryWindow window;
    private final Deque<Range> ranges = new ArrayDeque<>();
    private final Deque<Key> keys = new ArrayDeque<>();

    /** What is read next of the first key. */
    private Part part = Part.HEADER;

    private boolean prefetched;
    private long costBytes;

    /** The reason why a step ended. */
    enum Pause {
        /** The step has done its share of work. */
        BUDGET,
        /** The next key is not cached; continue with {@link #afterPrefetch}. */
        DISK,
        /** The store rejected a write; the next step tries it again. */
        NO_ROOM,
        DONE
    }

    private record Range(int partition, NameRange names) {}

    ExpirySweep(byte[] bucket, int[] partitions, ExpiryWindow window) {
        this.window = window;
        List<NameRange> kinds = List.of(NameRange.ofKeys(bucket, ALL), NameRange.ofItems(bucket, ALL));
        for (int partition : partitions) {
            kinds.forEach(names -> ranges.add(new Range(partition, names)));
        }
    }

    /** Continues until the {@linkplain #takeCostBytes cost} has reached {@code maxBytes}, or the sweep has to wait. */
    Pause step(RecordStore records, int maxBytes) {
        Storage storage = records.storage();
        while (costBytes < maxBytes) {
            Key key = keys.peek();
            if (key == null && ranges.isEmpty()) {
                return Pause.DONE;
            } else if (key == null) {
                listKeys(storage);
            } else if (!prefetched && storage.prefetcher().mustWait(key, part)) {
                return Pause.DISK;
            } else if (!visit(records, key)) {
                return Pause.NO_ROOM;
            }
        }
        return Pause.BUDGET;
    }

    /** Runs a task once the key for which the last step paused is cached. */
    void afterPrefetch(Storage storage, Runnable task) {
        prefetched = true;
        storage.prefetcher().whenCached(keys.element(), part, 0, task);
    }

    /** Returns the cost of the work since the last call. */
    long takeCostBytes() {
        long taken = costBytes;
        costBytes = 0;
        return taken;
    }

    private void listKeys(Storage storage) {
        Range range = ranges.remove();
        costBytes += SCAN_BYTES;
        try (NameCursor cursor = storage.names().scanAll(range.partition(), range.names())) {
            if (cursor == null) {
                return;
            }
            for (int names = 0; names < NAMES_PER_SCAN; names++) {
                switch (cursor.next()) {
                    case NAME -> keys.add(KeyNames.key(cursor.name()));
                    case SKIPPED, JUMPED -> {}
                    case END, DAMAGED -> {
                        return;
                    }
                }
                costBytes += NAME_BYTES;
            }
            ranges.addFirst(new Range(range.partition(), range.names().rest(cursor.position())));
        }
    }

    /** Reads the next part of the first key. Returns {@code false} if the store has no room. */
    private boolean visit(RecordStore records, Key key) {
        prefetched = false;
        if (part == Part.RECORD && !storeIfDue(records, key)) {
            return false;
        }
        boolean mustRead = part == Part.HEADER
                && records.storage().header(Space.LIVE, key) instanceof Storage.HeaderFound found
                && window.mustRead(found.header());
        part = mustRead ? Part.RECORD : Part.HEADER;
        if (!mustRead) {
            keys.remove();
        }
        return true;
    }

    private boolean storeIfDue(RecordStore records, Key key) {
        if (!(records.lookup(Space.LIVE, key) instanceof RecordStore.Held held)) {
            return true;
        }
        int bytes = held.entry().payload().length;
        costBytes += bytes;
        KeyRecord record = held.stored().record();
        window.note(record);
        // A record with a foreign hash is left to the check of its restored disk, which stores it again anyway.
        if (!window.isDue(record) || !records.isHashed(held)) {
            return true;
        }
        Storage.ReserveOutcome outcome = records.storage().reserve(Storage.WriteKind.ORDINARY, bytes);
        if (!(outcome instanceof Storage.Reserved reserved)) {
            // A record from before the volume shrank never fits, and must not hold up the others.
            return ((Storage.Refused) outcome).reason() == Storage.RefusalReason.TOO_LARGE;
        }
        costBytes += bytes;
        // The same entry keeps the actor marker, and the version hash that repair and purge rounds compare.
        records.store(reserved.reservation(), Cause.EXPIRY, key, held.entry(), durability -> {});
        return true;
    }
}
