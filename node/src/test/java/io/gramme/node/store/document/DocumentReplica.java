package io.gramme.node.store.document;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.ActorMarker;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.CounterRangeAllocator;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LedgerEntry;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.LocalWriteResult;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.ShardActorNumbers;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.causality.Write;
import io.gramme.node.store.causality.WriteApplier;
import io.gramme.node.store.document.DocumentEditor.Applied;
import io.gramme.node.store.document.DocumentEditor.Edit;
import io.gramme.node.store.document.DocumentEditor.Refused;
import io.gramme.node.store.document.DocumentEditor.Result;
import io.gramme.node.store.document.Patch.Format;
import io.gramme.ring.FeatureLevel;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One owner's copy of one document, with its disk and purge ledger, but without a coordinator or a network. The JSON
 * that its methods take and return has single quotes in place of double quotes.
 */
final class DocumentReplica {
    static final String ABSENT = "(absent)";
    static final int MAX_BYTES = 1 << 20;

    private static final StoredRecord EMPTY_RECORD = StoredRecord.unmarked(KeyRecord.empty(SiblingsMode.KEEP));

    private final SharedClock clock;
    private final ShardActorNumbers actorNumbers = new ShardActorNumbers();
    private ActorIdentity identity;
    private StoredRecord stored = EMPTY_RECORD;
    private StoredRecord synced = EMPTY_RECORD;
    private @Nullable LedgerEntry ledgerEntry;

    /** How far this replica's timestamps are ahead of the shared clock. */
    long skewMillis;

    /** The timestamp of the last patch. */
    long lastTimestamp;

    /** The receipts that this replica's patches have evicted. */
    int evictedReceipts;

    /** The wall clock and the feature level of a group of replicas. No two of their timestamps are equal. */
    static final class SharedClock {
        long millis = 1_800_000_000_000L;
        int featureLevel = FeatureLevel.NEWEST;
        private final Set<Long> issuedTimestamps = new HashSet<>();

        private long nextTimestamp(long skewMillis, long floor) {
            long timestamp = Math.max(floor + 1, HybridClock.of(millis + skewMillis));
            while (!issuedTimestamps.add(timestamp)) {
                timestamp++;
            }
            return timestamp;
        }
    }

    DocumentReplica(int index, SharedClock clock) {
        this.clock = clock;
        this.identity = new ActorIdentity(index, 0, 0);
        actorNumbers.refill(new CounterRangeAllocator.Granted(1, 1_000_000));
    }

    static Patch parse(Format format, String json) {
        try {
            return Patch.parse(format, ValueBytes.of(json.replace('\'', '"')));
        } catch (InvalidPatchException e) {
            throw new AssertionError(json, e);
        }
    }

    static Edit edit(Patch patch, @Nullable CausalContext context, @Nullable PatchTag tag) {
        return new Edit(patch, context, tag, 0, MAX_BYTES);
    }

    /** The tag of a patch with an idempotency key. */
    static PatchTag idTag(long idTag) {
        return new PatchTag(idTag, 0, 0);
    }

    static KeyRecord decode(byte[] wire) {
        try {
            return RecordCodec.decode(wire);
        } catch (MalformedRecordException e) {
            throw new AssertionError(e);
        }
    }

    static String view(KeyRecord record, long nowMillis) {
        LiveView view = DocumentRenderer.view(record, nowMillis);
        assertThat(view.siblings()).hasSizeLessThan(2);
        return view.isNotFound()
                ? ABSENT
                : new String(view.siblings().get(0).content().value().toByteArray(), UTF_8).replace('"', '\'');
    }

    // Writes

    /** Whether patches keep the expired entries that another owner may have renewed. */
    boolean keepsExpired;

    Result apply(Edit edit) {
        return apply(edit, false);
    }

    /** @param afterReadOfAll whether this replica has just received the records of all owners */
    Result apply(Edit edit, boolean afterReadOfAll) {
        StoredRecord base = new StoredRecord(stored.marker(), record());
        ActorMarker marker = new WriteApplier(identity, actorNumbers).markerFor(base, CausalContext.EMPTY);
        DocumentEditor editor = new DocumentEditor(
                base.record(), marker.actor(), clock.millis, clock.featureLevel >= FeatureLevel.PATCH_CONTEXTS);
        if (keepsExpired) {
            editor.keepEntriesThatExpiredAfter(afterReadOfAll ? clock.millis : 0);
        }
        lastTimestamp = clock.nextTimestamp(skewMillis, editor.timestampFloor());
        Result result = editor.apply(edit, lastTimestamp);
        if (editor.hasChanged()) {
            if (afterReadOfAll) {
                editor.dropOldReceipts(clock.millis);
            }
            KeyRecord written = editor.buildRecord();
            boolean hasTrimmedEntry = ledgerEntry != null && ledgerEntry.kind() == LedgerEntry.Kind.TRIMMED;
            stored = new StoredRecord(marker, hasTrimmedEntry ? ledgerEntry.trim(written) : written);
            evictedReceipts += editor.evictedReceiptCount();
        }
        return result;
    }

