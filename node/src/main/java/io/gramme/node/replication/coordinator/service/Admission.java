package io.gramme.node.replication.coordinator.service;

import io.gramme.node.base.admission.AdmissionGate;
import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.Congestion;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.AdmissionMetrics.RequestOrigin;
import io.gramme.node.base.metrics.CoordinatorMetrics.Result;
import io.gramme.node.cluster.buckets.BucketPolicy;
import io.gramme.node.replication.coordinator.BucketRefusals;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.ring.Epoch;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Admits a shard's client requests and records their results in metrics. Confined to the shard's event loop. */
public final class Admission {
    private static final int STARTING_RETRY_MILLIS = 500;

    private final Shard shard;
    private final Congestion congestion = new Congestion();

    Admission(Shard shard) {
        this.shard = shard;
    }

    int holders() {
        return shard.ports.gate().shares().holders() + congestion.holders();
    }

    /** Admits a request, and returns the callback for its result; or passes on its refusal, and returns {@code null}. */
    <R> @Nullable Consumer<R> admit(KeyRequest<R> request, Consumer<R> onResult, Consumer<RequestFailure> onRefused) {
        AdmissionGate gate = shard.ports.gate();
        BucketPolicy policy = shard.ports.buckets().policy(request.key().bucket());
        BucketShare share = BucketShare.of(request.key().bucket(), policy.share());
        long startNanos = shard.nowNanos();
        int work = Congestion.workOf(request.valueBytes());
        RequestFailure refusal = request.isForFeed() ? null : BucketRefusals.unlessOpen(policy);
        if (refusal == null && !request.isForFeed()) {
            refusal = checkCongestion(request, share, work, startNanos);
        }
        if (refusal == null && !gate.tryAdmitClient(request.isForFeed() ? null : share)) {
            refusal = gate.hasClientSlot() ? BucketRefusals.overShare("requests") : rejectionFailure();
        }
        if (refusal != null) {
            onRefused.accept(refusal);
            return null;
        }
        long workAtStart = congestion.onStarted(share, work);
        request.timeline().started(startNanos);
        Consumer<R> onDone = result -> {
            long nowNanos = shard.nowNanos();
            request.timeline().decided(nowNanos);
            congestion.onEnded(share, work, workAtStart, nowNanos - startNanos, !(result instanceof RequestFailure));
            if (kindOf(result) == Result.TIMED_OUT || request.deadline().hasPassed()) {
                congestion.onLate(nowNanos - startNanos, nowNanos);
            }
            gate.release(request.isForFeed() ? null : share);
            if (request.timeline().crossesRegions()) {
                gate.leave(RequestOrigin.CROSS_REGION);
            } else if (request.isForFeed()) {
                // A backup's copy slows down for clients, so its own reads must not count as theirs.
                gate.leave(RequestOrigin.CLIENT);
            } else {
                gate.leaveAfter(nowNanos - startNanos);
            }
            shard.ports.metrics().finished(request.operation(), kindOf(result), nowNanos - startNanos);
            onResult.accept(result);
        };
        return shard.inFlight.track(request.key(), shard.budgetMillis(request), onDone, () -> internalFailure(request));
    }

    private @Nullable RequestFailure checkCongestion(
            KeyRequest<?> request, BucketShare share, int work, long nowNanos) {
        AdmissionGate gate = shard.ports.gate();
        LongSupplier remainingMillis =
                () -> Math.min(shard.budgetMillis(request), request.deadline().remainingMillis());
        if (congestion.wouldDelayNeighbours(share, work, nowNanos)) {
            gate.countRefusal(AdmissionMetrics.ShedReason.BUCKET_SHARE);
            return BucketRefusals.overShare("time");
        } else if (congestion.wouldBeLate(share, work, remainingMillis, nowNanos)) {
            gate.onQueueTooLong();
            return failure(
                    Reason.OVERLOADED, "this node could not finish the request in time", gate.retryAfterMillis());
        }
        return null;
    }

    private static <R> R internalFailure(KeyRequest<R> request) {
        boolean isChange = request instanceof WriteRequest
                || (request instanceof StrongRequest strong && strong.command().isChange());
        return request.failed(Failures.internal(isChange ? Outcome.UNKNOWN : Outcome.NONE));
    }

    /** The label under which a result is counted. */
    public static Result kindOf(Object result) {
        if (result instanceof ReadResult.NotFound
                || (result instanceof StrongResult.Read read && read.value() == null)) {
            return Result.NOT_FOUND;
        } else if (result instanceof StrongResult.Refused) {
            return Result.CONFLICT;
        } else if (result instanceof StrongResult.OutsideReceiptWindow) {
            return Result.REFUSED;
        }
        if (!(result instanceof RequestFailure failure)) {
            return Result.OK;
        }
        return switch (failure.reason()) {
            case CONFLICT, PRECONDITION_FAILED, TOO_MANY_SIBLINGS, WRONG_TYPE, COUNTER_OVERFLOW, DOCUMENT_TOO_LARGE ->
                Result.CONFLICT;
            case NOT_ENOUGH_REPLICAS, QUORUM_FAILED, PRIMARIES_UNAVAILABLE, STALE, NO_MAJORITY -> Result.QUORUM_FAILED;
            case QUORUM_TIMEOUT -> Result.TIMED_OUT;
            case OVERLOADED -> Result.OVERLOADED;
            default -> Result.REFUSED;
        };
    }

    /** Returns the failure for a request that was not admitted. */
    RequestFailure rejectionFailure() {
        int retryMillis = shard.ports.gate().retryAfterMillis();
        return shard.ports.gate().isDraining()
                ? failure(Reason.DRAINING, "this node is drained or stopping", retryMillis)
                : failure(Reason.OVERLOADED, "too many requests are in flight on this node", retryMillis);
    }

    /** Returns the failure for a request that would have to wait for the disk behind too many others. */
    RequestFailure diskQueueFailure() {
        return failure(
                Reason.OVERLOADED,
                "too many requests are waiting for this node's disk",
                shard.ports.gate().retryAfterMillis());
    }

    /** Returns the failure for a request that arrives before the ring is known. */
    public static RequestFailure startingFailure() {
        return failure(Reason.STARTING, "this node does not know the ring yet", STARTING_RETRY_MILLIS);
    }

    private static RequestFailure failure(Reason reason, String detail, int retryMillis) {
        return new RequestFailure(reason, 0, 0, List.of(), Outcome.NONE, detail, null, null, retryMillis, Epoch.NONE);
    }
}
