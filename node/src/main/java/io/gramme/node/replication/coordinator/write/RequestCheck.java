package io.gramme.node.replication.coordinator.write;

import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.transport.ReplicaMessage.RequestState;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteRequest.RetryStatus;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordMarks;
import io.gramme.node.store.causality.RecordedRequest;
import io.gramme.node.store.causality.SiblingsMode;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one attempt of a write from taking effect a second time, for plain keys, items and documents alike. Confined to
 * the shard's event loop.
 *
 * <p>Another attempt may be in one of three places. If it is in the record, the write is a duplicate. If a busy key's
 * record has dropped it, the owners still remember it, so the read before the write asks them. And it may be a
 * <em>twin</em> on a node that is away, which only a later merge can recognize. The record therefore keeps a request
 * that may have a twin until all owners have been read, however many writes follow.
 *
 * <p>A record has room for few such requests. One that is marked as a repeat may have a twin, and so may one whose
 * client does not mark its repeats. Once a record has enough of the second kind, coordinators announce them to the
 * owners first, and only one that was announced before counts. A coordinator that is cut off cannot announce, and
 * stops creating twins as soon as it notices that.
 */
final class RequestCheck {
    /** With this many requests that may have a twin in a record, further ones are announced. */
    static final int ANNOUNCE_FROM = 16;
    /** Up to this many, a record also keeps those whose twin is improbable. */
    static final int MAX_DOUBTFUL = 256;
    /** Beyond this many, a repeat is refused. */
    static final int MAX_WITH_TWIN = 1_024;

    private static final int OVERFLOW_RETRY_MILLIS = 1_000;

    final ClientWrite write;
    private final Shard shard;
    private final LongSupplier fingerprint;
    private final RetryStatus status;
    /** The owners' responses; empty until they were asked. */
    private final Set<RequestState> states = EnumSet.noneOf(RequestState.class);

    /** @param fingerprint called only if the write has an id, and seldom */
    RequestCheck(ClientWrite write, LongSupplier fingerprint) {
        this.write = write;
        this.shard = write.shard();
        this.fingerprint = fingerprint;
        this.status = statusOf(write);
    }

    /** With last writer wins, no merge drops a first attempt that follows its retry, so a node that was away asks. */
    private static RetryStatus statusOf(ClientWrite write) {
        WriteRequest request = write.request();
        if (request.id() == null) {
            return RetryStatus.FIRST;
        }
        RetryStatus marked = request.options().retryStatus();
        boolean mayBeOvertaken = marked == RetryStatus.FIRST
                && write.bucket().siblings() == BucketSettings.Siblings.LWW
                && write.shard()
                        .requests
                        .mayHaveMissedRetry(write.shard().ports.clock().wallMillis());
        return mayBeOvertaken ? RetryStatus.POSSIBLE_COPY : marked;
    }

    long fingerprint() {
        return fingerprint.getAsLong();
    }

    boolean mayBeCopy() {
        return status != RetryStatus.FIRST;
    }

    boolean isRepeat() {
        return status.isRepeat();
    }

    /** Whether the owners must be asked about the request before it is applied to this record. */
    boolean needsLookup(KeyRecord base) {
        return status.isRepeat()
                || (status == RetryStatus.POSSIBLE_COPY
                        && (isBusy(base) || countWithTwin(base) >= shard.scaled(ANNOUNCE_FROM)));
    }

    /** A first attempt asks no other owner, but its retry may have overtaken it, which this node then remembers. */
    void checkOvertaken(KeyRecord base) {
        if (status == RetryStatus.FIRST
                && write.request().id() != null
                && isBusy(base)
                && shard.requests.wasApplied(write.key(), fingerprint())) {
            states.add(RequestState.APPLIED);
        }
    }

    void onState(RequestState state) {
        states.add(state);
    }

    /** Whether an earlier attempt was applied, although the record may have dropped it. */
    boolean wasApplied() {
        return states.contains(RequestState.APPLIED);
    }

    /** Returns the earlier attempt that a record holds, or {@code null}. */
    @Nullable
    RecordedRequest findIn(KeyRecord record) {
        if (write.request().id() == null) {
            return null;
        }
        long wanted = fingerprint();
        return RecordedRequest.allOf(record).stream()
                .filter(recorded -> recorded.fingerprint() == wanted)
                .findFirst()
                .orElse(null);
    }

    /** Whether an earlier attempt may have been applied, although neither the record nor an owner reports it. */
    boolean mayBeForgotten(KeyRecord base) {
        return isBusy(base) && !states.contains(RequestState.NEW) && !states.contains(RequestState.ANNOUNCED);
    }

    /**
     * Returns the failure of a write that is no known duplicate, or {@code null} if it may be applied.
     *
     * @param hasEvicted whether the record has dropped recent requests below feature level 9, when no owner noted them
     */
    @Nullable
    RequestFailure refusal(KeyRecord base, boolean hasEvicted, Route route) {
        if (status == RetryStatus.LATE) {
            return tooLate("the time for retries has ended", route);
        } else if (status == RetryStatus.REPEAT && (hasEvicted || mayBeForgotten(base))) {
            return tooLate("its owners no longer know all its recent requests", route);
        } else if (states.contains(RequestState.UNKNOWN_AFTER_OVERFLOW) && mayBeForgotten(base)) {
            String detail = "the owners of this busy key have no room for more request ids; retry later";
            return Failures.refused(Reason.OVERLOADED, detail, OVERFLOW_RETRY_MILLIS, route);
        } else if (hasOtherAttempt() && countWithTwin(base) >= shard.scaled(MAX_WITH_TWIN)) {
            return tooLate("it has had too many retries that not all nodes may have seen", route);
        }
        return null;
    }

    /** Whether the record must keep the request until all owners have been read. */
    boolean mayHaveTwin(KeyRecord base, Route route) {
        // With last writer wins, every retry reads first, so a twin is older than the writes that follow the retry.
        if (status == RetryStatus.FIRST || Shard.siblingsModeOf(write.bucket(), base) == SiblingsMode.LWW) {
            return false;
        }
        // A retry is often the first sign of an outage, so it is kept even if this node knows of none.
        if (hasOtherAttempt()) {
            return true;
        }
        boolean hasRoom = countWithTwin(base) < shard.scaled(MAX_DOUBTFUL);
        // An attempt from the first moments of an outage may not have been announced.
        return states.isEmpty() ? hasRoom || !needsLookup(base) : hasRoom && isOutage(route);
    }

    static RequestFailure tooLate(String cause, Route route) {
        String detail = "the key cannot determine whether an earlier attempt was applied, because " + cause
                + "; read the key, and send a new request if the change is missing";
        return Failures.refused(Reason.TOO_LATE, detail, 0, route).withOutcome(Outcome.UNKNOWN);
    }

    private boolean hasOtherAttempt() {
        return status.isRepeat() || states.contains(RequestState.ANNOUNCED);
    }

    private boolean isOutage(Route route) {
        return shard.outages.isOngoing()
                || shard.responsiveOwners(route) < route.preferences().current().size();
    }

    private boolean isBusy(KeyRecord base) {
        return RecordMarks.of(base).hasForgottenRecently(shard.ports.clock().wallMillis());
    }

    private static int countWithTwin(KeyRecord base) {
        return RecordedRequest.countWithTwin(base, Long.MAX_VALUE);
    }
}
