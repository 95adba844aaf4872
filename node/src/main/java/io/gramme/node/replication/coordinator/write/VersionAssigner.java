package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.BucketRefusals;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.LocalCopy;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.LocalWriteResult;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.RequestTag;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.Write;
import io.gramme.node.store.causality.WriteApplier;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Reservation;
import java.util.List;
import java.util.function.Supplier;

/**
 * Creates a write's new version: applies its {@link Mutation} to the coordinator's copy, checks the preconditions,
 * reserves space and issues the dot. Everything from the lookup to the store runs in one event loop task, so no other
 * operation on the key can interleave.
 */
final class VersionAssigner {
    private static final int RETRY_AFTER_MILLIS = 100;

    private final Shard shard;
    private final ShardStore store;
    private final Route route;
    private final WriteRequest request;
    private final BucketSettings bucket;
    private final LocalCopy copy;
    private final RequestCheck check;
    private final WritePreparation preparation;

    VersionAssigner(RequestCheck check, WritePreparation preparation, Route route, LocalCopy copy) {
        ClientWrite write = check.write;
        this.check = check;
        this.preparation = preparation;
        this.shard = write.shard();
        this.store = write.store();
        this.route = route;
        this.request = write.request();
        this.bucket = write.bucket();
        this.copy = copy;
    }

    /** The result of {@link #assign}. */
    sealed interface AssignResult {}

    /** A new record, with the space reserved for it. */
    record Created(Reservation reservation, LocalWriteResult.Accepted write) implements AssignResult {}

    /** A retry of a write that the record already contains. */
    record AlreadyApplied(LocalWriteResult.Duplicate write) implements AssignResult {}

    /** The write was rejected, and no dot was issued. */
    record Refused(RequestFailure failure) implements AssignResult {}

    /**
     * Creates the new version on top of a record. If versions that no reader can see would take the record beyond a
     * limit, the write supersedes them. It does not always do so, because a wrong clock may hide values for a while.
     *
     * @param base this node's latest applied record, merged with the results of the reads before the write
     */
    AssignResult assign(StoredRecord base) {
        long wallMillis = shard.ports.clock().wallMillis();
        KeyRecord record = base.record();
        AssignResult result = assign(base, wallMillis);
        if (result instanceof Refused(RequestFailure failure)
                && (failure.reason() == Reason.TOO_MANY_SIBLINGS || failure.reason() == Reason.TOO_LARGE_TO_INDEX)
                && record.liveAt(wallMillis).siblings().size()
                        < record.siblings().size()) {
            result = assign(new StoredRecord(base.marker(), record.withoutDeadVersions(wallMillis)), wallMillis);
        }
        if (result instanceof Created created) {
            shard.requests.onReplaced(
                    request.key(), record, created.write().stored().record(), wallMillis);
        }
        return result;
    }

    private AssignResult assign(StoredRecord base, long wallMillis) {
        KeyRecord local = base.record();
        CausalContext requestContext = request.context();
        CausalContext context = requestContext == null && WriteConditions.needsRead(request)
                ? preparation.foundContext()
                : requestContext;
        CausalContext clientContext = requestContext == null ? CausalContext.EMPTY : requestContext;
        Write write = toWrite(local, context == null ? CausalContext.EMPTY : context, wallMillis);
        // Check retries with the client's own context: the retry's quorum read may differ from the first attempt's.
        LocalWriteResult.Duplicate retry = WriteApplier.findDuplicate(local, write.request(), clientContext);
        retry = retry == null && check.wasApplied() ? WriteApplier.forgottenDuplicate(local, clientContext) : retry;
        if (retry != null) {
            return new AlreadyApplied(retry);
        }
        RequestFailure late = WriteConditions.checkDeadline(request, bucket, shard, route);
        late = late != null ? late : check.refusal(local, false, route);
        if (late != null) {
            return new Refused(late);
        }
        LiveView view = shard.liveView(local, bucket);
        RequestFailure refusal = WriteConditions.check(request, local, view, route);
        boolean overwrites = context == null && !view.isNotFound();
        if (refusal == null && overwrites && request.requiresContext(bucket)) {
            refusal = refused(Reason.CONTEXT_REQUIRED, WriteConditions.CONTEXT_TO_OVERWRITE, 0);
        }
        if (refusal == null) {
            refusal = IndexLimits.checkPut(shard.indexesOf(request.key()), request, local, write, route);
        }
        if (refusal == null && exceedsQuota(local, write)) {
            refusal = refused(Reason.QUOTA_EXCEEDED, BucketRefusals.QUOTA_DETAIL, 0);
        }
        if (refusal != null) {
            boolean forgotten =
                    check.mayBeForgotten(local) || WriteConditions.mayHaveForgottenId(local, clientContext, wallMillis);
            return new Refused(WriteConditions.allowForCopy(request, refusal, forgotten));
        }
        return reserveAndIssue(base, write, wallMillis);
    }

