package io.gramme.node.replication.coordinator;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/**
 * A client's request for a strong key.
 *
 * @param requestId identifies the request in logs
 */
public record StrongRequest(
        Key key, StrongCommand command, Attempt attempt, String requestId, RequestTimeline timeline, Deadline deadline)
        implements KeyRequest<StrongResult> {
    public StrongRequest {
        if (!key.isStrong()) {
            throw new IllegalArgumentException(key + " is not a strong key");
        }
    }

    /**
     * What a client sends to have a change applied exactly once.
     *
     * @param id the same in all attempts; {@code null} if the client will not retry
     * @param since a version that the client fixed before its first attempt; {@code null} lets the node choose, and
     *     makes a request with an id a repeat
     * @param repeat whether an earlier attempt may have been applied, or may still be
     * @param mayBeCopy whether a proxy or an HTTP library may have sent this attempt more than once
     */
    public record Attempt(@Nullable RequestId id, @Nullable Long since, boolean repeat, boolean mayBeCopy) {
        /** For reads, and for changes that the client does not retry. */
        public static final Attempt NO_RETRY = new Attempt(null, null, false);

        /** An attempt that was sent only once. */
        public Attempt(@Nullable RequestId id, @Nullable Long since, boolean repeat) {
            this(id, since, repeat, false);
        }
    }

    @Override
    public Operation operation() {
        return command.kind().operation();
    }

    @Override
    public boolean isForFeed() {
        return command.isForFeed();
    }

    @Override
    public int valueBytes() {
        return command.content().value().length();
    }

    @Override
    public StrongRequest withDeadline(Deadline newDeadline) {
        return new StrongRequest(key, command, attempt, requestId, timeline, newDeadline);
    }

    @Override
    public StrongResult failed(RequestFailure failure) {
        boolean mayBeApplied = command.isChange() && (attempt.repeat() || attempt.mayBeCopy());
        return mayBeApplied ? failure.withOutcome(Outcome.UNKNOWN) : failure;
    }
}
