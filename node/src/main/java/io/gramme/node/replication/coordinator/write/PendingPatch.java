package io.gramme.node.replication.coordinator.write;

import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.shard.RequestTimer;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.RequestTag;
import io.gramme.node.store.causality.WriteGuards;
import io.gramme.node.store.document.DocumentEditor;
import io.gramme.node.store.document.Patch;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A patch, put or delete of a document, from its arrival at the coordinator to its one response. */
final class PendingPatch implements RequestTimer.Timed {
    /** An odd constant that spreads one half of a request id before it is combined with the other. */
    private static final long HASH_MULTIPLIER = 0x9e3779b97f4a7c15L;

    final ClientWrite write;
    final Patch patch;
    final ConsistencyLevel level;
    final @Nullable PatchTag tag;
    final RequestCheck check;

    /** The dot of its receipt, once a commit contains it. */
    @Nullable
    Dot dot;

    /** Whether an earlier attempt applied it. */
    boolean isDuplicate;

    /** Whether other writes have followed that attempt, so that its client must not get the current ETag. */
    boolean isOvertaken;

    private boolean responded;

    PendingPatch(ClientWrite write, Patch patch, ConsistencyLevel level) {
        this.write = write;
        this.patch = patch;
        this.level = level;
        this.tag = tagOf(write.request());
        this.check = new RequestCheck(write, () -> DocumentEditor.fingerprintOf(Objects.requireNonNull(tag), patch));
    }

    private static @Nullable PatchTag tagOf(WriteRequest request) {
        RequestId id = request.id();
        if (id == null) {
            return null;
        }
        long fingerprint = RequestTag.of(id, request.mutation().content()).valueHash();
        return request.mutation() instanceof Mutation.Patch patch && patch.sequenced()
                ? new PatchTag(id.high(), id.low(), fingerprint)
                : new PatchTag(id.high() * HASH_MULTIPLIER + id.low(), 0, fingerprint);
    }

    WriteRequest request() {
        return write.request();
    }

    boolean needsRead() {
        return patch.canRemove() || !request().options().preconditions().isEmpty();
    }

    /** Whether both can succeed or fail with the same read and the same acknowledgements. */
    boolean canShareCommit(PendingPatch other) {
        return isUnconditional()
                && other.isUnconditional()
                && level.equals(other.level)
                && needsRead() == other.needsRead()
                && request().options().returnBody() == other.request().options().returnBody()
                && needsSameRegions(other);
    }

    private boolean needsSameRegions(PendingPatch other) {
        WriteRequest.Options options = request().options();
        WriteRequest.Options otherOptions = other.request().options();
        boolean sameQuorum =
                Objects.equals(options.w(), otherOptions.w()) && Objects.equals(options.pw(), otherOptions.pw());
        return write.regions() == other.write.regions()
                && (write.regions() == RegionQuorum.LOCAL || sameQuorum)
                && write.remoteRecord() == null
                && other.write.remoteRecord() == null;
    }

    private boolean isUnconditional() {
        return request().context() == null
                && request().options().preconditions().isEmpty();
    }

    boolean hasTtl() {
        return expiryMillis(0) != 0;
    }

    private long expiryMillis(long wallMillis) {
        return request().expiryMillis(write.bucket(), wallMillis);
    }

    DocumentEditor.Edit toEdit(long wallMillis, @Nullable WriteGuards guards) {
        Integer bucketMaxBytes = write.bucket().maxValueBytes();
        int maxBytes =
                bucketMaxBytes != null ? bucketMaxBytes : write.shard().settings.maxValueBytes();
        WriteRequest.Options options = request().options();
        return new DocumentEditor.Edit(
                patch,
                request().context(),
                tag,
                expiryMillis(wallMillis),
                options.mode().isRestore() ? Integer.MAX_VALUE : options.scaleLimit(maxBytes),
                options.scaleLimit(DocumentEditor.MAX_FIELDS),
                guards);
    }

    boolean hasResponded() {
        return responded;
    }

    void respond(WriteResult result) {
        if (!responded) {
            responded = true;
            write.onResult().accept(result);
        }
    }

    @Override
    public boolean onTick(long nowNanos) {
        if (!responded && nowNanos - write.deadlineNanos() >= 0) {
            respond(
                    dot == null
                            ? RequestFailure.of(
                                    Reason.QUORUM_TIMEOUT,
                                    Outcome.NONE,
                                    "the key's earlier changes did not finish in time")
                            : RequestFailure.of(
                                    Reason.QUORUM_TIMEOUT, Outcome.UNKNOWN, "too few replicas responded in time"));
        }
        return !responded;
    }
}
