package io.gramme.node.replication.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversReport;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemState;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.ActorMarker;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LedgerEntry;
import io.gramme.node.store.causality.PurgeLedgerCodec;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.DocumentEditor;
import io.gramme.node.store.document.Folding;
import io.gramme.node.store.document.InvalidPatchException;
import io.gramme.node.store.document.Patch;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.LedgerRead;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.TrustedRecords;
import io.gramme.node.store.storage.memory.MemoryStorage;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** An owner's side of a purge, over a store that loses unsynced writes. */
class PurgeReplicaTest {
    private static final Partitions PARTITIONS = new Partitions(16);
    private static final Key KEY = Key.of("cart", "anna");
    private static final int PARTITION = PARTITIONS.of(KEY.hash());
    private static final int SELF = 3;
    private static final SipHash TREE_KEY = SipHash.withKey(1, 2);
    private static final long RETENTION_MILLIS = 60_000;

    private final SimLoop loop = new SimLoop();
    private final SimClock clock = new SimClock(loop);
    private final SimExecutor shard = new SimExecutor(loop, "shard");
    private MemoryStorage storage = new MemoryStorage(PARTITIONS, loops(), MemoryStorage.Limits.GENEROUS);
    private boolean hasUnpushedWrites;
    private PurgeLedger ledger = new PurgeLedger(storage, PARTITIONS, clock, RETENTION_MILLIS);
    private RecordStore records = newRecordStore();
    private PurgeReplica replica = newReplica();

    private MemoryStorage.Loops loops() {
        return new MemoryStorage.Loops(shard, new SimExecutor(loop, "log"), (message, cause) -> {
            throw new AssertionError(message, cause);
        });
    }

    private RecordStore newRecordStore() {
        return TrustedRecords.of(storage, new ActorIdentity(SELF, 0, 0), TREE_KEY, ledger);
    }

    private PurgeReplica newReplica() {
        return new PurgeReplica(clock, ledger, records, partition -> hasUnpushedWrites);
    }

    /** Simulates a crash, which loses all unsynced writes. */
    private void crash() {
        storage = storage.restarted(loops());
        ledger = new PurgeLedger(storage, PARTITIONS, clock, RETENTION_MILLIS);
        records = newRecordStore();
        replica = newReplica();
    }

    private static KeyRecord record(Content content) {
        Dot dot = new Dot(Actor.of(1, 0, 1), 1);
        long hlc = HybridClock.of(SimClock.START_MILLIS);
        return new KeyRecord(
                CausalContext.of(dot, hlc),
                List.of(new Sibling(dot, hlc, content, null, List.of())),
                SiblingsMode.KEEP,
                List.of());
    }

    private static KeyRecord tombstone() {
        return record(Content.deletion(SimClock.START_MILLIS));
    }

    private static Content value() {
        return Content.value(ValueBytes.of("v"), "text/plain", SimClock.START_MILLIS);
    }

    private void store(StoredRecord stored) {
        Storage.Entry entry = records.entryOf(stored);
        Storage.Reserved reserved =
                (Storage.Reserved) records.storage().reserve(Storage.WriteKind.ORDINARY, entry.payload().length);
        records.store(reserved.reservation(), ChangeCause.CLIENT, KEY, entry, durability -> {});
    }

    private void awaitSync() {
        loop.runFor(Duration.ofSeconds(1));
    }

    private PurgeItem item(KeyRecord record, boolean trim) {
        return new PurgeItem(KEY, records.versionHash(record), trim);
    }

    private PurgeItemState evaluate(PurgeItem item) {
        return replica.evaluate(item);
    }

    private List<PurgeItemState> apply(PurgeItem item) {
        List<PurgeItemState> results = new ArrayList<>();
        replica.apply(item, results::add);
        awaitSync();
        return results;
    }

    private @Nullable StoredRecord storedRecord() {
        return records.lookup(KeySpace.LIVE, KEY) instanceof RecordStore.Present storedRecord
                ? storedRecord.stored()
                : null;
    }

    @Test
    void agreesOnlyToFsyncedRecords() {
        store(StoredRecord.unmarked(tombstone()));
        PurgeItem item = item(tombstone(), false);
        assertThat(evaluate(item)).isEqualTo(PurgeItemState.NOT_NOW);
        awaitSync();
        assertThat(evaluate(item)).isEqualTo(PurgeItemState.SAME);
    }

