package io.gramme.node.replication.coordinator;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/**
 * A client's read.
 *
 * @param key the key to read
 * @param r an explicit number of required responses, or {@code null} for the default of the bucket or the replica set
 * @param pr how many of R must be owners, or {@code null} for the default
 * @param consistent whether R owners must store the merged record before the coordinator responds
 * @param readAfter a context that the result must cover, or {@code null}
 * @param requestId identifies the request in logs; at most 64 characters
 * @param timeline records the request's timings
 * @param regions how many regions must reach R, or {@code null} for the bucket's default
 */
public record ReadRequest(
        Key key,
        @Nullable Integer r,
        @Nullable Integer pr,
        Deadline deadline,
        boolean consistent,
        @Nullable CausalContext readAfter,
        String requestId,
        RequestTimeline timeline,
        @Nullable RegionQuorum regions)
        implements KeyRequest<ReadResult> {
    /** Creates a request with the bucket's default for the regions. */
    public ReadRequest(
            Key key,
            @Nullable Integer r,
            @Nullable Integer pr,
            Deadline deadline,
            boolean consistent,
            @Nullable CausalContext readAfter,
            String requestId,
            RequestTimeline timeline) {
        this(key, r, pr, deadline, consistent, readAfter, requestId, timeline, null);
    }

    /** Creates a request whose timings are discarded. */
    public ReadRequest(
            Key key,
            @Nullable Integer r,
            @Nullable Integer pr,
            Deadline deadline,
            boolean consistent,
            @Nullable CausalContext readAfter,
            String requestId) {
        this(key, r, pr, deadline, consistent, readAfter, requestId, new RequestTimeline());
    }

    @Override
    public Operation operation() {
        return Operation.GET;
    }

    @Override
    public ReadRequest withDeadline(Deadline newDeadline) {
        return new ReadRequest(key, r, pr, newDeadline, consistent, readAfter, requestId, timeline, regions);
    }

    public ReadRequest withReadAfter(CausalContext context) {
        return new ReadRequest(key, r, pr, deadline, consistent, context, requestId, timeline, regions);
    }

    public ReadRequest withRegions(@Nullable RegionQuorum quorum) {
        return new ReadRequest(key, r, pr, deadline, consistent, readAfter, requestId, timeline, quorum);
    }

    @Override
    public ReadResult failed(RequestFailure failure) {
        return failure;
    }

    /** Returns a copy of this read that records its timings separately. */
    public ReadRequest withTimeline(RequestTimeline newTimeline) {
        return new ReadRequest(key, r, pr, deadline, consistent, readAfter, requestId, newTimeline, regions);
    }

    @Override
    public Prefetcher.Part storedPart() {
        return Prefetcher.Part.READ;
    }
}