    Result tryPatch(String operations, @Nullable PatchTag tag) {
        return apply(edit(parse(Format.OPERATIONS, operations), null, tag));
    }

    DocumentReplica patch(String operations, @Nullable PatchTag tag) {
        assertThat(tryPatch(operations, tag)).isInstanceOf(Applied.class);
        return this;
    }

    DocumentReplica patch(String operations) {
        return patch(operations, null);
    }

    DocumentReplica mergePatch(String json) {
        return assertApplied(parse(Format.MERGE, json));
    }

    DocumentReplica put(String json) {
        return assertApplied(parse(Format.REPLACEMENT, json));
    }

    /** Stores a value as a bucket without the merge setting does, beside any others. */
    DocumentReplica putPlain(String value) {
        Content content = Content.value(ValueBytes.of(value.replace('\'', '"')), "text/plain", clock.millis);
        LocalWriteResult outcome = new WriteApplier(identity, actorNumbers)
                .write(
                        stored,
                        new Write(content, CausalContext.EMPTY, null, SiblingsMode.KEEP),
                        clock.nextTimestamp(skewMillis, record().hlc()));
        stored = ((LocalWriteResult.Accepted) outcome).stored();
        return this;
    }

    DocumentReplica delete() {
        return assertApplied(Patch.DELETE);
    }

    private DocumentReplica assertApplied(Patch patch) {
        assertThat(apply(edit(patch, null, null))).isInstanceOf(Applied.class);
        return this;
    }

    /** Asserts that an edit is refused and leaves the record as it was. */
    Refused assertRefused(Edit edit) {
        KeyRecord before = record();
        Result result = apply(edit);
        assertThat(result).isInstanceOf(Refused.class);
        assertThat(record()).isEqualTo(before);
        return (Refused) result;
    }

    Refused assertRefused(String operations) {
        return assertRefused(edit(parse(Format.OPERATIONS, operations), null, null));
    }

    // Reads

    /** The stored record, or the ledger's record of a purged key. */
    KeyRecord record() {
        return isEmpty() && ledgerEntry != null && ledgerEntry.kind() == LedgerEntry.Kind.PURGED
                ? ledgerEntry.asRecord()
                : stored.record();
    }

    boolean isEmpty() {
        return stored.record().siblings().isEmpty();
    }

    String get() {
        return view(record(), clock.millis);
    }

    long countEntries(Class<? extends DocumentEntry> kind) {
        return record().siblings().stream()
                .filter(sibling -> kind.isInstance(sibling.entry()))
                .count();
    }

    // Replication, as in RecordStore and PurgeReplica

    DocumentReplica receive(DocumentReplica other) {
        receive(other.record());
        return this;
    }

    void receive(KeyRecord sent) {
        if (sent.siblings().isEmpty()) {
            return;
        }
        KeyRecord incoming = decode(RecordCodec.encode(sent));
        if (ledgerEntry == null) {
            stored = isEmpty() ? StoredRecord.unmarked(incoming) : stored.receive(incoming, identity);
            return;
        }
        KeyRecord merged = ledgerEntry.merge(isEmpty() ? null : stored.record(), incoming);
        if (merged != null && !merged.hasSameVersions(stored.record())) {
            boolean ownWritesAreMissing = identity.hasLostWrites(stored.record().context(), incoming.context());
            stored = new StoredRecord(ownWritesAreMissing ? null : stored.marker(), merged);
        }
    }

    /** Gives each replica the records of all others. */
    static void exchange(DocumentReplica... replicas) {
        for (DocumentReplica other : replicas) {
            replicas[0].receive(other);
        }
        for (DocumentReplica other : replicas) {
            other.receive(replicas[0]);
        }
    }

    /** Folds the record, however little that gains. */
    DocumentReplica fold() {
        stored = new StoredRecord(stored.marker(), requireNonNull(Folding.fold(stored.record(), clock.millis, 0)));
        sync();
        return this;
    }

    void trim() {
        KeyRecord.Trimmed trimmed = requireNonNull(stored.record().trimmed());
        ActorMarker marker = stored.marker();
        boolean markerActorRemoved =
                marker != null && trimmed.removed().vector().counter(marker.actor()) > 0;
        addToLedger(new LedgerEntry(LedgerEntry.Kind.TRIMMED, trimmed.removed()));
        stored = new StoredRecord(markerActorRemoved ? null : marker, trimmed.record());
        sync();
    }

    void purge() {
        addToLedger(LedgerEntry.ofPurged(stored.record()));
        stored = EMPTY_RECORD;
        sync();
    }

    private void addToLedger(LedgerEntry entry) {
        ledgerEntry = ledgerEntry == null ? entry : entry.combineWith(ledgerEntry);
    }

    // Faults

    void sync() {
        synced = stored;
    }

    /** Restarts, and loses everything since the last {@link #sync}. */
    void crash() {
        identity = new ActorIdentity(identity.nodeIndex(), identity.generation(), identity.startNumber() + 1);
        stored = synced;
    }

    DocumentReplica restart() {
        sync();
        crash();
        return this;
    }
}
