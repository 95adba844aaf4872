package io.gramme.node.replication.purge;

import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.cluster.transport.PurgeMessage.PurgedKey;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LedgerEntry;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.PurgeLedgerCodec;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.LedgerRead;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.RecordStore.LedgerLookup;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.node.store.storage.Storage.HeaderFound;
import io.gramme.node.store.storage.Storage.OnDurable;
import io.gramme.node.store.storage.Storage.Reservation;
import io.gramme.node.store.storage.Storage.Reserved;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The purge ledger of one shard: it lists purged keys so that an old copy cannot resurrect them. It is stored durably
 * in {@code KeySpace.LEDGER}, with one entry per key, and every merge consults it. An entry's index header holds the
 * version hash and newest timestamp of the purged record and the entry's expiry, so only a hit reads the log. For a
 * partition without entries, a lookup does not search the index.
 *
 * <p>While an entry is unreadable, its key accepts no merges and is not reported as absent, until {@link LedgerRepair}
 * has replaced the entry. Confined to the shard's event loop.
 */
public final class PurgeLedger implements LedgerLookup {
    /** Limits on the entries scanned and returned per event loop task. */
    private static final int MAX_SCANNED_PER_STEP = 2_048;

    static final int MAX_EXPIRED_PER_STEP = 256;

    private final Storage storage;
    private final Partitions partitions;
    private final Clock clock;
    private final long retentionMillis;

    private ObjIntConsumer<Key> onUnreadable = (key, partition) -> {};

    /** @param retentionMillis the minimum retention of an entry */
    public PurgeLedger(Storage storage, Partitions partitions, Clock clock, long retentionMillis) {
        this.storage = storage;
        this.partitions = partitions;
        this.clock = clock;
        this.retentionMillis = retentionMillis;
    }

    /** Sets the listener for the key and partition of each lookup that fails. */
    void setUnreadableListener(ObjIntConsumer<Key> listener) {
        onUnreadable = listener;
    }

    @Override
    public LedgerRead lookup(Key key) {
        LedgerRead result = read(key);
        if (result.unreadable()) {
            onUnreadable.accept(key, partitions.of(key.hash()));
        }
        return result;
    }

    /** Like {@link #lookup}, but starts no repair. */
    LedgerRead read(Key key) {
        if (isEmpty(partitions.of(key.hash())) || header(key) instanceof Storage.Absent) {
            return LedgerRead.MISSING;
        }
        try {
            return storage.read(KeySpace.LEDGER, key) instanceof Storage.Found found
                    ? LedgerRead.of(PurgeLedgerCodec.decode(found.entry().payload()))
                    : LedgerRead.UNREADABLE;
        } catch (MalformedRecordException e) {
            return LedgerRead.UNREADABLE;
        }
    }

    /** Returns an entry's index header, which survives damage to the log. */
    Storage.HeaderOutcome header(Key key) {
        return storage.header(KeySpace.LEDGER, key);
    }

    /** Returns a key's entry for other owners, or {@code null} if it is missing, unreadable or only a trim. */
    @Nullable
    PurgedKey export(Key key) {
        if (!(storage.read(KeySpace.LEDGER, key) instanceof Storage.Found found)) {
            return null;
        }
        Entry stored = found.entry();
        try {
            boolean purged = PurgeLedgerCodec.decode(stored.payload()).kind() == LedgerEntry.Kind.PURGED;
            return purged ? new PurgedKey(key, stored.header().versionHash(), stored.payload()) : null;
        } catch (MalformedRecordException e) {
            return null;
        }
    }

    /** Whether the key's last purge removed exactly this version. */
    boolean isPurgedVersion(Key key, long versionHash) {
        return !isEmpty(partitions.of(key.hash()))
                && storage.header(KeySpace.LEDGER, key) instanceof HeaderFound found
                && found.header().versionHash() == versionHash;
    }

    /** Whether a partition is known to have no entries. */
    boolean isEmpty(int partition) {
        return storage.isEmpty(KeySpace.LEDGER, partition);
    }

    Prefetcher prefetcher() {
        return storage.prefetcher();
    }

    /** Builds the stored form of an entry, merged with the key's existing entry if that is readable. */
    Entry entryOf(Key key, LedgerEntry newer, long versionHash) {
        LedgerEntry older = read(key).entry();
        LedgerEntry merged = older == null ? newer : newer.combineWith(older);
        long expiryMillis = PurgeRules.saturatedAdd(clock.wallMillis(), retentionMillis);
        return new Entry(
                new Header(versionHash, 0, merged.context().hlc(), expiryMillis), PurgeLedgerCodec.encode(merged));
    }

    /** Stores an entry from {@link #entryOf} and consumes the reservation. */
    void store(Reservation reservation, Key key, Entry entry, OnDurable onDurable) {

        storage.write(reservation, KeySpace.LEDGER, key, entry, onDurable);
    }

