package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.metrics.DocumentMetrics;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.read.QuorumRead;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.LocalCopy;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Coordination;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Marker;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.WriteOutcome;
import io.gramme.node.store.document.DocumentEditor;
import io.gramme.node.store.document.Documents;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One commit of patches to a document: it reads other replicas if necessary, applies the patches to this owner's copy in
 * one event loop task, and passes the record to a {@link Replication}. Confined to the shard's event loop.
 */
final class PatchCommit {
    private static final int BUSY_MILLIS = 100;
    private static final int MARKER_BYTES = 20;
    private static final String RECORD_TOO_LARGE = "with its removed elements and concurrent values, the document's"
            + " record would exceed 16 MiB; read the document and put it again, or split it";

    private final List<PendingPatch> patches;
    /** The patch with the latest deadline. Its time limits the commit, and its trace shows the replicas. */
    private final PendingPatch lead;

    private final Shard shard;
    private final ShardStore store;
    private final Route route;
    private final FullReads fullReads;
    private final Runnable onEnd;
    private final LocalCopy copy;
    private final WritePreparation preparation;
    private State state = State.NEW;
    /** Whether another owner's copy was read in place of the unreadable local one. */
    private boolean recovered;
    /** The wall-clock time at which a read began to which all owners responded, or 0; see {@link FullReads}. */
    private long fullReadMillis;

    /** A commit skips the reads that it does not need. It goes back only to recover a copy that became unreadable. */
    private enum State {
        NEW,
        READING_ALL_OWNERS,
        READING_QUORUM,
        /** Reading a quorum with another owner's copy, because the local one is unreadable. */
        RECOVERING,
        READING_ALL_REGIONS,
        READING_RECEIPTS,
        /** Rejected, or handed over to replication. */
        OVER
    }

    /** @param patches one patch, or several that can share a commit */
    PatchCommit(List<PendingPatch> patches, Route route, FullReads fullReads, Runnable onEnd) {
        PendingPatch latest = patches.get(0);
        for (PendingPatch patch : patches) {
            latest = patch.write.deadlineNanos() - latest.write.deadlineNanos() > 0 ? patch : latest;
        }
        this.patches = patches;
        this.lead = latest;
        this.shard = lead.write.shard();
        this.store = lead.write.store();
        this.route = route;
        this.fullReads = fullReads;
        this.onEnd = onEnd;
        this.copy = shard.ownedCopy(store, route.partition(), lead.write.key());
        this.preparation = new WritePreparation(lead.write, route);
    }

    void start() {
        if (!mayCoordinate()) {
            return;
        }
        StoredRecord local = copy.lookup();
        if (local != null && fullReads.isNeededBeforeCommit(route, local.record(), lacksContext(local.record()))) {
            readAllOwners();
        } else if (local == null || lead.needsRead()) {
            readQuorum(local == null);
        } else if (mayHaveDuplicates()) {
            readReceipts(null);
        } else {
            apply(local);
        }
    }

    private void become(State next) {
        boolean legal = state != State.OVER && (next.compareTo(state) > 0 || (next == State.RECOVERING && !recovered));
        Invariants.check(legal, "patches of %s: %s after %s", lead.write.key(), next, state);
        state = next;
    }

    /** Returns {@code true}, or refuses the patches. It must be called again after every wait. */
    @SuppressWarnings("ReferenceEquality") // a new identity comes with a new store
    private boolean mayCoordinate() {
        Route now = Invariants.present(shard.route(lead.write.key()), "a ring is known");
        if (shard.store() != store || !now.preferences().selfIsOwner() || !copy.isWritable()) {
            refuse(Reason.OVERLOADED, "this node does not currently hold the partition");
        } else if (!shard.mayIssueDots(now)) {
            refuse(Reason.OVERLOADED, "this node cannot coordinate writes now");
        } else if (!store.mayBaseWrite(lead.write.key())) {
            refuse(Reason.OVERLOADED, WritePreparation.UNCHECKED);
        } else if (store.epochs().isExhausted()) {
            refuse(Reason.OVERLOADED, "waiting for a new counter range to be reserved");
        } else {
            return true;
        }
        return false;
    }

    private boolean lacksContext(KeyRecord record) {
        CausalContext context = lead.request().context();
        return context != null && lead.patch.removes() && !record.context().covers(context);
    }

    private void readAllOwners() {
        become(State.READING_ALL_OWNERS);
        long wall = shard.ports.clock().wallMillis();
        preparation.readOwners(route.preferences().current().size(), optionalReadMillis(), outcome -> {
            if (outcome instanceof QuorumRead.Merged read) {
                fullReadMillis = wall;
                onRead(read.merged());
                return;
            }
            fullReads.onFailed();
            if (lead.needsRead()) {
                readQuorum(false);
            } else {
                readReceipts(null);
            }
        });
    }

