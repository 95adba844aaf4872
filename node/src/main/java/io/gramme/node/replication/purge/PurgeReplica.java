package io.gramme.node.replication.purge;

import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversReport;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckResult;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemState;
import io.gramme.node.cluster.transport.PurgeMessage.PurgedKey;
import io.gramme.node.store.causality.ActorMarker;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.ContextCodec;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.KeyRecord.Trimmed;
import io.gramme.node.store.causality.LedgerEntry;
import io.gramme.node.store.causality.LedgerEntry.Kind;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.PurgeLedgerCodec;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.node.store.storage.Storage.HeaderFound;
import io.gramme.node.store.storage.Storage.OnDurable;
import io.gramme.node.store.storage.Storage.Reservation;
import io.gramme.node.store.storage.Storage.Reserved;
import io.gramme.node.store.storage.Storage.Unreadable;
import io.gramme.ring.Key;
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
    private final IntPredicate hasUnpushedData;
    private final PurgeHorizon horizons;
    private final Folds folds;
    private RecordStore records;
    private Runnable onFolded = () -> {};
    private BiPredicate<Key, StoredRecord> mayPurgeStrong = (key, stored) -> false;

    /** @param hasUnpushedData whether this node has data of a partition, in any key space, that its owners may lack */
    PurgeReplica(Clock clock, PurgeLedger ledger, RecordStore records, IntPredicate hasUnpushedData) {
        this(clock, ledger, records, hasUnpushedData, PurgeHorizon.NONE);
    }

    /** @param horizons determine which records may have been purged */
    PurgeReplica(
            Clock clock, PurgeLedger ledger, RecordStore records, IntPredicate hasUnpushedData, PurgeHorizon horizons) {
        this.horizons = horizons;
        this.hasUnpushedData = hasUnpushedData;
        this.clock = clock;
        this.folds = new Folds(clock);
        this.ledger = ledger;
        this.records = records;
    }

    /** Switches to a new node identity. The underlying storage is unchanged. */
    void switchIdentity(RecordStore newRecords) {
        records = newRecords;
    }

    void setFoldListener(Runnable listener) {
        onFolded = listener;
    }

    /** Sets the time by which folds judge the age of receipts. */
    void useFoldClock(LongSupplier foldMillis) {
        folds.useFoldClock(foldMillis);
    }

    /** Sets the rule for the records of strong keys. */
    void setStrongPurgeRule(BiPredicate<Key, StoredRecord> rule) {
        mayPurgeStrong = rule;
    }

    KeyGuard guard() {
        return records.storage().guard();
    }

    Prefetcher prefetcher() {
        return ledger.prefetcher();
    }

    /** Returns this node's state of an item, without changing anything. */
    PurgeItemState evaluate(PurgeItem item) {
        return evaluate(item, false);
    }

    private PurgeItemState evaluate(PurgeItem item, boolean prepared) {
        Storage storage = records.storage();
        Storage.HeaderOutcome outcome = storage.header(KeySpace.LIVE, item.key());
        if (outcome instanceof Unreadable || !records.allows(item.key(), ReplicaUse.CONFIRM_PURGE)) {
            return PurgeItemState.NOT_NOW;
        }
        PurgeItemState foldState = folds.evaluate(records, item, prepared);
        if (foldState != null) {
            return foldState;
        }
        if (!(outcome instanceof HeaderFound found) || found.header().versionHash() != item.versionHash()) {
            return isDone(item) ? PurgeItemState.PURGED : PurgeItemState.OTHER;
        }
        if (storage.checkDurability(KeySpace.LIVE, item.key(), durability -> {}) == null) {
            return PurgeItemState.NOT_NOW;
        }
        if (!item.trim() && !item.key().isStrong() && (found.header().flags() & Header.TOMBSTONE) != 0) {
            return PurgeItemState.SAME;
        }
        if (!(records.lookup(KeySpace.LIVE, item.key()) instanceof RecordStore.Present present)) {
            return PurgeItemState.NOT_NOW;
        }
        if (item.key().isStrong()) {
            return mayPurgeStrong.test(item.key(), present.stored()) ? PurgeItemState.SAME : PurgeItemState.OTHER;
        }
        KeyRecord record = present.stored().record();
        boolean eligible = item.trim() ? isTrimmable(record) : PurgeRules.isDead(record, clock.wallMillis());
        return eligible ? PurgeItemState.SAME : PurgeItemState.OTHER;
    }

    /** A version that was only trimmed does not count as purged, and the reverse. */
    private boolean isDone(PurgeItem item) {
        LedgerEntry entry = ledger.isPurgedVersion(item.key(), item.versionHash())
                ? records.readLedger(item.key()).entry()
                : null;
        return entry != null && (entry.kind() == Kind.TRIMMED) == item.trim();
    }

    /**
     * Purges an item that every owner has agreed to, if its version is unchanged.
     *
     * @param onDone called once, after any change is fsynced; never if the node stops first
     */
    void apply(PurgeItem item, Consumer<PurgeItemState> onDone) {
        PurgeItemState state = evaluate(item, true);
        if (state != PurgeItemState.SAME) {
            onDone.accept(state);
        } else if (!purgeItem(item, durability -> onDone.accept(PurgeItemState.PURGED))) {
            onDone.accept(PurgeItemState.NOT_NOW);
        }
    }

    private boolean purgeItem(PurgeItem item, OnDurable onDurable) {
        if (!(records.lookup(KeySpace.LIVE, item.key()) instanceof RecordStore.Present present)) {
            return false;
        }
        StoredRecord stored = present.stored();
        if (!item.trim()) {
            return commitPurge(item, LedgerEntry.ofPurged(stored.record()), null, onDurable);
        }
        // Folding and trimming take separate rounds: an owner that misses the fold needs the vector to drop the shares.
        StoredRecord folded = folds.foldedRecord(records, item);
        if (folded != null) {
            return storeFolded(item.key(), folded, onDurable);
        }
        Trimmed trimmed = isTrimmable(stored.record()) ? stored.record().trimmed() : null;
        if (trimmed == null) {
            return false;
        }
        StoredRecord trimmedRecord = new StoredRecord(markerAfter(stored.marker(), trimmed), trimmed.record());
        return commitPurge(item, new LedgerEntry(Kind.TRIMMED, trimmed.removed()), trimmedRecord, onDurable);
    }

    private boolean isTrimmable(KeyRecord record) {
        return PurgeRules.isTrimmable(record, records.storage().scaled(Header.MAX_UNTRIMMED_ENTRIES));
    }

    private boolean storeFolded(Key key, StoredRecord folded, OnDurable onDurable) {
        Entry entry = records.entryOf(folded);
        Reservation reservation = reserve(KeySpace.LIVE, key, entry.payload().length);
        if (reservation != null) {
            records.store(reservation, ChangeCause.PURGE, key, entry, onDurable);
            onFolded.run();
        }
        return reservation != null;
    }

    /** Clears the marker of an actor that was trimmed from the vector, so that its counter cannot restart. */
    private static @Nullable ActorMarker markerAfter(@Nullable ActorMarker marker, Trimmed trimmed) {
        boolean removed = marker != null && trimmed.removed().vector().counter(marker.actor()) > 0;
        return removed ? null : marker;
    }

    private boolean commitPurge(
            PurgeItem item, LedgerEntry entry, @Nullable StoredRecord replacement, OnDurable onDurable) {
        Entry ledgerEntry = ledger.entryOf(item.key(), entry, item.versionHash());
        Entry liveEntry = replacement == null ? null : records.entryOf(replacement);
        Reservation ledgerReservation = reserve(KeySpace.LEDGER, item.key(), ledgerEntry.payload().length);
        int liveBytes = liveEntry == null ? 0 : liveEntry.payload().length;
        Reservation liveReservation = ledgerReservation == null ? null : reserve(KeySpace.LIVE, item.key(), liveBytes);
        if (ledgerReservation == null || liveReservation == null) {
            if (ledgerReservation != null) {
                records.storage().release(ledgerReservation);
            }
            return false;
        }
        ledger.store(ledgerReservation, item.key(), ledgerEntry, durability -> {});
        if (liveEntry == null) {
            records.remove(liveReservation, ChangeCause.PURGE, KeySpace.LIVE, item.key(), onDurable);
        } else {
            records.store(liveReservation, ChangeCause.PURGE, item.key(), liveEntry, onDurable);
        }
        return true;
    }

    private @Nullable Reservation reserve(KeySpace space, Key key, int bytes) {
        return records.storage().reserveForCleanup(space, key, bytes) instanceof Reserved reservation
                ? reservation.reservation()
                : null;
    }

    /**
     * Removes the versions that another owner has purged, and adopts the ledger entry of their key.
     *
     * @return {@code PURGED} if this node held no such version
     */
    PurgeItemState onNotice(PurgedKey purged) {
        RecordStore.Lookup lookup = records.lookup(KeySpace.LIVE, purged.key());
        if (lookup instanceof RecordStore.Missing) {
            boolean synced = records.storage().checkDurability(KeySpace.LIVE, purged.key(), durability -> {}) != null;
            return synced ? PurgeItemState.PURGED : PurgeItemState.NOT_NOW;
        }
        if (!(lookup instanceof RecordStore.Present present)) {
            return PurgeItemState.NOT_NOW;
        }
        try {
            if (!hasPurgedVersion(present.stored().record(), PurgeLedgerCodec.decode(purged.entry()))) {
                return PurgeItemState.PURGED;
            }
        } catch (MalformedRecordException e) {
            return PurgeItemState.NOT_NOW;
        }
        return ledger.adopt(records, purged.key(), purged.versionHash(), purged.entry())
                ? PurgeItemState.OTHER
                : PurgeItemState.NOT_NOW;
    }

    /** A last-writer-wins tombstone is left to an ordinary purge, because its timestamp may be superseding a write. */
    private static boolean hasPurgedVersion(KeyRecord record, LedgerEntry purged) {
        if (record.strong() != null) {
            return purged.covers(LedgerEntry.ofPurged(record));
        }
        boolean lww = record.mode() == SiblingsMode.LWW;
        return record.siblings().stream()
                .anyMatch(each -> purged.context().covers(each.dot())
                        && !(lww && each.content().tombstone()));
    }

    long horizon(int partition) {
        return horizons.newest(partition);
    }

    /** Returns this node's knowledge of a record that may predate a purge, without changing anything. */
    PurgeCheckResult checkPurged(int partition, PurgeCheckItem item) {
        Storage.HeaderOutcome outcome = records.storage().header(KeySpace.LIVE, item.key());
        if (outcome instanceof Unreadable) {
            return PurgeCheckResult.NOT_NOW;
        }
        boolean isStored = outcome instanceof HeaderFound;
        if (outcome instanceof HeaderFound found && found.header().versionHash() == item.versionHash()) {
            return checkKnown(item);
        }
        if (isStored && item.key().isStrong()) {
            // Positions decide which of the two records stays.
            return checkKnown(item);
        }
        if (isStored && item.dots().length == 0) {
            return PurgeCheckResult.OTHER;
        }
        if (isStored && records.lookup(KeySpace.LIVE, item.key()) instanceof RecordStore.Present present) {
            if (covers(present.stored().record(), item)) {
                return checkKnown(item);
            }
        } else if (isStored) {
            return checkUnreadable(partition, item);
        }
        return checkUnknown(partition, item);
    }

    /**
     * The repair of a corrupt record may wait for the sender's copy, so the check must not wait for that repair. The
     * record may have covered the item, so only the ledger, and not the horizon, is evidence of a purge.
     */
    private PurgeCheckResult checkUnreadable(int partition, PurgeCheckItem item) {
        if (records.storage().read(KeySpace.LIVE, item.key()) instanceof Unreadable failed && failed.corrupt()) {
            PurgeCheckResult result = checkUnknown(partition, item);
            return result == PurgeCheckResult.BEHIND_HORIZON ? PurgeCheckResult.NEW : result;
        }
        return PurgeCheckResult.NOT_NOW;
    }

    /**
     * A copy that is itself from a backup abstains, because it may hold the same purged record. It does not refuse, so
     * the check also ends if all owners were restored.
     */
    private PurgeCheckResult checkKnown(PurgeCheckItem item) {
        return records.allows(item.key(), ReplicaUse.WITNESS) ? PurgeCheckResult.KNOWN : PurgeCheckResult.NEW;
    }

    private PurgeCheckResult checkUnknown(int partition, PurgeCheckItem item) {
        // A trim counts too: the shorter vector no longer shows that the copy's versions were replaced.
        Storage.HeaderOutcome ledgerHeader = ledger.header(item.key());
        if (ledgerHeader instanceof Unreadable) {
            return PurgeCheckResult.NOT_NOW;
        }
        if (ledgerHeader instanceof HeaderFound found
                && item.hlc() <= found.header().hlc()) {
            if (item.key().isStrong() || item.hlc() <= horizons.newest(partition)) {
                return PurgeCheckResult.PURGED;
            } else if (item.dots().length == 0) {
                return PurgeCheckResult.OTHER;
            } else if (!isConcurrentWithPurge(item)) {
                return PurgeCheckResult.PURGED;
            }
        }
        // A strong key's record that was never chosen can have a later timestamp than the tombstone that outranked it.
        long horizon = horizons.newest(partition);
        boolean mayBePurged = records.allows(item.key(), ReplicaUse.REPORT_ABSENCE)
                && (item.key().isStrong() ? horizon > 0 : item.hlc() <= horizon);
        return mayBePurged ? PurgeCheckResult.BEHIND_HORIZON : PurgeCheckResult.NEW;
    }

    /** A purge skips members that are down, whose hints may be the only copies of concurrent writes. */
    private boolean isConcurrentWithPurge(PurgeCheckItem item) {
        LedgerEntry entry = ledger.read(item.key()).entry();
        return entry != null && entry.kind() == Kind.PURGED && !covers(entry.asRecord(), item);
    }

    private static boolean covers(KeyRecord record, PurgeCheckItem item) {
        try {
            return record.context().covers(ContextCodec.read(new ByteSource(item.dots(), 0)));
        } catch (MalformedRecordException e) {
            return false;
        }
    }

    /** Reports the data that this node holds of a partition. Unreadable data counts as held. */
    LeftoversReport report(int partition, boolean isOwner) {
        boolean unpushed = hasUnpushedData.test(partition) || (!isOwner && hasEntries(KeySpace.LIVE, partition));
        return new LeftoversReport(hasEntries(KeySpace.HINT, partition), unpushed);
    }

    private boolean hasEntries(KeySpace space, int partition) {
        return !records.storage().isEmpty(space, partition);
    }
}