    /**
     * Adopts an entry from another owner's ledger during a transfer, and applies it to the local record.
     *
     * @param payload the entry as the other ledger stores it
     * @return {@code false} if the payload is malformed or the disk currently has no space
     */
    public boolean adopt(RecordStore records, Key key, long versionHash, byte[] payload) {
        LedgerEntry remoteEntry;
        try {
            remoteEntry = PurgeLedgerCodec.decode(payload);
        } catch (MalformedRecordException e) {
            return false;
        }
        Entry entry = entryOf(key, remoteEntry, versionHash);
        if (!(storage.reserve(WriteKind.RECLAIM, entry.payload().length) instanceof Reserved reserved)) {
            return false;
        }
        store(reserved.reservation(), key, entry, durability -> {});
        return mergeIntoLive(records, key, remoteEntry);
    }

    /**
     * Like {@link #adopt}, but writes no entry that this ledger already covers. It skips what only a purge by all
     * members produces, because no member holds an older copy then: trims, and the entries of last-writer-wins
     * tombstones that are still stored here, whose timestamps may be superseding a write.
     */
    boolean adoptIfMissing(RecordStore records, Key key, long versionHash, byte[] payload) {
        LedgerEntry remoteEntry;
        try {
            remoteEntry = PurgeLedgerCodec.decode(payload);
        } catch (MalformedRecordException e) {
            // Like an unreadable entry, which the other owner would not have sent.
            return true;
        }
        if (remoteEntry.kind() != LedgerEntry.Kind.PURGED || hasLwwTombstone(records, key, remoteEntry)) {
            return true;
        }
        LedgerEntry localEntry = read(key).entry();
        boolean covered = localEntry != null && localEntry.covers(remoteEntry);
        return covered ? mergeIntoLive(records, key, remoteEntry) : adopt(records, key, versionHash, payload);
    }

    private static boolean hasLwwTombstone(RecordStore records, Key key, LedgerEntry entry) {
        if (key.isStrong() || !(records.lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present)) {
            return false;
        }
        KeyRecord local = present.stored().record();
        return local.mode() == SiblingsMode.LWW
                && local.siblings().stream()
                        .anyMatch(sibling ->
                                sibling.content().tombstone() && entry.context().covers(sibling.dot()));
    }

    private boolean mergeIntoLive(RecordStore records, Key key, LedgerEntry entry) {
        return storage.guard().attempt(Work.PURGE, key, () -> removePurgedVersions(records, key, entry), false);
    }

    private static boolean removePurgedVersions(RecordStore records, Key key, LedgerEntry entry) {
        if (!(records.lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present)) {
            return true;
        }
        KeyRecord local = present.stored().record();
        KeyRecord merged = entry.merge(local, entry.asRecord());
        if (merged == null) {
            return records.remove(ChangeCause.PURGE, KeySpace.LIVE, key, durability -> {});
        }
        return merged.hasSameVersions(local) || records.replace(ChangeCause.PURGE, key, merged);
    }

    /** An entry whose retention has ended. */
    record Expired(Key key, long hlc) {}

    /**
     * The expired entries among a run of consecutive ones.
     *
     * @param resumeAfter the key after which to continue, or {@code null} at the end of the partition
     */
    record Page(
            List<Expired> expired, int scanned, @Nullable Key resumeAfter) {}

    /** Scans the next entries of a partition for those that had expired at the given wall-clock time. */
    Page scanExpired(int partition, @Nullable Key after, long cutoffMillis) {
        List<Expired> expired = new ArrayList<>();
        if (isEmpty(partition)) {
            return new Page(expired, 0, null);
        }
        int scanned = 0;
        try (Cursor cursor = storage.scan(KeySpace.LEDGER, partition, after)) {
            while (cursor.next()) {
                if (cursor.header().expiryMillis() <= cutoffMillis) {
                    expired.add(new Expired(cursor.key(), cursor.header().hlc()));
                }
                if (++scanned == storage.scaled(MAX_SCANNED_PER_STEP)
                        || expired.size() == storage.scaled(MAX_EXPIRED_PER_STEP)) {
                    return new Page(expired, scanned, cursor.key());
                }
            }
        }
        return new Page(expired, scanned, null);
    }

    /** Removes the given entries, except those that were renewed beyond the cutoff meanwhile. */
    void removeExpired(List<Expired> entries, long cutoffMillis, Runnable onEnd) {
        prefetcher()
                .forEach(
                        entries, Expired::key, Part.HEADER, entry -> removeIfExpired(entry.key(), cutoffMillis), onEnd);
    }

    private void removeIfExpired(Key key, long cutoffMillis) {
        boolean stillExpired =
                header(key) instanceof HeaderFound found && found.header().expiryMillis() <= cutoffMillis;
        if (stillExpired && storage.reserve(WriteKind.RECLAIM, 0) instanceof Reserved reserved) {
            storage.remove(reserved.reservation(), KeySpace.LEDGER, key, durability -> {});
        }
    }
}
