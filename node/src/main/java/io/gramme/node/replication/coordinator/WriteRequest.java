package io.gramme.node.replication.coordinator;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import org.jspecify.annotations.Nullable;

/**
 * A client's write.
 *
 * @param key the key to write
 * @param mutation the change to apply
 * @param context the causal context that the client has seen, or {@code null} for a blind write
 * @param id identifies the write across retries; if {@code null}, the first coordinator or forwarding node generates
 *     one
 * @param options the quorum, the preconditions and the form of the response
 * @param requestId identifies the request in logs; at most 64 characters
 * @param timeline records the request's timings
 */
public record WriteRequest(
        Key key,
        Mutation mutation,
        @Nullable CausalContext context,
        @Nullable RequestId id,
        Options options,
        String requestId,
        RequestTimeline timeline,
        Deadline deadline)
        implements KeyRequest<WriteResult> {
    /** Creates a request whose timings are discarded. */
    public WriteRequest(
            Key key,
            Mutation mutation,
            @Nullable CausalContext context,
            @Nullable RequestId id,
            Options options,
            String requestId,
            Deadline deadline) {
        this(key, mutation, context, id, options, requestId, new RequestTimeline(), deadline);
    }

    /** Whether this write changes a document, as far as the bucket's settings show. */
    public boolean changesDocument(BucketSettings bucket) {
        return mutation instanceof Mutation.Patch
                || (bucket.siblings() == BucketSettings.Siblings.MERGE && options.mode != Mode.RESTORE_VERBATIM);
    }

    /** Whether this write has a condition in a bucket that cannot keep the loser of two such writes. */
    public boolean needsMajority(BucketSettings bucket, Ring ring) {
        return !options.preconditions.isEmpty()
                && (bucket.siblings() == BucketSettings.Siblings.LWW
                        || bucket.siblings() == BucketSettings.Siblings.MERGE)
                && ring.level().allows(FeatureLevel.GUARDED_WRITES);
    }

    /** The expiry time of the written value, or 0 for none. */
    public long expiryMillis(BucketSettings bucket, long wallMillis) {
        long explicitMillis = mutation.content().expiryMillis();
        Long ttlMillis = bucket.ttlMillis();
        return explicitMillis == 0 && ttlMillis != null && ttlMillis > 0 && !options.mode.isRestore()
                ? wallMillis + ttlMillis
                : explicitMillis;
    }

    /** Whether this write needs a context to overwrite a key. */
    public boolean requiresContext(BucketSettings bucket) {
        return Boolean.TRUE.equals(bucket.requireContext()) && !options.mode.isRestore();
    }

    @Override
    public Operation operation() {
        return mutation.operation();
    }

    @Override
    public int valueBytes() {
        return mutation.content().value().length();
    }

    @Override
    public WriteRequest withDeadline(Deadline newDeadline) {
        return new WriteRequest(key, mutation, context, id, options, requestId, timeline, newDeadline);
    }

    public WriteRequest withOptions(Options newOptions) {
        return new WriteRequest(key, mutation, context, id, newOptions, requestId, timeline, deadline);
    }

    @Override
    public WriteResult failed(RequestFailure failure) {
        return failure;
    }

    /**
     * @param w acknowledgements required, or {@code null} for the default of the bucket or the replica set
     * @param pw how many of W must be owners, or {@code null} for the default
     * @param returnBody respond with the merged record
     * @param regions how many regions must reach W, or {@code null} for the bucket's default
     * @param retryStatus whether an earlier attempt may have been applied
     * @param mode the limits and bucket settings from which the write is exempt
     */
    public record Options(
            @Nullable Integer w,
            @Nullable Integer pw,
            Preconditions preconditions,
            boolean returnBody,
            @Nullable RegionQuorum regions,
            RetryStatus retryStatus,
            Mode mode) {
        /** Leaves room for the writes of eight coordinators that could not reach each other. */
        public static final int OVERSIZE_FACTOR = 8;

        public static final Options DEFAULT = new Options(null, null, Preconditions.NONE, false);

        /** Creates options with the bucket's default for the regions. */
        public Options(@Nullable Integer w, @Nullable Integer pw, Preconditions preconditions, boolean returnBody) {
            this(w, pw, preconditions, returnBody, null);
        }

        /** Creates the options of a first attempt. */
        public Options(
                @Nullable Integer w,
                @Nullable Integer pw,
                Preconditions preconditions,
                boolean returnBody,
                @Nullable RegionQuorum regions) {
            this(w, pw, preconditions, returnBody, regions, RetryStatus.FIRST);
        }

        /** Creates the options of a write within the ordinary limits. */
        public Options(
                @Nullable Integer w,
                @Nullable Integer pw,
                Preconditions preconditions,
                boolean returnBody,
                @Nullable RegionQuorum regions,
                RetryStatus retryStatus) {
            this(w, pw, preconditions, returnBody, regions, retryStatus, Mode.ORDINARY);
        }

        /** Returns a limit on siblings, fields or a document's size as it applies to this write. */
        public int scaleLimit(int ordinaryLimit) {
            return mode == Mode.ORDINARY ? ordinaryLimit : OVERSIZE_FACTOR * ordinaryLimit;
        }

        public Options withRetryStatus(RetryStatus newStatus) {
            return new Options(w, pw, preconditions, returnBody, regions, newStatus, mode);
        }

        public Options withRegions(@Nullable RegionQuorum quorum) {
            return new Options(w, pw, preconditions, returnBody, quorum, retryStatus, mode);
        }

        public Options withMode(Mode newMode) {
            return new Options(w, pw, preconditions, returnBody, regions, retryStatus, newMode);
        }

        /** Returns these options with a request for the merged record. */
        public Options returningBody() {
            return new Options(w, pw, preconditions, true, regions, retryStatus, mode);
        }
    }

    /** The rules from which a write is exempt. Each mode includes the exemptions of those before it. */
    public enum Mode {
        ORDINARY,
        /** May exceed the limits on siblings and documents, as concurrent writes can. */
        OVERSIZE,
        /** Ignores the bucket's {@code ttl}, {@code requireContext} and size limit, which may be newer than the value. */
        RESTORE,
        /** Stores a plain value even in a merge bucket, like one that was written before the bucket had that setting. */
        RESTORE_VERBATIM;

        public boolean isRestore() {
            return this == RESTORE || this == RESTORE_VERBATIM;
        }
    }

    /** Determines what a key does with an identified write that its record does not hold. */
    public enum RetryStatus {
        /** No other attempt can have been applied, so the write is new. */
        FIRST,
        /** The write is not marked as a repeat, but its client or a proxy may have sent it before. */
        POSSIBLE_COPY,
        /** An earlier attempt may have been applied. The write is refused if the owners may have forgotten it. */
        REPEAT,
        /** Like {@link #REPEAT}, but after the retry window. The write is never treated as new. */
        LATE;

        /** Whether the client or a forwarding node has marked the write as a repeat. */
        public boolean isRepeat() {
            return this == REPEAT || this == LATE;
        }
    }
}
