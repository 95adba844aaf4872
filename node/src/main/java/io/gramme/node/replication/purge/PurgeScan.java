package io.gramme.node.replication.purge;

import io.gramme.node.cluster.transport.PurgeMessage;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.document.Folding;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Scans one partition's headers for records that are due for purging, a bounded number per call. Confined to the
 * shard's event loop.
 */
final class PurgeScan {
    private static final int HEADERS = 2_048;
    private static final int RECORDS = 256;
    private static final int MAX_KEY_BYTES = 256 * 1024;

    private final RecordStore records;
    private final int partition;
    private final long nowMillis;
    private final long ageMillis;
    private long foldMillis;
    private final boolean allMembersUp;
    private int deferred;
    private @Nullable Key after;
    private boolean over;
    private long nextDueMillis = PurgeRules.NEVER;
    private List<PurgeItem> found = new ArrayList<>();
    private int foundBytes;
    private long scanned;

    /** @param ageMillis how long a record must have been dead */
    PurgeScan(RecordStore records, int partition, long nowMillis, long ageMillis, boolean allMembersUp) {
        this.allMembersUp = allMembersUp;
        this.records = records;
        this.partition = partition;
        this.nowMillis = nowMillis;
        this.ageMillis = ageMillis;
        this.foldMillis = nowMillis;
    }

    /** Sets the time by which folds judge the age of receipts. Call before the first step. */
    PurgeScan foldingAt(long millis) {
        foldMillis = millis;
        return this;
    }

    /** Continues the scan. Returns whether a batch is ready for {@link #take}. */
    boolean step() {
        int examined = 0;
        int read = 0;
        try (Cursor cursor = records.storage().scan(Space.LIVE, partition, after)) {
            while (examined < HEADERS && read < RECORDS && !isFull()) {
                if (!cursor.next()) {
                    over = true;
                    break;
                }
                examined++;
                scanned++;
                after = cursor.key();
                if (PurgeRules.dueAtMillis(cursor.header(), ageMillis) > nowMillis) {
                    nextDueMillis = Math.min(nextDueMillis, PurgeRules.dueAtMillis(cursor.header(), ageMillis));
                } else {
                    read += evaluate(cursor);
                }
            }
        }
        return over || isFull();
    }

    /** Evaluates a record, and reads it only if its header is inconclusive. Returns the number of reads. */
    private int evaluate(Cursor cursor) {
        Header header = cursor.header();
        boolean tombstone = (header.flags() & Header.TOMBSTONE) != 0 && (header.flags() & Header.LONG_CLOCK) == 0;
        if (tombstone) {
            add(new PurgeItem(cursor.key(), header.versionHash(), false), header);
            return 0;
        }
        if (!(records.lookup(Space.LIVE, cursor.key()) instanceof RecordStore.Held held)) {
            return 1;
        }
        KeyRecord record = held.stored().record();
        long due = PurgeRules.after(PurgeRules.deadSinceMillis(record), ageMillis);
        if (due <= nowMillis) {
            add(new PurgeItem(cursor.key(), header.versionHash(), false), header);
        } else if (Folding.fold(record, foldMillis) != null) {
            add(new PurgeItem(cursor.key(), Folding.digest(record, foldMillis), true), header);
        } else if (PurgeRules.isTrimmable(record)) {
            add(new PurgeItem(cursor.key(), header.versionHash(), true), header);
        } else {
            // A document's young receipts can be dropped once they are old.
            long aged = HybridClock.millis(record.hlc()) + PatchReceipts.KEEP_MILLIS;
            nextDueMillis =
                    Math.min(nextDueMillis, record.mayNeedFolding() && aged > foldMillis ? Math.min(aged, due) : due);
        }
        return 1;
    }

    private void add(PurgeItem item, Header header) {
        if (!allMembersUp && PurgeRules.needsAllMembers(header, item.trim())) {
            deferred++;
            return;
        }
        found.add(item);
        foundBytes += item.key().fieldBytes() + 16;
    }

    private boolean isFull() {
        return found.size() >= PurgeMessage.MAX_ITEMS || foundBytes >= MAX_KEY_BYTES;
    }

    /** Removes and returns the due items found so far, at most one message's worth. */
    List<PurgeItem> take() {
        List<PurgeItem> taken = found;
        found = new ArrayList<>();
        foundBytes = 0;
        return taken;
    }

    /** Returns the number of due records that were skipped, because they must wait for a member that is down. */
    int deferred() {
        return deferred;
    }

    /** Returns the number of headers scanned so far. */
    long scanned() {
        return scanned;
    }

    boolean isOver() {
        return over;
    }

    /** Returns the earliest due time among the remaining records, or {@link PurgeRules#NEVER}. */
    long nextDueMillis() {
        return nextDueMillis;
    }
}
