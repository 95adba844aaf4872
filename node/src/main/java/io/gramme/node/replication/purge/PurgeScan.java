package io.gramme.node.replication.purge;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.cluster.transport.PurgeMessage;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.document.Folding;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Scans one partition's headers for records that are due for purging, a bounded number per call. Confined to the
 * shard's event loop.
 */
final class PurgeScan {
    private static final int MAX_HEADERS_PER_STEP = 2_048;
    private static final int MAX_READS_PER_STEP = 64;

    /** A larger record counts as several reads. */
    private static final int BYTES_PER_READ = 4_096;

    private static final int MAX_KEY_BYTES = 256 * 1024;

    private final RecordStore records;
    private final int partition;
    private final long nowMillis;
    private final long ageMillis;
    private long foldMillis;
    private final boolean allMembersUp;
    private int deferred;
    private @Nullable Key lastKey;
    private boolean finished;
    private long nextDueMillis = PurgeRules.NEVER;
    private List<PurgeItem> batch = new ArrayList<>();
    private int batchBytes;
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
    PurgeScan withFoldTime(long millis) {
        foldMillis = millis;
        return this;
    }

    /**
     * Continues the scan, and returns whether a batch is ready for {@link #takeBatch}. A key is passed only after its
     * evaluation, so the step is safe to abandon.
     */
    boolean step() {
        int examined = 0;
        int reads = 0;
        try (Cursor cursor = records.storage().scan(KeySpace.LIVE, partition, lastKey)) {
            while (examined < records.storage().scaled(MAX_HEADERS_PER_STEP)
                    && reads < records.storage().scaled(MAX_READS_PER_STEP)
                    && !isFull()) {
                if (!cursor.next()) {
                    finished = true;
                    break;
                }

                if (PurgeRules.dueAtMillis(cursor.header(), ageMillis) > nowMillis) {
                    nextDueMillis = Math.min(nextDueMillis, PurgeRules.dueAtMillis(cursor.header(), ageMillis));
                } else {
                    reads += tryEvaluate(cursor.key(), cursor.header()) * (1 + cursor.payloadBytes() / BYTES_PER_READ);
                }
                examined++;
                scanned++;
                lastKey = cursor.key();
            }
        }
        return finished || isFull();
    }

    /** Evaluates one key instead of scanning, if its record passes a test. */
    void evaluateIf(Key key, Predicate<KeyRecord> test) {
        if (records.lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present
                && test.test(present.stored().record())) {
            tryEvaluate(key, present.entry().header());
        }
    }

    private int tryEvaluate(Key key, Header header) {
        int reads = records.storage().guard().attempt(Work.PURGE, key, () -> evaluate(key, header), -1);
        deferred += reads < 0 ? 1 : 0;
        return Math.abs(reads);
    }

    /** Evaluates a record, and reads it only if its header is inconclusive. Returns the number of reads. */
    private int evaluate(Key key, Header header) {
        boolean tombstone = (header.flags() & Header.TOMBSTONE) != 0 && (header.flags() & Header.LARGE_METADATA) == 0;
        if (tombstone) {
            add(new PurgeItem(key, header.versionHash(), false), header);
            return 0;
        }
        if (!(records.lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present)) {
            return 1;
        }
        KeyRecord record = present.stored().record();
        long dueMillis = PurgeRules.saturatedAdd(PurgeRules.deadSinceMillis(record), ageMillis);
        if (dueMillis <= nowMillis && record.isDocument() && !allMembersUp) {
            // A member may hold a renewal. It keeps the dots of the entries, so the ledger would reject it.
            deferred++;
        } else if (dueMillis <= nowMillis) {
            add(new PurgeItem(key, header.versionHash(), false), header);
        } else if (Folding.fold(record, foldMillis) != null) {
            add(new PurgeItem(key, Folding.digest(record, foldMillis), true), header);
        } else if (PurgeRules.isTrimmable(record, records.storage().scaled(Header.MAX_UNTRIMMED_ENTRIES))) {
            add(new PurgeItem(key, header.versionHash(), true), header);
        } else {
            // A document's recent receipts can be dropped once they expire.
            long foldDueMillis = HybridClock.millis(record.hlc()) + PatchReceipts.RETENTION_MILLIS;
            nextDueMillis = Math.min(
                    nextDueMillis,
                    record.mayNeedFolding() && foldDueMillis > foldMillis
                            ? Math.min(foldDueMillis, dueMillis)
                            : dueMillis);
        }
        return 1;
    }

    private void add(PurgeItem item, Header header) {
        if (!allMembersUp && PurgeRules.needsAllMembers(header, item.trim())) {
            deferred++;
            return;
        }
        batch.add(item);
        batchBytes += item.key().fieldBytes() + 16;
    }

    private boolean isFull() {
        return batch.size() >= PurgeMessage.MAX_ITEMS || batchBytes >= MAX_KEY_BYTES;
    }

    /** Removes and returns the due items found so far, at most one message's worth. */
    List<PurgeItem> takeBatch() {
        List<PurgeItem> items = batch;
        batch = new ArrayList<>();
        batchBytes = 0;
        return items;
    }

    /** Returns the number of due records that were skipped, because they have failed or must wait for a member that is down. */
    int deferred() {
        return deferred;
    }

    /** Returns the number of headers scanned so far. */
    long scanned() {
        return scanned;
    }

    boolean isFinished() {
        return finished;
    }

    /** Returns the earliest due time among the remaining records, or {@link PurgeRules#NEVER}. */
    long nextDueMillis() {
        return nextDueMillis;
    }
}
