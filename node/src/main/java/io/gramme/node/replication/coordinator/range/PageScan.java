package io.gramme.node.replication.coordinator.range;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.replication.coordinator.range.NamePage.Entry;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds one {@link NamePage} from the local store, in one event loop task of bounded length. Used once. */
final class PageScan {
    /** The limit on the work of a scan. Passing a deleted name costs 1, and the whole takes a few milliseconds. */
    static final int MAX_WORK = 8_192;

    /** The limit on the names and records in a page. Its first record may exceed it. */
    static final int MAX_BYTES = 1 << 20;

    /** A larger record might not fit in a message with its page, and is left to an ordinary read. */
    private static final int MAX_RECORD_BYTES = 16 << 20;

    private static final int LOOKUP_WORK = 6;
    private static final int JUMP_WORK = 64;

    private final Storage storage;
    private final NameRange range;
    private final int limit;
    private final boolean withRecords;

    private final long nowMillis;

    private final List<Entry> entries = new ArrayList<>();
    private final KeyNames.Decoder decoder = new KeyNames.Decoder();
    private int work;
    private long bytes;

    PageScan(Storage storage, NameRange range, int limit, boolean withRecords, Clock clock) {
        this.storage = storage;
        this.range = range;
        this.limit = limit;
        this.withRecords = withRecords;

        this.nowMillis = clock.wallMillis();
    }

    /** Returns {@code null} if the index is unreadable, because the missing keys would appear to be deleted. */
    @Nullable
    NamePage run(NameCursor cursor) {
        while (work < storage.scaled(MAX_WORK)) {
            switch (cursor.next()) {
                case SKIPPED -> work++;
                case JUMPED -> work += JUMP_WORK;
                case END -> {
                    return new NamePage(entries, range.end());
                }
                case DAMAGED -> {
                    return null;
                }
                case NAME -> {
                    byte[] name = cursor.name();
                    Outcome outcome = entries.size() >= limit ? Outcome.FULL : addEntry(name, cursor);
                    if (outcome != Outcome.DONE) {
                        return outcome == Outcome.FULL ? new NamePage(entries, range.before(name)) : null;
                    }
                }
            }
        }
        return new NamePage(entries, cursor.position());
    }

    private enum Outcome {
        DONE,
        /** The key belongs to the next page. */
        FULL,
        UNREADABLE
    }

    private Outcome addEntry(byte[] name, NameCursor cursor) {
        work += LOOKUP_WORK;
        Key key = decoder.key(name);
        Storage.HeaderOutcome stored = storage.header(KeySpace.LIVE, key);
        if (stored instanceof Storage.Unreadable) {
            return Outcome.UNREADABLE;
        }
        if (!(stored instanceof Storage.HeaderFound found)) {
            return Outcome.DONE;
        }
        if ((found.header().flags() & Header.TOMBSTONE) != 0) {
            // A delete keeps its name until it is committed. A clear must see it, because a crash could undo it.
            bytes += name.length;
            entries.add(new Entry(name, found.header().versionHash(), found.payloadBytes(), false, null));
            return Outcome.DONE;
        }
        boolean visible = found.header().isVisibleAt(nowMillis);
        boolean readsRecord = withRecords || !visible;
        long addedBytes = name.length + (readsRecord ? found.payloadBytes() : 0L);
        if (bytes > 0 && bytes + addedBytes > storage.batchBytes(MAX_BYTES)) {
            return Outcome.FULL;
        }
        bytes += addedBytes;
        byte[] payload = readsRecord && storage.read(KeySpace.LIVE, key) instanceof Storage.Found read
                ? read.entry().payload()
                : null;
        long expiredSinceMillis = visible || payload == null
                ? -1
                : storage.guard().attempt(Work.REQUEST, key, () -> expiredSince(payload), -1L);
        if (expiredSinceMillis >= 0) {
            cursor.markExpired(expiredSinceMillis);
        } else {
            byte[] record = withRecords && payload != null && payload.length <= storage.batchBytes(MAX_RECORD_BYTES)
                    ? toWireFormat(payload)
                    : null;
            entries.add(new Entry(name, found.header().versionHash(), found.payloadBytes(), visible, record));
        }
        return Outcome.DONE;
    }

    /** The time since which a record has had no live value, or -1 if it has one or cannot be decoded. */
    private long expiredSince(byte[] payload) {
        KeyRecord record;
        try {
            record = RecordCodec.decodeStored(payload).record();
        } catch (MalformedRecordException e) {
            return -1;
        }
        long latestExpiryMillis = 0;
        for (Sibling sibling : record.siblings()) {
            if (sibling.content().isLiveAt(nowMillis)) {
                return -1;
            }
            latestExpiryMillis = Math.max(latestExpiryMillis, sibling.content().expiryMillis());
        }
        return Math.min(latestExpiryMillis, nowMillis);
    }

    private static byte @Nullable [] toWireFormat(byte[] payload) {
        try {
            return RecordCodec.wireFormOf(payload).toByteArray();
        } catch (MalformedRecordException e) {
            return null;
        }
    }

    /** The first keys that {@link #run} is going to look up, for the prefetcher. */
    List<Key> keysToLookUp(NameCursor cursor) {
        List<Key> keys = new ArrayList<>();
        while (work < storage.scaled(MAX_WORK) && keys.size() < limit) {
            NameCursor.Step step = cursor.next();
            if (step == NameCursor.Step.END || step == NameCursor.Step.DAMAGED) {
                break;
            }
            work += workOf(step);
            if (step == NameCursor.Step.NAME) {
                keys.add(decoder.key(cursor.name()));
            }
        }
        return keys;
    }

    private static int workOf(NameCursor.Step step) {
        return step == NameCursor.Step.NAME ? LOOKUP_WORK : step == NameCursor.Step.JUMPED ? JUMP_WORK : 1;
    }

    /**
     * The keys whose records {@link #run} may read, for the prefetcher. Keys that may have expired do not count towards
     * the limit, because they will probably not enter the page.
     */
    List<Key> keysToPrefetch(NameCursor cursor) {
        List<Key> keys = new ArrayList<>();
        int visibleCount = 0;
        while (work < storage.scaled(MAX_WORK) && bytes < MAX_BYTES && visibleCount < limit) {
            NameCursor.Step step = cursor.next();
            if (step == NameCursor.Step.END || step == NameCursor.Step.DAMAGED) {
                break;
            }
            work += workOf(step);
            Key key = step == NameCursor.Step.NAME ? decoder.key(cursor.name()) : null;
            if (key != null && storage.header(KeySpace.LIVE, key) instanceof Storage.HeaderFound found) {
                boolean visibleByHeader = found.header().isVisibleAt(nowMillis);
                visibleCount += visibleByHeader ? 1 : 0;
                if (withRecords || !visibleByHeader) {
                    keys.add(key);
                    bytes += found.payloadBytes();
                }
            }
        }
        return keys;
    }
}
