package io.gramme.node.replication.coordinator.service;

import io.gramme.node.base.metrics.CoordinatorMetrics.Result;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.requests.SlowRequest;
import io.gramme.node.base.requests.SpanNames;
import io.gramme.node.base.traces.OpenSpan;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.ForwardMessage.ForwardReply;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.ServingCheck;
import io.gramme.node.replication.coordinator.UnavailableFeature;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.relay.Relays;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.replication.coordinator.write.ForwardCodec;
import io.gramme.node.replication.coordinator.write.ForwardOperation;
import io.gramme.node.replication.coordinator.write.ForwardReplyCodec;
import io.gramme.node.replication.coordinator.write.LocalWrites;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates or forwards writes. A write is coordinated by an owner, or by a fallback if no owner is reachable; any
 * other node forwards it once. Owners also forward a conditional write to the first available owner. Confined to the
 * shard's event loop.
 */
final class WriteHandler implements RequestHandler<WriteRequest, WriteResult> {
    private final Shard shard;
    private final Admission admission;
    private final LocalWrites localWrites;

    WriteHandler(Shard shard, Admission admission, Relays relays) {
        this.shard = shard;
        this.admission = admission;
        this.localWrites = new LocalWrites(shard, relays);
    }

    @Override
    public void start(WriteRequest request, Route route, Consumer<WriteResult> onResult) {
        long bytes = request.mutation().content().value().length();
        shard.ports
                .recentRequests()
                .onRequest(request.key(), true, bytes, request.timeline().startedNanos());
        ShardStore store = shard.store();
        RequestFailure refusal =
                request.mutation() instanceof Mutation.Patch patch ? patchRefusal(request, patch, route) : null;
        if (request.options().mode() == WriteRequest.Mode.OVERSIZE
                && !route.ring().level().allows(FeatureLevel.OVERSIZE_PUTS)) {
            refusal = UnavailableFeature.oversizePuts(route.ring());
        }
        if (refusal == null) {
            refusal = localWrites.admit(request, route);
        }
        if (refusal != null) {
            onResult.accept(refusal);
        } else if (store != null
                && route.preferences().selfIsOwner()
                && shard.mayIssueDots(route)
                && store.mayCoordinateWrite(request.key())
                && !ForwardOperation.belongsToAnotherOwner(request, route)) {
            Consumer<WriteResult> onLocalResult =
                    ForwardOperation.forwardIfDiskFull(localWrites, route, request, onResult);
            localWrites.start(store, route, request, onLocalResult);
        } else {
            new ForwardOperation(localWrites, route, request, onResult).start();
        }
    }

    /** Only the node that receives a patch checks this, because the bucket's setting may reach the owners later. */
    private @Nullable RequestFailure patchRefusal(WriteRequest request, Mutation.Patch patch, Route route) {
        if (!route.ring().level().allows(FeatureLevel.PATH_OPERATIONS)
                && patch.parsed().usesPathOperations()) {
            return UnavailableFeature.pathOperations(route.ring());
        }
        BucketSettings.Siblings siblings =
                shard.ports.buckets().settings(request.key().bucket()).siblings();
        if (siblings == BucketSettings.Siblings.MERGE) {
            // The setting proves that the cluster has reached the level, even if the new ring has not arrived here.
            return null;
        }
        if (!route.ring().level().allows(FeatureLevel.DOCUMENTS)) {
            return UnavailableFeature.documents(route.ring());
        }
        String remedy = siblings == null
                ? "set it with gramme bucket set"
                : "this bucket has another permanent value, so choose a new bucket";
        String detail = "only a bucket with the setting siblings=merge accepts patches; " + remedy + ", or use PUT";
        RequestFailure refusal = Failures.refused(Reason.WRONG_TYPE, detail, 0, route);
        // A node that already has the setting may have applied another copy. The client of a sender rules copies out.
        boolean mayBeCopy =
                request.options().retryStatus() == WriteRequest.RetryStatus.POSSIBLE_COPY && !patch.sequenced();
        return siblings == null && mayBeCopy ? refusal.withOutcome(Outcome.UNKNOWN) : refusal;
    }

