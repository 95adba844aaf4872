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
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One commit of patches to a document: it reads other replicas, applies the patches to this owner's copy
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

    private final Runnable onEnd;
    private final LocalCopy copy;
    private final WritePreparation preparation;
    /** The start of a read to which all owners responded, or 0; see {@link FullReads}. */
    private long fullReadMillis;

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

        this.onEnd = onEnd;
        this.copy = shard.ownedCopy(store, route.partition(), leadPatch.write.key());
        WritePreparation.Subject subject = new WritePreparation.Subject(
                leadPatch.write,
                patches.stream().map(patch -> patch.check).toList(),
                leadPatch.level,
                true,
                leadPatch.needsRead(),
                leadPatch.patch.canRemove() ? leadPatch.request().context() : null);
        this.preparation = new WritePreparation(subject, route, fullReads);
    }

    /** Starts the commit, and continues it after each read. */
    void advance() {
        if (!mayCoordinate()) {
            return;
        }
        StoredRecord local = copy.lookup();
        StoredRecord base = preparation.baseRecord(local);
        RequestFailure failure = preparation.checkWriteQuorum(new WriteCore(leadPatch.level, route.preferences()));
        if (failure == null
                && preparation.startRead(
                        local, base.record(), new WritePreparation.Continuation(this::advance, this::failBeforeEdit))) {
            return;
        }
        failure = failure != null ? failure : preparation.checkFence(base.record());
        if (failure != null) {
            failBeforeEdit(failure);
            return;
        }
        fullReadMillis = preparation.takeFullReadMillis(base.record());
        apply(base, store.coordination().markerFor(base, CausalContext.EMPTY), CHECK_RESULT_ONLY);
    }

    private void failBeforeEdit(RequestFailure failure) {
        StoredRecord local = copy.lookup();
        patches.forEach(patch -> patch.respond(preparation.failureOf(patch.check, failure, local)));
        onEnd.run();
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
        List<PendingPatch> included = new ArrayList<>(patches.size());
        for (int i = 0; i < patches.size(); i++) {
            PendingPatch patch = patches.get(i);
            KeyRecord before = i >= checkFrom ? editor.buildRecord() : null;
            if (!patch.hasResponded() && edit(editor, base.record(), patch, wallMillis)) {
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
            onEnd.run();
            return;
        }
        if (checkFrom == CHECK_RESULT_ONLY && checkLimits(base.record(), editor, null) != null) {
            apply(base, marker, 0);
            return;
        }
        if (fullReadMillis != 0) {
            editor.dropOldReceipts(fullReadMillis);
        }
        WriteCore core = new WriteCore(leadPatch.level, route.preferences());
        replicate(editor, marker, included, new Replication.Round(route, copy, core, preparation.ballot()));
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
    private boolean edit(DocumentEditor editor, KeyRecord base, PendingPatch patch, long wallMillis) {
        patch.dot = null;
        boolean isRecorded = editor.containsPatch(patch.tag, patch.patch);
        if (!isRecorded && patch.check.wasApplied() && !base.siblings().isEmpty()) {
            metrics().retryRecognised();
            patch.isDuplicate = true;
            patch.isOvertaken = true;
            patch.dot = base.siblings().getFirst().dot();
            return true;
        }
        RequestFailure refusal = isRecorded ? null : checkConditions(editor, base, patch, wallMillis);
        if (refusal != null) {
            patch.respond(refusal);
            return false;
        }
        DocumentEditor.Result result = editor.apply(
                patch.toEdit(wallMillis, preparation.guardsOf(patch.check, base, PatchReceipts.MAX_RECEIPTS)),
                preparation.nextTimestamp(wallMillis, editor.timestampFloor()));
        if (result instanceof DocumentEditor.Refused refused) {
            patch.respond(WriteConditions.failureOf(refused, route));
        } else if (result instanceof DocumentEditor.Duplicate duplicate) {
            metrics().retryRecognised();
            patch.isDuplicate = true;
            Sibling receipt = base.sibling(duplicate.dot());
            patch.isOvertaken = receipt != null && receipt.hlc() < editor.timestampFloor();
            patch.dot = duplicate.dot();
        } else {
            patch.dot = ((DocumentEditor.Applied) result).dot();
        }
        return patch.dot != null;
    }

    private @Nullable RequestFailure checkConditions(
            DocumentEditor editor, KeyRecord base, PendingPatch patch, long wallMillis) {
        WriteRequest request = patch.request();
        RequestFailure late = WriteConditions.checkDeadline(request, patch.write.bucket(), shard, route);
        RequestFailure refusal =
                late != null ? late : patch.check.refusal(base, editor.hasEvictedRecentReceipt(), route);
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
        return failure == null
                ? null
                : WriteConditions.allowForCopy(request, failure, mayHaveForgotten || patch.check.mayBeForgotten(base));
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
        ClientWrite sharedWrite =
                sharedWriteFor(included, reportsBytes ? sizeBound / included.size() : 0, editor.nowMillis());
        if (!editor.hasChanged()) {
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
        metrics().committed(included.size(), editor.evictedReceiptCount());
        shard.requests.onReplaced(
                leadPatch.write.key(),
                editor.base(),
                record,
                shard.ports.clock().wallMillis());
        LocalWriteResult.Accepted accepted =
                new LocalWriteResult.Accepted(new StoredRecord(marker, record), dot, record.context(), 0);
        Replication.replicateNew(
                sharedWrite, leadPatch.level, round, new VersionAssigner.Created(reservation, accepted));
    }

    /** The size of the record that the patches replace. Merges can take it beyond the limit on writes. */
    private long storedBytes() {
        StoredRecord stored = copy.lookup();
        return stored == null ? 0 : RecordCodec.encode(stored.record()).length;
    }

    /** Returns the write that stands for all patches in the record, and passes its result to each. */
    private ClientWrite sharedWriteFor(List<PendingPatch> included, long rewrittenBytesEach, long wallMillis) {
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
                onEnd,
                wallMillis);
    }

    private static WriteResult resultOf(PendingPatch patch, WriteResult sharedResult, long rewrittenBytes) {
        if (!(sharedResult instanceof WriteResult.Written written)) {
            return sharedResult;
        }
        Dot dot = Invariants.checkNotNull(patch.dot, "the record contains the patch");
        boolean returnsBody = patch.request().options().returnBody();
        return new WriteResult.Written(
                dot,
                written.context(),
                patch.isOvertaken && !returnsBody ? LiveView.etagOf(dot) : written.etag(),
                returnsBody ? written.view() : null,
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
        onEnd.run();
    }
}
