package io.gramme.node.replication.purge;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.cluster.transport.PurgeMessage.Holding;
import io.gramme.node.cluster.transport.PurgeMessage.HoldingsReport;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckResult;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgedKey;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.ContextCodec;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.KeyRecord.Trimmed;
import io.gramme.node.store.causality.LedgerEntry;
import io.gramme.node.store.causality.LedgerEntry.Kind;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.Marker;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.Cause;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.node.store.storage.Storage.HeaderFound;
import io.gramme.node.store.storage.Storage.OnDurable;
import io.gramme.node.store.storage.Storage.Reservation;
import io.gramme.node.store.storage.Storage.Reserved;
import io.gramme.node.store.storage.Storage.Unreadable;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves purge requests, both as an owner and as a member that may hold old copies. Confined to the shard's event loop.
 *
 * <p>The ledger entry is written before the removal, in the same event loop task and the same log, so a removed record
 * is in the ledger after any crash. A record that is both in the ledger and still stored counts as stored, so the next
 * round completes its purge.
 */
final class PurgeReplica {
    private final Clock clock;
    private final PurgeLedger ledger;
    private final IntPredicate unsettled;
    private final PurgeHorizon horizons;
    private final Folds folds;
    private RecordStore records;
    private Runnable onFolded = () -> {};
    private BiPredicate<Key, StoredRecord> mayPurgeStrong = (key, stored) -> false;

    /** @param unsettled whether this node has data of a partition, in any key space, that its owners may lack */
    PurgeReplica(Clock clock, PurgeLedger ledger, RecordStore records, IntPredicate unsettled) {
        this(clock, ledger, records, unsettled, PurgeHorizon.NONE);
    }

    /** @param horizons determine which records may have been purged */
    PurgeReplica(Clock clock, PurgeLedger ledger, RecordStore records, IntPredicate unsettled, PurgeHorizon horizons) {
        this.horizons = horizons;
        this.unsettled = unsettled;
        this.clock = clock;
        this.folds = new Folds(clock);
        this.ledger = ledger;
        this.records = records;
    }

    /** Switches to a new node identity. The underlying storage is unchanged. */
    void actAs(RecordStore newRecords) {
        records = newRecords;
    }

    void onFolded(Runnable listener) {
        onFolded = listener;
    }

    /** Sets the time by which folds judge the age of receipts. */
    void foldAt(LongSupplier foldMillis) {
        folds.useFoldClock(foldMillis);
    }

    /** Sets the rule for the records of strong keys. */
    void mayPurgeStrong(BiPredicate<Key, StoredRecord> rule) {
        mayPurgeStrong = rule;
    }

    /** Returns this node's state of each item, without changing anything. */
    List<Holding> evaluate(List<PurgeItem> items) {
        return items.stream().map(this::evaluate).toList();
    }

    private Holding evaluate(PurgeItem item) {
        Storage storage = records.storage();
        Storage.HeaderOutcome outcome = storage.header(Space.LIVE, item.key());
        if (outcome instanceof Unreadable || !records.allows(item.key(), ReplicaUse.CONFIRM_PURGE)) {
            return Holding.NOT_NOW;
        }
        Holding ofFold = folds.evaluate(records, item);
        if (ofFold != null) {
            return ofFold;
        }
        if (!(outcome instanceof HeaderFound found) || found.header().versionHash() != item.versionHash()) {
            return ledger.lists(item.key(), item.versionHash()) ? Holding.LISTED : Holding.OTHER;
        }
        if (storage.settled(Space.LIVE, item.key(), durability -> {}) == null) {
            return Holding.NOT_NOW;
        }
        if (!item.trim() && !item.key().isStrong() && (found.header().flags() & Header.TOMBSTONE) != 0) {
            return Holding.SAME;
        }
        if (!(records.lookup(Space.LIVE, item.key()) instanceof RecordStore.Held held)) {
            return Holding.NOT_NOW;
        }
        if (item.key().isStrong()) {
            return mayPurgeStrong.test(item.key(), held.stored()) ? Holding.SAME : Holding.OTHER;
        }
        KeyRecord record = held.stored().record();
        boolean agrees = item.trim() ? PurgeRules.isTrimmable(record) : PurgeRules.isDead(record, clock.wallMillis());
        return agrees ? Holding.SAME : Holding.OTHER;
    }