    /** Coordinates a write that another node forwarded. It is never forwarded again. */
    void onForward(Forward forward, @Nullable OpenSpan span, Responder responder) {
        long nowNanos = shard.nowNanos();
        if (responder.deadlineNanos() - nowNanos < 1_000_000) {
            responder.refuse(new NotServed(Refusal.Reason.EXPIRED));
            return;
        }
        WriteRequest request;
        try {
            request = ForwardCodec.decode(
                    forward.body(),
                    new RequestTimeline(nowNanos, nowNanos, span),
                    startByMillis -> shard.deadlineOf(responder, startByMillis));
        } catch (MalformedRecordException e) {
            responder.refuse(new NotServed(Refusal.Reason.MALFORMED));
            return;
        }
        if (!shard.prefetcher().mustWait(request.key(), Part.RECORD)) {
            coordinate(request, responder);
            return;
        }
        if (shard.refuseIfDiskIsBehind(responder)) {
            return;
        }
        shard.prefetcher().whenCached(request.key(), Part.RECORD, forward.body().length, () -> {
            if (responder.deadlineNanos() - shard.nowNanos() > 0) {
                coordinate(request, responder);
            } else {
                responder.refuse(new NotServed(Refusal.Reason.EXPIRED));
            }
        });
    }

    private void coordinate(WriteRequest request, Responder responder) {
        ShardStore store = shard.store();
        Route route = shard.route(request.key());
        if (store == null || route == null || !mayServe(route, request)) {
            responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
            return;
        }
        Consumer<WriteResult> onResult = result -> {
            responder.reply(new ForwardReply(ForwardReplyCodec.encode(result)));
            boolean failed = result instanceof RequestFailure && Admission.kindOf(result) != Result.CONFLICT;
            String failure = failed ? ((RequestFailure) result).detail() : null;
            SpanNames.endCoordinatorSpan(
                    request.timeline(),
                    request.operation().text(),
                    request.key().bucket(),
                    failure);
            recordIfSlow(request, route, responder.from());
        };
        Consumer<WriteResult> onDone = admission.admit(request, onResult, refusal -> {
            if (refusal.isOverload() || refusal.reason() == Reason.DRAINING) {
                responder.refuse(new NotServed(
                        Refusal.Reason.OVERLOADED, shard.ports.gate().retryAfterMillis()));
            } else {
                responder.reply(new ForwardReply(ForwardReplyCodec.encode(refusal)));
            }
        });
        if (onDone == null) {
            return;
        }
        RequestFailure servingRefusal = ServingCheck.refusal(route.ring());
        RequestFailure refusal = servingRefusal != null ? servingRefusal : localWrites.admit(request, route);
        if (refusal != null) {
            onDone.accept(refusal);
        } else {
            shard.contain(request.key(), () -> localWrites.start(store, route, request, onDone));
        }
    }

    /** Records a slow forwarded write here, because the forwarding node cannot see why it was slow. */
    private void recordIfSlow(WriteRequest request, Route route, NodeId from) {
        long nowNanos = shard.nowNanos();
        if (shard.ports.recentRequests().isSlow(nowNanos - request.timeline().dispatchedNanos(), nowNanos)) {
            Key key = request.key();
            OpenSpan span = request.timeline().span();
            shard.ports
                    .recentRequests()
                    .add(new SlowRequest(
                            request.requestId(),
                            request.operation().text(),
                            key.bucket(),
                            key,
                            0,
                            request.mutation().content().value().length(),
                            route.ring().members().byId(from).map(Member::name).orElseGet(from::toString),
                            true,
                            span == null ? null : span.context().traceId(),
                            shard.ports.clock().wallMillis(),
                            nowNanos,
                            request.timeline()));
        }
    }

    private boolean mayServe(Route route, WriteRequest request) {
        boolean actsAsFallback =
                shard.isSloppy(request.key()) && shard.mayActAsFallback() && !localWrites.needsOwner(request, route);
        return shard.mayIssueDots(route) && (route.preferences().selfIsOwner() || actsAsFallback);
    }
}
