package io.gramme.node.replication.coordinator;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.ring.Key;

/**
 * A client's request for one key, with result type {@code R}. A {@link Coordinator} needs no more than this to move the
 * request to its key's shard, admit it, route it and measure it.
 */
public interface KeyRequest<R> {
    Key key();

    /** The label under which the request is counted in metrics. */
    Operation operation();

    /** Whether it is a feed's own read, which neither the state of its bucket nor the bucket's share limits. */
    default boolean isForFeed() {
        return operation() == Operation.FEED;
    }

    /** The part of the local store that the request needs. */
    default Prefetcher.Part storedPart() {
        return Prefetcher.Part.RECORD;
    }

    /** Identifies the request in logs. */
    String requestId();

    /** Records the request's timings. */
    RequestTimeline timeline();

    /** The size of the value that this request keeps on the heap. */
    default int valueBytes() {
        return 0;
    }

    Deadline deadline();

    KeyRequest<R> withDeadline(Deadline deadline);

    /** Returns the failure as a result of this request. */
    R failed(RequestFailure failure);
}
