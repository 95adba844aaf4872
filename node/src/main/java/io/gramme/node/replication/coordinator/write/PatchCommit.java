package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.metrics.DocumentMetrics;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.replication.coordinator.BucketRefusals;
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
import io.gramme.node.store.causality.ActorMarker;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.LocalWriteResult;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.document.DocumentEditor;
import io.gramme.node.store.document.DocumentRenderer;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One commit of patches to a document: it reads other replicas if necessary, applies the patches to this owner's copy
 * in one event loop task, and passes the record to a {@link Replication}. Confined to the shard's event loop.
 */
final class PatchCommit {
    private static final int RETRY_AFTER_MILLIS = 100;
    private static final int CHECK_RESULT_ONLY = Integer.MAX_VALUE;
    private static final String RECORD_TOO_LARGE = "with its removed elements and concurrent values, the document's"
            + " record would exceed 16 MiB (less with a small heap); read the document and put it again, or split it";

    private final List<PendingPatch> patches;
    /** The patch with the latest deadline. Its time limits the commit, and its trace shows the replicas. */
    private final PendingPatch leadPatch;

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
    /** Whether patches without a read would hide entries as expired, which another owner may have renewed. */
    private boolean mayLackRenewal;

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
        this.leadPatch = latest;
        this.shard = leadPatch.write.shard();
        this.store = leadPatch.write.store();
        this.route = route;
        this.fullReads = fullReads;
        this.onEnd = onEnd;
        this.copy = shard.ownedCopy(store, route.partition(), leadPatch.write.key());
        this.preparation = new WritePreparation(leadPatch.write, route);
    }

    void start() {
        if (!mayCoordinate()) {
            return;
        }
        StoredRecord local = copy.lookup();
        mayLackRenewal = local != null && !leadPatch.needsRead() && fullReads.mayLackRenewal(route, local.record());
        if (local != null && fullReads.isNeededBeforeCommit(route, local.record(), lacksContext(local.record()))) {
            readAllOwners();
        } else if (local == null || leadPatch.needsRead()) {
            readQuorum(local == null);
        } else if (mayBeOutdated()) {
            readReceipts(null);
        } else {
            apply(local);
        }
    }

    private void transitionTo(State next) {
        boolean legal = state != State.OVER && (next.compareTo(state) > 0 || (next == State.RECOVERING && !recovered));
        Invariants.check(legal, "patches of %s: %s after %s", leadPatch.write.key(), next, state);
        state = next;
    }

    /** Returns {@code true}, or refuses the patches. It must be called again after every wait. */
    @SuppressWarnings("ReferenceEquality") // a new identity comes with a new store
    private boolean mayCoordinate() {
        Route currentRoute = Invariants.checkNotNull(shard.route(leadPatch.write.key()), "a ring is known");
        if (shard.store() != store || !currentRoute.preferences().selfIsOwner() || !copy.isWritable()) {
            refuse(Reason.OVERLOADED, "this node does not currently hold the partition");
        } else if (!shard.mayIssueDots(currentRoute)) {
            refuse(Reason.OVERLOADED, "this node cannot coordinate writes now");
        } else if (!store.mayCoordinateWrite(leadPatch.write.key())) {
            refuse(Reason.OVERLOADED, WritePreparation.UNCHECKED_COPY_DETAIL);
        } else if (store.actorNumbers().isExhausted()) {
            refuse(Reason.OVERLOADED, "waiting for a new counter range to be reserved");
        } else {
            return true;
        }
        return false;
    }

    private boolean lacksContext(KeyRecord record) {
        CausalContext context = leadPatch.request().context();
        return context != null
                && leadPatch.patch.canRemove()
                && !record.context().covers(context);
    }

    private void readAllOwners() {
        transitionTo(State.READING_ALL_OWNERS);
        long wallMillis = shard.ports.clock().wallMillis();
        preparation.readOwners(route.preferences().current().size(), optionalReadMillis(), outcome -> {
            if (outcome instanceof QuorumRead.Merged read) {
                fullReadMillis = wallMillis;
                onRead(read.merged());
                return;
            }
            fullReads.onFailed();
            if (leadPatch.needsRead()) {
                readQuorum(false);
            } else {
                readReceipts(null);
            }
        });
    }

    private boolean mayBeOutdated() {
        return mayLackRenewal || patches.stream().anyMatch(patch -> PatchRetries.mayBeDuplicate(patch.request()));
    }

    /**
     * This owner may have missed a renewal, or an earlier attempt and the eviction of its receipt. If it is cut off, it
     * proceeds.
     *
     * @param earlierRead the result of an earlier read, which may have reached fewer owners than a majority
     */
    private void readReceipts(@Nullable KeyRecord earlierRead) {
        if (!mayBeOutdated()) {
            onRead(earlierRead);
            return;
        }
        transitionTo(State.READING_RECEIPTS);
        int majority = route.preferences().current().size() / 2 + 1;
        preparation.readOwners(majority, optionalReadMillis(), outcome -> {
            KeyRecord found = outcome instanceof QuorumRead.Merged read ? read.merged() : null;
            onRead(WritePreparation.merge(earlierRead, found));
        });
    }

    private long optionalReadMillis() {
        return Math.min(leadPatch.write.remainingMillis() / 4, shard.settings.fallbackDelayMillis());
    }

    /** @param unreadable whether the local copy is unreadable, so that another owner's copy is required */
    private void readQuorum(boolean unreadable) {
        transitionTo(unreadable ? State.RECOVERING : State.READING_QUORUM);
        preparation.readQuorum(
                leadPatch.patch.canRemove() ? leadPatch.request().context() : null, unreadable, outcome -> {
                    if (outcome instanceof QuorumRead.Merged merged) {
                        recovered = unreadable;
                        readReceipts(merged.merged());
                    } else {
                        onQuorumMissed(((QuorumRead.Failed) outcome).failure());
                    }
                });
    }

    /** A context that no quorum covers may be from another region, or name actors that were trimmed. */
    private void onQuorumMissed(RequestFailure failure) {
        if (failure.reason() != Reason.STALE || !FullReads.canReadAcrossRegions(route)) {
            fail(failure);
            return;
        }
        transitionTo(State.READING_ALL_REGIONS);
        fullReads.readAcrossRegions(
                store, route, leadPatch.write.key(), leadPatch.write.remainingMillis(), complete -> {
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
            apply(preparation.baseRecord(local, merged));
        }
    }

    private void apply(StoredRecord base) {
        if (fullReadMillis == 0 && !recovered) {
            fullReadMillis = fullReads.takeReadStartMillis(store, route, leadPatch.write.key(), base.record());
        }
        apply(base, store.coordination().markerFor(base, CausalContext.EMPTY), CHECK_RESULT_ONLY);
    }

    /**
     * An edit cannot be undone, so if the result exceeds a limit, the patches are applied to the base again.
     *
     * @param checkFrom the limits are checked after each patch from this position on, to refuse only the culprits
     */
    private void apply(StoredRecord base, ActorMarker marker, int checkFrom) {
        long wallMillis = shard.ports.clock().wallMillis();
        DocumentEditor editor = new DocumentEditor(
                base.record(), marker.actor(), wallMillis, route.ring().level().allows(FeatureLevel.PATCH_CONTEXTS));
        if (route.ring().level().allows(FeatureLevel.PATH_OPERATIONS)) {
            editor.keepEntriesThatExpiredAfter(fullReadMillis);
        }
        WriteCore core = new WriteCore(leadPatch.level, route.preferences());
        RequestFailure failure = preparation.checkWriteQuorum(core);
        if (failure != null) {
            patches.forEach(patch -> patch.respond(
                    editor.containsPatch(patch.tag, patch.patch) ? failure.withOutcome(Outcome.UNKNOWN) : failure));
            end();
            return;
        }
        List<PendingPatch> included = new ArrayList<>(patches.size());
        for (int i = 0; i < patches.size(); i++) {
            PendingPatch patch = patches.get(i);
            KeyRecord before = i >= checkFrom ? editor.buildRecord() : null;
            if (!patch.hasResponded() && edit(editor, patch, wallMillis)) {
                RequestFailure excess = before == null ? null : checkLimits(before, editor, patch);
                if (excess != null) {
                    patch.respond(excess);
                    apply(base, marker, i + 1);
                    return;
                }
                included.add(patch);
            }
        }
        if (included.isEmpty()) {
            end();
            return;
        }
        if (checkFrom == CHECK_RESULT_ONLY && checkLimits(base.record(), editor, null) != null) {
            apply(base, marker, 0);
            return;
        }
        if (fullReadMillis != 0) {
            editor.dropOldReceipts(fullReadMillis);
        }
        replicate(editor, marker, included, new Replication.Round(route, copy, core));
    }

    /** @param patch the only one since {@code before}, or {@code null} for all */
    private @Nullable RequestFailure checkLimits(
            KeyRecord before, DocumentEditor editor, @Nullable PendingPatch patch) {
        Key key = leadPatch.write.key();
        boolean isExempt =
                patch != null && (patch.isDuplicate || patch.request().mutation() instanceof Mutation.Delete);
        if (!isExempt && exceedsQuota(before, editor, patch)) {
            return Failures.refused(Reason.QUOTA_EXCEEDED, BucketRefusals.QUOTA_DETAIL, 0, route);
        }
        var indexes = shard.indexesOf(key);
        return indexes.isEmpty() || (patch != null && !IndexLimits.applyTo(patch.request()))
                ? null
                : IndexLimits.checkDocument(indexes, before, editor.buildRecord(), route);
    }

    /** A change with an outdated context may leave hidden versions, so it is also judged by its stored size. */
    private boolean exceedsQuota(KeyRecord before, DocumentEditor editor, @Nullable PendingPatch patch) {
        byte[] bucket = leadPatch.write.key().bucket();
        CausalContext context =
                patch == null ? CausalContext.EMPTY : patch.request().context();
        Supplier<List<Content>> visibleBefore = () -> render(before);
        Supplier<List<Content>> visibleAfter = () -> render(editor.buildRecord());
        if (patch != null && !patch.patch.canRemove() && patch.patch.additions().isEmpty()) {
            return shard.quotas.refusesIncrements(bucket, visibleBefore, visibleAfter);
        } else if (shard.quotas.refuses(bucket, visibleBefore, visibleAfter)) {
            return true;
        }
        // A patch that removes parts stores their exclusions, and must pass.
        boolean isRemoval = patch != null
                && patch.request().mutation() instanceof Mutation.Patch
                && shard.quotas.refuses(bucket, visibleAfter, visibleBefore);
        return context != null
                && !isRemoval
                && !context.covers(before.context())
                && shard.quotas.refuses(
                        bucket,
                        () -> contentsOf(before.siblings()),
                        () -> contentsOf(editor.buildRecord().siblings()));
    }

    private static List<Content> contentsOf(List<Sibling> versions) {
        return versions.stream().map(Sibling::content).toList();
    }

    private List<Content> render(KeyRecord record) {
        return contentsOf(
                DocumentRenderer.view(record, shard.ports.clock().wallMillis()).siblings());
    }

    /** Returns whether the record now contains the patch. Otherwise its client has a response. */
    private boolean edit(DocumentEditor editor, PendingPatch patch, long wallMillis) {
        patch.dot = null;
        RequestFailure refusal =
                editor.containsPatch(patch.tag, patch.patch) ? null : checkConditions(editor, patch, wallMillis);
        if (refusal != null) {
            patch.respond(refusal);
            return false;
        }
        DocumentEditor.Result result = editor.apply(
                patch.toEdit(wallMillis),
                shard.hybridClock
                        .nextTimestamp(wallMillis, editor.timestampFloor())
                        .hlc());
        if (result instanceof DocumentEditor.Refused refused) {
            patch.respond(WriteConditions.failureOf(refused, route));
        } else if (result instanceof DocumentEditor.Duplicate duplicate) {
            metrics().retryRecognised();
            patch.isDuplicate = true;
            patch.dot = duplicate.dot();
        } else {
            patch.dot = ((DocumentEditor.Applied) result).dot();
        }
        return patch.dot != null;
    }

    private @Nullable RequestFailure checkConditions(DocumentEditor editor, PendingPatch patch, long wallMillis) {
        WriteRequest request = patch.request();
        RequestFailure late = WriteConditions.checkDeadline(request, patch.write.bucket(), shard, route);
        RequestFailure refusal = late != null
                ? late
                : PatchRetries.refusalWithoutReceipt(request, editor.hasEvictedRecentReceipt(), route);
        if (refusal != null) {
            return refusal;
        }
        boolean needsContext = request.mutation() instanceof Mutation.Put
                && request.context() == null
                && request.requiresContext(patch.write.bucket());
        if (!needsContext && request.options().preconditions().isEmpty()) {
            return null;
        }
        KeyRecord record = editor.buildRecord();
        LiveView view = DocumentRenderer.view(record, wallMillis);
        RequestFailure failure = WriteConditions.checkDocument(request, record, view, wallMillis, route);
        if (failure == null && needsContext && !view.isNotFound()) {
            failure = Failures.refused(Reason.CONTEXT_REQUIRED, WriteConditions.CONTEXT_TO_OVERWRITE, 0, route);
        }
        // Only a write that can remove waits for its context, which makes its receipt newer than the context.
        CausalContext seen = patch.patch.canRemove() ? request.context() : null;
        boolean mayHaveForgotten =
                seen == null ? editor.hasEvictedRecentReceipt() : editor.hasEvictedReceiptAfter(seen);
        return failure == null ? null : WriteConditions.allowForCopy(request, failure, mayHaveForgotten);
    }

    private void replicate(
            DocumentEditor editor, ActorMarker marker, List<PendingPatch> included, Replication.Round round) {
        KeyRecord record = editor.buildRecord();
        long sizeBound = RecordCodec.sizeBound(record);
        long maxBytes = shard.settings.maxWrittenBytes(leadPatch.request().options());
        // The limit on the JSON does not cover exclusions, which repeat elements that are no longer visible.
        sizeBound = sizeBound > maxBytes ? RecordCodec.encode(record).length : sizeBound;
        if (sizeBound > maxBytes && sizeBound > storedBytes()) {
            fail(Failures.refused(Reason.DOCUMENT_TOO_LARGE, RECORD_TOO_LARGE, 0, route));
            return;
        }
        Dot dot = Invariants.checkNotNull(included.get(0).dot, "the record contains the patch");
        boolean reportsBytes = editor.hasChanged() && route.ring().level().allows(FeatureLevel.TENANTS);
        ClientWrite sharedWrite = sharedWriteFor(included, reportsBytes ? sizeBound / included.size() : 0);
        if (!editor.hasChanged()) {
            transitionTo(State.OVER);
            Replication.replicateDuplicate(
                    sharedWrite, leadPatch.level, round, new LocalWriteResult.Duplicate(record, dot, record.context()));
            return;
        }
        Storage.WriteKind kind = record.hasOnlyTombstones() ? Storage.WriteKind.RELIEF : Storage.WriteKind.ORDINARY;
        LocalCopy.ReserveResult reserveResult =
                copy.reserve(kind, (int) Math.min(sizeBound + RecordCodec.MARKER_BYTES, Integer.MAX_VALUE));
        Storage.Reservation reservation = reserveResult.reservation();
        if (reservation == null) {
            fail(VersionAssigner.storageFailure(
                    Invariants.checkNotNull(reserveResult.refusal(), "neither reservation nor refusal"), store, route));
            return;
        }
        transitionTo(State.OVER);
        metrics().committed(included.size(), editor.evictedReceiptCount());
        LocalWriteResult.Accepted accepted =
                new LocalWriteResult.Accepted(new StoredRecord(marker, record), dot, record.context(), 0, false);
        Replication.replicateNew(
                sharedWrite, leadPatch.level, round, new VersionAssigner.Created(reservation, accepted));
    }

    /** The size of the record that the patches replace. Merges can take it beyond the limit on writes. */
    private long storedBytes() {
        StoredRecord stored = copy.lookup();
        return stored == null ? 0 : RecordCodec.encode(stored.record()).length;
    }

    /** Returns the write that stands for all patches in the record, and passes its result to each. */
    private ClientWrite sharedWriteFor(List<PendingPatch> included, long rewrittenBytesEach) {
        WriteRequest request = leadPatch.request();
        WriteRequest withBody = new WriteRequest(
                request.key(),
                request.mutation(),
                null,
                null,
                request.options().returningBody(),
                request.requestId(),
                request.timeline(),
                request.deadline());
        return leadPatch.write.forSharedCommit(
                withBody,
                result -> included.forEach(patch -> patch.respond(resultOf(patch, result, rewrittenBytesEach))),
                onEnd);
    }

    private static WriteResult resultOf(PendingPatch patch, WriteResult sharedResult, long rewrittenBytes) {
        if (!(sharedResult instanceof WriteResult.Written written)) {
            return sharedResult;
        }
        return new WriteResult.Written(
                Invariants.checkNotNull(patch.dot, "the record contains the patch"),
                written.context(),
                written.etag(),
                patch.request().options().returnBody() ? written.view() : null,
                written.achievedQuorum(),
                rewrittenBytes);
    }

    private DocumentMetrics metrics() {
        return shard.ports.metrics().documents();
    }

    private void refuse(Reason reason, String detail) {
        fail(Failures.refused(reason, detail, RETRY_AFTER_MILLIS, route));
    }

    /** Ends a commit that has stored nothing. */
    private void fail(RequestFailure failure) {
        patches.forEach(patch -> patch.respond(patch.isDuplicate ? failure.withOutcome(Outcome.UNKNOWN) : failure));
        end();
    }

    private void end() {
        transitionTo(State.OVER);
        onEnd.run();
    }
}