    private AssignResult reserveAndIssue(StoredRecord base, Write write, long wallMillis) {
        KeyRecord local = base.record();
        if (!shard.mayIssueTimestamps()) {
            return new Refused(refused(
                    Reason.OVERLOADED, "this node's clock is far ahead of its peers' clocks", RETRY_AFTER_MILLIS));
        }
        if (store.actorNumbers().isExhausted()) {
            return new Refused(
                    refused(Reason.OVERLOADED, "waiting for a new counter range to be reserved", RETRY_AFTER_MILLIS));
        }
        long bytes = WriteApplier.sizeBoundAfter(local, write);
        Storage.WriteKind kind = write.content().tombstone()
                ? Storage.WriteKind.RELIEF.forSizes(RecordCodec.sizeBound(local), bytes)
                : Storage.WriteKind.ORDINARY;
        LocalCopy.ReserveResult reserveResult = copy.reserve(kind, (int) Math.min(bytes, Integer.MAX_VALUE));
        Reservation reservation = reserveResult.reservation();
        return reservation == null
                ? new Refused(storageFailure(
                        Invariants.checkNotNull(reserveResult.refusal(), "neither reservation nor refusal"),
                        store,
                        route))
                : issue(reservation, base, write, wallMillis);
    }

    private boolean exceedsQuota(KeyRecord record, Write write) {
        Supplier<List<Content>> replaced = () -> record.siblings().stream()
                .filter(sibling -> write.mode() == SiblingsMode.LWW || sibling.isCoveredBy(write.context()))
                .map(Sibling::content)
                .toList();
        return !write.content().tombstone()
                && shard.quotas.refuses(request.key().bucket(), replaced, () -> List.of(write.content()));
    }

    private AssignResult issue(Reservation reservation, StoredRecord base, Write write, long wallMillis) {
        long hlc = preparation.nextTimestamp(wallMillis, WriteApplier.timestampFloor(base.record(), write));
        LocalWriteResult outcome = store.coordination().write(base, write, hlc);
        if (outcome instanceof LocalWriteResult.Accepted accepted) {
            for (int i = 0; i < accepted.discarded(); i++) {
                shard.ports.metrics().concurrentVersionDropped();
            }
            return new Created(reservation, accepted);
        }
        copy.release(reservation);
        if (outcome instanceof LocalWriteResult.Duplicate duplicate) {
            return new AlreadyApplied(duplicate);
        }
        LocalWriteResult.TooManySiblings tooMany = (LocalWriteResult.TooManySiblings) outcome;
        String detail = "the write would leave " + tooMany.siblings() + " siblings"
                + (tooMany.recordBytes() > 0 ? " and " + tooMany.recordBytes() + " bytes" : "")
                + "; read, merge and write with the context";
        return new Refused(Failures.conflict(Reason.TOO_MANY_SIBLINGS, detail, tooMany.context(), null, route));
    }

    /** Applies the request's mutation to the current record, and returns the version to add. Stores nothing. */
    private Write toWrite(KeyRecord local, CausalContext context, long wallMillis) {
        Mutation mutation = request.mutation();
        Content content = mutation.content();
        long expiryMillis = request.expiryMillis(bucket, wallMillis);
        if (mutation instanceof Mutation.Put && expiryMillis != content.expiryMillis()) {
            content = content.expiringAt(expiryMillis);
        }
        RequestId id = request.id();
        return new Write(
                content,
                context,
                id == null ? null : RequestTag.of(id, content),
                Shard.siblingsModeOf(bucket, local),
                request.options().scaleLimit(shard.scaled(WriteApplier.MAX_SIBLINGS)),
                shard.settings.maxWrittenBytes(request.options()),
                wallMillis,
                preparation.guardsOf(check, local, KeyRecord.MAX_RETIRED));
    }

    static RequestFailure storageFailure(LocalCopy.Refusal refusal, ShardStore store, Route route) {
        return switch (refusal) {
            case DISK_FULL ->
                Failures.refused(Reason.DISK_FULL, store.records().storage().describeDiskSpace(), 0, route);
            case HINTS_FULL -> Failures.refused(Reason.DISK_FULL, "no space left for hints", RETRY_AFTER_MILLIS, route);
            case OVERLOADED ->
                Failures.refused(
                        Reason.OVERLOADED,
                        "too many writes are waiting for the disk; if this persists on a nearly full disk, delete"
                                + " snapshots, free other space or drop an index",
                        RETRY_AFTER_MILLIS,
                        route);
            case TOO_LARGE ->
                Failures.refused(
                        Reason.VALUE_TOO_LARGE,
                        "the key's values would exceed the largest record that this node accepts (32 MiB, less with a small heap or volume); resolve the key's siblings, or split the value across several keys",
                        0,
                        route);
            case STOPPED, UNREADABLE -> Failures.refused(Reason.DRAINING, "the node is stopping", 0, route);
        };
    }

    private RequestFailure refused(Reason reason, String detail, int retryAfterMillis) {
        return Failures.refused(reason, detail, retryAfterMillis, route);
    }
}
