package io.gramme.node.replication.expiry;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Scans one partition in bounded steps, empties the values that are due and adds the others to a forecast. Confined to
 * the shard's event loop.
 */
final class ExpiryScan {
    /** Emptying a smaller record would write about as much as it frees. */
    private static final int MIN_RECORD_BYTES = 256;

    private static final int MAX_STEP_HEADERS = 1_024;
    private static final int MAX_STEP_RECORDS = 32;
    private static final int MAX_STEP_BYTES = 512 << 10;

    private final int partition;
    private final SteadyTime time;
    private final ExpiryForecast forecast;
    private @Nullable Key lastKey;

    /** What the current step has found so far. */
    private final List<Key> keys = new ArrayList<>();

    private int headers;
    private long dueBytes;

    /**
     * The result of one step.
     *
     * @param entriesVisited the number of index entries visited
     * @param dueKeys the keys to pass to {@link #empty}
     * @param last whether the scan is complete
     */
    record Step(int entriesVisited, List<Key> dueKeys, boolean last) {}

    ExpiryScan(int partition, SteadyTime time, ExpiryForecast forecast) {
        this.partition = partition;
        this.time = time;
        this.forecast = forecast;
    }

    /** The time from which a record may have a value to empty, estimated without reading it. */
    static long dueMillis(SteadyTime time, Key key, Header header, int payloadBytes) {
        // The value of a strong key ends only by an agreed write.
        boolean eligible =
                !key.isStrong() && payloadBytes >= MIN_RECORD_BYTES && (header.flags() & Header.EMPTIED) == 0;
        return eligible ? time.dueMillis(HybridClock.millis(header.hlc()), header.expiryMillis()) : SteadyTime.NEVER;
    }

    /** Visits the next index entries, without reading any record. Safe to abandon. */
    Step step(Storage storage) {

        boolean last = false;
        try (Storage.Cursor cursor = storage.scan(KeySpace.LIVE, partition, lastKey)) {
            while (headers < storage.scaled(MAX_STEP_HEADERS)
                    && keys.size() < storage.scaled(MAX_STEP_RECORDS)
                    && dueBytes < MAX_STEP_BYTES) {
                if (!cursor.next()) {
                    last = true;
                    break;
                }
                headers++;
                lastKey = cursor.key();
                long dueAtMillis = dueMillis(time, cursor.key(), cursor.header(), cursor.payloadBytes());
                if (dueAtMillis > time.nowMillis()) {
                    forecast.add(dueAtMillis, cursor.payloadBytes());
                } else {
                    keys.add(cursor.key());
                    dueBytes += cursor.payloadBytes();
                }
            }
        }
        forecast.addKeys(headers);
        Step step = new Step(headers, List.copyOf(keys), last);
        keys.clear();
        headers = 0;
        dueBytes = 0;
        return step;
    }

    /** Empties the due values of a record, and returns the bytes that this frees. */
    int empty(RecordStore records, Key key) {
        int freedBytes = records.storage().guard().attempt(Work.EXPIRY, key, () -> emptyValues(records, key), -1);
        if (freedBytes < 0 && records.storage().header(KeySpace.LIVE, key) instanceof Storage.HeaderFound found) {
            forecast.add(time.nowMillis(), found.payloadBytes());
        }
        return Math.max(0, freedBytes);
    }

    private int emptyValues(RecordStore records, Key key) {
        // A record with a foreign hash is left to the check of its restored disk.
        if (!(records.lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present)
                || !records.hasCurrentHash(present)) {
            return 0;
        }
        KeyRecord record = present.stored().record();
        KeyRecord emptied = record.withEmptiedValues(version -> time.dueMillis(version) <= time.nowMillis());
        int oldBytes = present.entry().payload().length;
        Storage.Entry entry =
                records.entryOf(new StoredRecord(present.stored().marker(), emptied == null ? record : emptied));
        // A record that was emptied below feature level 8 counts towards its quota until it is stored again.
        if (emptied == null
                && entry.header().holdsNoValue() == present.entry().header().holdsNoValue()) {
            forecast.add(nextDueMillis(record), oldBytes);
            return 0;
        }
        int newBytes = entry.payload().length;
        if (!(records.storage().reserveForCleanup(KeySpace.LIVE, key, newBytes) instanceof Storage.Reserved reserved)) {
            forecast.add(time.nowMillis(), oldBytes);
            return 0;
        }
        records.store(reserved.reservation(), ChangeCause.EXPIRY, key, entry, durability -> {});
        return oldBytes - newBytes;
    }

    private long nextDueMillis(KeyRecord record) {
        long earliestMillis = SteadyTime.NEVER;
        for (Sibling version : record.siblings()) {
            earliestMillis = Math.min(earliestMillis, time.dueMillis(version));
        }
        return earliestMillis;
    }
}