    /** Stores a counter with one share for each of several actors, and returns the item that folds it. */
    private PurgeItem storeCounter(int shares) throws InvalidPatchException {
        Patch increment = Patch.parse(Patch.Format.OPERATIONS, ValueBytes.of("{\"inc\":{\"\":1}}"));
        long nowMillis = SimClock.START_MILLIS;
        KeyRecord record = KeyRecord.empty(SiblingsMode.KEEP);
        for (int i = 1; i <= shares; i++) {
            DocumentEditor editor = new DocumentEditor(record, Actor.of(1, 0, i), nowMillis, true);
            editor.apply(new DocumentEditor.Edit(increment, null, null, 0, 1_000), HybridClock.of(nowMillis) + 2 * i);
            record = editor.buildRecord();
        }
        store(StoredRecord.unmarked(record));
        return new PurgeItem(KEY, Folding.digest(record, nowMillis), true);
    }

    @Test
    void agreesToFoldABusyDocumentOnceItsDigestIsFsynced() throws InvalidPatchException {
        PurgeItem fold = storeCounter(40);
        assertThat(evaluate(fold)).isEqualTo(PurgeItemState.NOT_NOW);
        awaitSync();

        storeCounter(41);

        assertThat(evaluate(fold)).isEqualTo(PurgeItemState.SAME);
    }

    @Test
    void completesAnAgreedFoldWhileALaterPatchWaitsForItsFsync() throws InvalidPatchException {
        PurgeItem fold = storeCounter(40);
        awaitSync();
        assertThat(evaluate(fold)).isEqualTo(PurgeItemState.SAME);

        storeCounter(41);

        assertThat(apply(fold)).containsExactly(PurgeItemState.PURGED);
        assertThat(apply(fold)).as("the fold has changed the digest").containsExactly(PurgeItemState.OTHER);
    }

    @Test
    void doesNotAgreeToPurgeAReadableValue() {
        KeyRecord expiring = record(value().expiringAt(clock.wallMillis() + 5_000));
        store(StoredRecord.unmarked(expiring));
        awaitSync();
        assertThat(evaluate(item(expiring, false)))
                .as("not yet expired by this node's clock")
                .isEqualTo(PurgeItemState.OTHER);
        loop.runFor(Duration.ofSeconds(5));
        assertThat(evaluate(item(expiring, false))).isEqualTo(PurgeItemState.SAME);
        assertThat(evaluate(new PurgeItem(KEY, 5, false))).as("another version").isEqualTo(PurgeItemState.OTHER);
    }

    @Test
    void addsRemovedRecordsToTheLedger() {
        store(StoredRecord.unmarked(tombstone()));
        awaitSync();
        assertThat(apply(item(tombstone(), false))).containsExactly(PurgeItemState.PURGED);
        assertThat(storedRecord()).isNull();
        assertThat(Objects.requireNonNull(records.purgedRecord(KEY)).context())
                .isEqualTo(tombstone().context());
        assertThat(apply(item(tombstone(), false))).as("repeated request").containsExactly(PurgeItemState.PURGED);
        crash();
        assertThat(evaluate(item(tombstone(), false))).isEqualTo(PurgeItemState.PURGED);
    }

    @Test
    void removesNothingThatChangedSinceItAgreed() {
        store(StoredRecord.unmarked(tombstone()));
        awaitSync();
        assertThat(evaluate(item(tombstone(), false))).isEqualTo(PurgeItemState.SAME);
        Dot other = new Dot(Actor.of(2, 0, 1), 1);
        KeyRecord newWrite = new KeyRecord(
                CausalContext.of(other, 5),
                List.of(new Sibling(other, 5, value(), null, List.of())),
                SiblingsMode.KEEP,
                List.of());
        records.receive(Storage.WriteKind.ORDINARY, ChangeCause.REPAIR, KEY, newWrite, durability -> {});
        awaitSync();
        assertThat(apply(item(tombstone(), false))).containsExactly(PurgeItemState.OTHER);
        assertThat(Objects.requireNonNull(storedRecord()).record().siblings()).hasSize(2);
    }

    @Test
    void theNextRoundRemovesARecordThatIsAlreadyInTheLedger() {
        store(StoredRecord.unmarked(tombstone()));
        Storage.Entry entry = ledger.entryOf(
                KEY, new LedgerEntry(LedgerEntry.Kind.PURGED, tombstone().context()), records.versionHash(tombstone()));
        Storage.Reserved reserved =
                (Storage.Reserved) storage.reserve(Storage.WriteKind.RELIEF, entry.payload().length);
        ledger.store(reserved.reservation(), KEY, entry, durability -> {});
        awaitSync();
        assertThat(evaluate(item(tombstone(), false)))
                .as("a crash between the ledger write and the removal")
                .isEqualTo(PurgeItemState.SAME);
        apply(item(tombstone(), false));
        assertThat(storedRecord()).isNull();
    }