    private boolean mayHaveDuplicates() {
        return patches.stream().anyMatch(patch -> PatchRetries.mayBeDuplicate(patch.request(), shard));
    }

    /**
     * This owner may have missed an earlier attempt and the eviction of its receipt. If it is cut off, it proceeds.
     *
     * @param known the result of an earlier read, which may have reached fewer owners than a majority
     */
    private void readReceipts(@Nullable KeyRecord known) {
        if (!mayHaveDuplicates()) {
            onRead(known);
            return;
        }
        become(State.READING_RECEIPTS);
        int majority = route.preferences().current().size() / 2 + 1;
        preparation.readOwners(majority, optionalReadMillis(), outcome -> {
            KeyRecord found = outcome instanceof QuorumRead.Merged read ? read.merged() : null;
            onRead(WritePreparation.merge(known, found));
        });
    }

    private long optionalReadMillis() {
        return Math.min(lead.write.remainingMillis() / 4, shard.settings.slowMillis());
    }

    /** @param unreadable whether the local copy is unreadable, so that another owner's copy is required */
    private void readQuorum(boolean unreadable) {
        become(unreadable ? State.RECOVERING : State.READING_QUORUM);
        preparation.readQuorum(lead.patch.removes() ? lead.request().context() : null, unreadable, outcome -> {
            if (outcome instanceof QuorumRead.Merged merged) {
                recovered = unreadable;
                readReceipts(merged.merged());
            } else {
                onMissed(((QuorumRead.Missed) outcome).failure());
            }
        });
    }

    /** A context that no quorum covers may be from another region, or name actors that were trimmed. */
    private void onMissed(RequestFailure failure) {
        if (failure.reason() != Reason.STALE || !FullReads.canReadAcrossRegions(route)) {
            fail(failure);
            return;
        }
        become(State.READING_ALL_REGIONS);
        fullReads.readAcrossRegions(store, route, lead.write.key(), lead.write.remainingMillis(), complete -> {
            if (complete) {
                onRead(null);
            } else {
                fail(failure);
            }
        });
    }

    private void onRead(@Nullable KeyRecord merged) {
        if (!mayCoordinate()) {
            return;
        }
        StoredRecord local = copy.lookup();
        if (local == null && !recovered) {
            readQuorum(true);
        } else {
            apply(preparation.base(local, merged));
        }
    }

    private void apply(StoredRecord base) {
        if (fullReadMillis == 0 && !recovered) {
            fullReadMillis = fullReads.takeBackgroundRead(store, route, lead.write.key(), base.record());
        }
        long wall = shard.ports.clock().wallMillis();
        Marker marker = store.coordination().markerFor(base, CausalContext.EMPTY);
        DocumentEditor editor = new DocumentEditor(
                base.record(), marker.actor(), wall, route.ring().level().allows(FeatureLevel.PATCH_CONTEXTS));
        WriteCore core = new WriteCore(lead.level, route.preferences());
        RequestFailure failure = preparation.earlyRefusal(core);
        if (failure != null) {
            patches.forEach(
                    patch -> patch.respond(editor.knows(patch.tag) ? failure.withOutcome(Outcome.UNKNOWN) : failure));
            end();
            return;
        }
        List<PendingPatch> contained = new ArrayList<>(patches.size());
        for (PendingPatch patch : patches) {
            if (!patch.hasResponded() && edit(editor, patch, wall)) {
                contained.add(patch);
            }
        }
        if (contained.isEmpty()) {
            end();
            return;
        }
        if (fullReadMillis != 0) {
            editor.dropOldReceipts(fullReadMillis);
        }
        replicate(editor, marker, contained, new Replication.Round(route, copy, core));
    }

    /** Returns whether the record now contains the patch. Otherwise its client has a response. */
    private boolean edit(DocumentEditor editor, PendingPatch patch, long wall) {
        RequestFailure refusal = editor.knows(patch.tag) ? null : checkConditions(editor, patch, wall);
        if (refusal != null) {
            patch.respond(refusal);
            return false;
        }
        DocumentEditor.Result result = editor.apply(
                patch.edit(wall), shard.stamps.stamp(wall, editor.stampFloor()).hlc());
        if (result instanceof DocumentEditor.Refused refused) {
            Reason reason = switch (refused.obstacle()) {
                case WRONG_TYPE -> Reason.WRONG_TYPE;
                case COUNTER_OVERFLOW -> Reason.COUNTER_OVERFLOW;
                case TOO_LARGE -> Reason.DOCUMENT_TOO_LARGE;
                case CONFLICT -> Reason.CONFLICT;
            };
            patch.respond(Failures.refused(reason, refused.detail(), 0, route));
        } else if (result instanceof DocumentEditor.Repeated repeated) {
            metrics().repeated();
            patch.repeats = true;
            patch.dot = repeated.dot();
        } else {
            patch.dot = ((DocumentEditor.Applied) result).dot();
        }
        return patch.dot != null;
    }