    /**
     * Purges each item whose version is unchanged.
     *
     * @param onDone called once, after all changes are fsynced; never if the node stops first
     */
    void apply(List<PurgeItem> items, Consumer<List<Holding>> onDone) {
        Waiting waiting = new Waiting(onDone);
        for (PurgeItem item : items) {
            Holding holding = evaluate(item);
            if (holding == Holding.SAME) {
                waiting.pending++;
                holding = purgeItem(item, durability -> waiting.countDown()) ? Holding.LISTED : Holding.NOT_NOW;
                waiting.pending -= holding == Holding.NOT_NOW ? 1 : 0;
            }
            waiting.holdings.add(holding);
        }
        waiting.countDown();
    }

    private static final class Waiting {
        final List<Holding> holdings = new ArrayList<>();
        int pending = 1;
        private final Consumer<List<Holding>> onDone;

        Waiting(Consumer<List<Holding>> onDone) {
            this.onDone = onDone;
        }

        void countDown() {
            if (--pending == 0) {
                onDone.accept(holdings);
            }
        }
    }

    private boolean purgeItem(PurgeItem item, OnDurable onDurable) {
        if (!(records.lookup(Space.LIVE, item.key()) instanceof RecordStore.Held held)) {
            return false;
        }
        StoredRecord stored = held.stored();
        if (!item.trim()) {
            return list(item, LedgerEntry.purging(stored.record()), null, onDurable);
        }
        // Folding and trimming take separate rounds: an owner that misses the fold needs the vector to drop the shares.
        StoredRecord folded = folds.folded(records, item);
        if (folded != null) {
            return storeFolded(item.key(), folded, onDurable);
        }
        Trimmed trimmed =
                PurgeRules.isTrimmable(stored.record()) ? stored.record().trimmed() : null;
        if (trimmed == null) {
            return false;
        }
        StoredRecord shorter = new StoredRecord(markerAfter(stored.marker(), trimmed), trimmed.record());
        return list(item, new LedgerEntry(Kind.TRIMMED, trimmed.removed()), shorter, onDurable);
    }

    private boolean storeFolded(Key key, StoredRecord folded, OnDurable onDurable) {
        Entry entry = records.entryOf(folded);
        Reservation reservation = reserve(entry.payload().length);
        if (reservation != null) {
            records.store(reservation, Cause.PURGE, key, entry, onDurable);
            onFolded.run();
        }
        return reservation != null;
    }

    /** Clears the marker of an actor that was trimmed from the vector, so that its counter cannot restart. */
    private static @Nullable Marker markerAfter(@Nullable Marker marker, Trimmed trimmed) {
        boolean removed = marker != null && trimmed.removed().vector().counter(marker.actor()) > 0;
        return removed ? null : marker;
    }

    private boolean list(PurgeItem item, LedgerEntry entry, @Nullable StoredRecord left, OnDurable onDurable) {
        Entry listed = ledger.entryOf(item.key(), entry, item.versionHash());
        Entry kept = left == null ? null : records.entryOf(left);
        Reservation one = reserve(listed.payload().length);
        Reservation other = one == null ? null : reserve(kept == null ? 0 : kept.payload().length);
        if (one == null || other == null) {
            if (one != null) {
                records.storage().release(one);
            }
            return false;
        }
        ledger.store(one, item.key(), listed, durability -> {});
        if (kept == null) {
            records.remove(other, Cause.PURGE, Space.LIVE, item.key(), onDurable);
        } else {
            records.store(other, Cause.PURGE, item.key(), kept, onDurable);
        }
        return true;
    }

    private @Nullable Reservation reserve(int bytes) {
        return records.storage().reserve(WriteKind.RELIEF, bytes) instanceof Reserved reservation
                ? reservation.reservation()
                : null;
    }

    /**
     * Removes the versions that another owner has purged, and adopts the ledger entries of the keys concerned.
     *
     * @return for each key, {@code LISTED} if this node held no such version
     */
    List<Holding> onNotice(List<PurgedKey> keys) {
        return keys.stream().map(this::onNotice).toList();
    }