    /** Enough actors for the clock to be trimmed; only one of them has a live version. */
    private static KeyRecord recordWithLongClock(long ownActor) {
        KeyRecord record = KeyRecord.empty(SiblingsMode.KEEP);
        CausalContext context = CausalContext.of(new Dot(ownActor, 1), 1);
        for (int i = 0; i < 220; i++) {
            context = context.with(new Dot(Actor.of(7, 0, i + 1), 1), i + 2);
        }
        Dot liveDot = new Dot(Actor.of(7, 0, 1), 1);
        return new KeyRecord(
                context, List.of(new Sibling(liveDot, 2, value(), null, List.of())), record.mode(), List.of());
    }

    @Test
    void trimsActorsWithoutLiveVersionsAndTheirMarkerFromALongClock() {
        ActorMarker ownMarker = new ActorIdentity(SELF, 0, 0).newMarker(9);
        KeyRecord untrimmed = recordWithLongClock(ownMarker.actor());
        store(new StoredRecord(ownMarker, untrimmed));
        awaitSync();
        assertThat(apply(item(untrimmed, true))).containsExactly(PurgeItemState.PURGED);
        StoredRecord trimmed = Objects.requireNonNull(storedRecord());
        assertThat(trimmed.record().context().vector().size()).isEqualTo(1);
        assertThat(trimmed.record().siblings()).isEqualTo(untrimmed.siblings());
        assertThat(trimmed.marker())
                .as("otherwise the actor would reuse its first dot")
                .isNull();
        assertThat(apply(item(untrimmed, true))).containsExactly(PurgeItemState.PURGED);
        assertThat(apply(item(untrimmed, false))).as("a trim is no purge").containsExactly(PurgeItemState.OTHER);
    }

    @Test
    void aShortClockIsNotTrimmed() {
        store(StoredRecord.unmarked(record(value())));
        awaitSync();
        assertThat(evaluate(item(record(value()), true))).isEqualTo(PurgeItemState.OTHER);
    }

    @Test
    void anAdoptedLedgerEntryPurgesTheLocalRecord() throws Exception {
        store(StoredRecord.unmarked(tombstone()));
        awaitSync();
        byte[] ledgerEntry = PurgeLedgerCodec.encode(
                new LedgerEntry(LedgerEntry.Kind.PURGED, tombstone().context()));
        assertThat(ledger.adopt(records, KEY, 5, new byte[] {9, 9})).isFalse();
        assertThat(ledger.adopt(records, KEY, records.versionHash(tombstone()), ledgerEntry))
                .isTrue();
        awaitSync();
        assertThat(storedRecord()).isNull();
        KeyRecord delayedCopy = RecordCodec.decode(RecordCodec.encode(tombstone()));
        records.receive(Storage.WriteKind.ORDINARY, ChangeCause.REPAIR, KEY, delayedCopy, durability -> {});
        assertThat(storedRecord()).isNull();
    }

    @Test
    void aMemberReportsHintsStrayDataAndUnpushedWrites() {
        assertThat(replica.report(PARTITION, false).isClean()).isTrue();
        store(StoredRecord.unmarked(tombstone()));
        assertThat(replica.report(PARTITION, true).isClean()).isTrue();
        assertThat(replica.report(PARTITION, false)).isEqualTo(new LeftoversReport(false, true));
        hasUnpushedWrites = true;
        assertThat(replica.report(PARTITION, true)).isEqualTo(new LeftoversReport(false, true));
        hasUnpushedWrites = false;
        Storage.Entry hint = records.entryOf(StoredRecord.unmarked(tombstone()));
        Storage.Reserved reserved =
                (Storage.Reserved) storage.reserve(Storage.WriteKind.ORDINARY, hint.payload().length);
        storage.write(reserved.reservation(), KeySpace.HINT, KEY, hint, durability -> {});
        assertThat(replica.report(PARTITION, true)).isEqualTo(new LeftoversReport(true, false));
    }

    @Test
    void theLedgerDropsExpiredEntriesAndKeepsRenewedOnes() {
        store(StoredRecord.unmarked(tombstone()));
        awaitSync();
        apply(item(tombstone(), false));
        assertThat(ledger.scanExpired(PARTITION, null, clock.wallMillis()).expired())
                .isEmpty();
        loop.runFor(Duration.ofMillis(RETENTION_MILLIS));
        List<PurgeLedger.Expired> expired =
                ledger.scanExpired(PARTITION, null, clock.wallMillis()).expired();
        assertThat(expired).extracting(PurgeLedger.Expired::key).containsExactly(KEY);
        assertThat(expired.get(0).hlc()).isEqualTo(tombstone().hlc());
        ledger.removeExpired(expired, clock.wallMillis(), () -> {});
        awaitSync();
        assertThat(ledger.isEmpty(PARTITION)).isTrue();
        assertThat(ledger.lookup(KEY)).isEqualTo(LedgerRead.MISSING);
    }
}