    private @Nullable RequestFailure checkConditions(DocumentEditor editor, PendingPatch patch, long wall) {
        WriteRequest request = patch.request();
        RequestFailure unrecognised = PatchRetries.refusal(request, editor.hasEvictedRecently(), shard, route);
        if (unrecognised != null) {
            return unrecognised;
        }
        boolean guarded = request.mutation() instanceof Mutation.Put
                && request.context() == null
                && Boolean.TRUE.equals(patch.write.bucket().requireContext());
        if (!guarded && request.options().preconditions().isEmpty()) {
            return null;
        }
        LiveView view = Documents.view(editor.record(), wall);
        RequestFailure failure = WriteConditions.checkEtags(request, view, route);
        return failure == null && guarded && !view.isNotFound()
                ? Failures.refused(Reason.CONTEXT_REQUIRED, WriteConditions.CONTEXT_TO_OVERWRITE, 0, route)
                : failure;
    }

    private void replicate(
            DocumentEditor editor, Marker marker, List<PendingPatch> contained, Replication.Round round) {
        KeyRecord record = editor.record();
        long bound = RecordCodec.sizeBound(record);
        // The limit on the JSON does not cover exclusions, which repeat elements that are no longer shown.
        if (bound > Coordination.MAX_RECORD_BYTES
                && RecordCodec.encode(record).length > Coordination.MAX_RECORD_BYTES) {
            fail(Failures.refused(Reason.DOCUMENT_TOO_LARGE, RECORD_TOO_LARGE, 0, route));
            return;
        }
        Dot dot = Invariants.present(contained.get(0).dot, "the record contains the patch");
        ClientWrite shared = shared(contained);
        if (!editor.hasChanged()) {
            become(State.OVER);
            Replication.ofKnown(shared, lead.level, round, new WriteOutcome.Known(record, dot, record.context()));
            return;
        }
        Storage.WriteKind kind = record.holdsOnlyTombstones() ? Storage.WriteKind.RELIEF : Storage.WriteKind.ORDINARY;
        LocalCopy.Room room = copy.reserve(kind, (int) Math.min(bound + MARKER_BYTES, Integer.MAX_VALUE));
        Storage.Reservation reservation = room.reservation();
        if (reservation == null) {
            fail(VersionAssigner.storageFailure(
                    Invariants.present(room.refusal(), "neither reservation nor refusal"), store, route));
            return;
        }
        become(State.OVER);
        metrics().committed(contained.size(), editor.evicted());
        WriteOutcome.Accepted accepted =
                new WriteOutcome.Accepted(new StoredRecord(marker, record), dot, record.context(), 0, false);
        Replication.ofNew(shared, lead.level, round, new VersionAssigner.New(reservation, accepted));
    }

    /** Returns the write that stands for all patches in the record, and passes its result to each. */
    private ClientWrite shared(List<PendingPatch> contained) {
        WriteRequest request = lead.request();
        WriteRequest withBody = new WriteRequest(
                request.key(),
                request.mutation(),
                null,
                null,
                request.options().returningBody(),
                request.budgetMillis(),
                request.requestId(),
                request.phases());
        return lead.write.shared(
                withBody, result -> contained.forEach(patch -> patch.respond(resultOf(patch, result))), onEnd);
    }

    private static WriteResult resultOf(PendingPatch patch, WriteResult shared) {
        if (!(shared instanceof WriteResult.Written written)) {
            return shared;
        }
        return new WriteResult.Written(
                Invariants.present(patch.dot, "the record contains the patch"),
                written.context(),
                written.etag(),
                patch.request().options().returnBody() ? written.view() : null,
                written.achieved());
    }

    private DocumentMetrics metrics() {
        return shard.ports.metrics().documents();
    }

    private void refuse(Reason reason, String detail) {
        fail(Failures.refused(reason, detail, BUSY_MILLIS, route));
    }

    /** Ends a commit that has stored nothing. */
    private void fail(RequestFailure failure) {
        patches.forEach(patch -> patch.respond(patch.repeats ? failure.withOutcome(Outcome.UNKNOWN) : failure));
        end();
    }

    private void end() {
        become(State.OVER);
        onEnd.run();
    }
}