    private Holding onNotice(PurgedKey purged) {
        RecordStore.Lookup lookup = records.lookup(Space.LIVE, purged.key());
        if (lookup instanceof RecordStore.Missing) {
            boolean synced = records.storage().settled(Space.LIVE, purged.key(), durability -> {}) != null;
            return synced ? Holding.LISTED : Holding.NOT_NOW;
        }
        if (!(lookup instanceof RecordStore.Held held)) {
            return Holding.NOT_NOW;
        }
        try {
            if (!holdsPurged(held.stored().record(), PurgeLedgerCodec.decode(purged.entry()))) {
                return Holding.LISTED;
            }
        } catch (MalformedRecordException malformed) {
            return Holding.NOT_NOW;
        }
        return ledger.adopt(records, purged.key(), purged.versionHash(), purged.entry())
                ? Holding.OTHER
                : Holding.NOT_NOW;
    }

    /** A last-writer-wins tombstone is left to an ordinary purge, because its timestamp may be superseding a write. */
    private static boolean holdsPurged(KeyRecord record, LedgerEntry purged) {
        if (record.strong() != null) {
            return purged.covers(LedgerEntry.purging(record));
        }
        boolean lww = record.mode() == SiblingsMode.LWW;
        return record.siblings().stream()
                .anyMatch(each -> purged.context().covers(each.dot())
                        && !(lww && each.content().tombstone()));
    }

    /** Returns this node's knowledge of records that may predate a purge, without changing anything. */
    List<PurgeCheckResult> recall(int partition, List<PurgeCheckItem> items) {
        return items.stream().map(item -> recall(partition, item)).toList();
    }

    long horizon(int partition) {
        return horizons.newest(partition);
    }

    private PurgeCheckResult recall(int partition, PurgeCheckItem item) {
        Storage.HeaderOutcome outcome = records.storage().header(Space.LIVE, item.key());
        if (outcome instanceof Unreadable) {
            return PurgeCheckResult.NOT_NOW;
        }
        boolean here = outcome instanceof HeaderFound;
        if (outcome instanceof HeaderFound found && found.header().versionHash() == item.versionHash()) {
            return known(item);
        }
        if (here && item.key().isStrong()) {
            // Positions decide which of the two records stays.
            return known(item);
        }
        if (here && item.dots().length == 0) {
            return PurgeCheckResult.OTHER;
        }
        if (here && records.lookup(Space.LIVE, item.key()) instanceof RecordStore.Held held) {
            if (covers(held.stored().record(), item)) {
                return known(item);
            }
        } else if (here) {
            return PurgeCheckResult.NOT_NOW;
        }
        return unknown(partition, item);
    }

    /**
     * A copy that is itself from a backup abstains, because it may hold the same purged record. It does not refuse, so
     * the check also ends if all owners were restored.
     */
    private PurgeCheckResult known(PurgeCheckItem item) {
        return records.allows(item.key(), ReplicaUse.WITNESS) ? PurgeCheckResult.KNOWN : PurgeCheckResult.NEW;
    }

    private PurgeCheckResult unknown(int partition, PurgeCheckItem item) {
        // A trim counts too: the shorter vector no longer shows that the copy's versions were replaced.
        Storage.HeaderOutcome listed = ledger.header(item.key());
        if (listed instanceof Unreadable) {
            return PurgeCheckResult.NOT_NOW;
        }
        if (listed instanceof HeaderFound found && item.hlc() <= found.header().hlc()) {
            return PurgeCheckResult.PURGED;
        }
        // A strong key's record that was never chosen can have a later timestamp than the tombstone that outranked it.
        long horizon = horizons.newest(partition);
        boolean mayBePurged = records.allows(item.key(), ReplicaUse.REPORT_ABSENCE)
                && (item.key().isStrong() ? horizon > 0 : item.hlc() <= horizon);
        return mayBePurged ? PurgeCheckResult.BEHIND_HORIZON : PurgeCheckResult.NEW;
    }

    private static boolean covers(KeyRecord record, PurgeCheckItem item) {
        try {
            return record.context().covers(ContextCodec.read(new ByteSource(item.dots(), 0)));
        } catch (MalformedRecordException malformed) {
            return false;
        }
    }

    /** Reports the data that this node holds of a partition. Unreadable data counts as held. */
    HoldingsReport report(int partition, boolean owner) {
        boolean unpushed = unsettled.test(partition) || (!owner && holdsAny(Space.LIVE, partition));
        return new HoldingsReport(holdsAny(Space.HINT, partition), unpushed);
    }

    private boolean holdsAny(Space space, int partition) {
        try (Cursor cursor = records.storage().scan(space, partition, null)) {
            return cursor.next() || cursor.interruption() != null;
        }
    }
}
