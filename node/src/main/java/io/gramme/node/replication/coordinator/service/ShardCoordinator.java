package io.gramme.node.replication.coordinator.service;

import io.gramme.node.base.metrics.AdmissionMetrics.Kind;
import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.metrics.CoordinatorMetrics.Result;
import io.gramme.node.base.requests.Phases;
import io.gramme.node.base.requests.SlowRequest;
import io.gramme.node.base.requests.SpanNames;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.traces.OpenSpan;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.transport.AdminMessage.Scan;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.ForwardMessage.Forwarded;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.TraceMessage.Traced;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.node.replication.coordinator.Explanation;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.list.ListOperation;
import io.gramme.node.replication.coordinator.list.OtherShards;
import io.gramme.node.replication.coordinator.list.ScanPage;
import io.gramme.node.replication.coordinator.list.Scanner;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.read.QuorumRead;
import io.gramme.node.replication.coordinator.read.ReadCore;
import io.gramme.node.replication.coordinator.read.ReadOperation;
import io.gramme.node.replication.coordinator.replica.Explainer;
import io.gramme.node.replication.coordinator.replica.ReplicaService;
import io.gramme.node.replication.coordinator.shard.CoordinatorPorts;
import io.gramme.node.replication.coordinator.shard.ReadTrust;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.replication.coordinator.write.ForwardCodec;
import io.gramme.node.replication.coordinator.write.ForwardOperation;
import io.gramme.node.replication.coordinator.write.ForwardedCodec;
import io.gramme.node.replication.coordinator.write.WriteOperation;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates reads and writes for the keys of one shard. Any node coordinates a read, because a read creates no dot. A
 * write is coordinated by an owner, or by a fallback if no owner is reachable; any other node forwards it once.
 * Confined to the shard's event loop.
 */
public final class ShardCoordinator implements Coordinator {
    private static final int STARTING_MILLIS = 500;
    /** Maximum concurrent listings per shard, because each one sends many requests. */
    private static final int MAX_LISTINGS = 8;

    private final Shard shard;
    private final ReplicaService replicas;
    private final Explainer explainer;
    private final Scanner scanner;
    private int listings;

    /** Registers with the transport. Peers receive "not ready" until {@link #open} is called. */
    public ShardCoordinator(CoordinatorPorts ports, CoordinatorSettings settings) {
        this.shard = new Shard(ports, settings);
        this.replicas = new ReplicaService(shard);
        this.explainer = new Explainer(shard);
        replicas.listen();
        this.scanner = new Scanner(shard);
        explainer.listen();
        scanner.listen();
        ports.transport().handle(Forward.class, (forward, responder) -> onForward(forward, null, responder));
        ports.transport().handle(Traced.class, this::onTraced);
    }

    /** Starts serving as a replica and coordinator, once this node is a ring member and its store is open. */
    public void open(ShardStore store) {
        shard.open(store);
    }

    /**
     * Sets the source of each partition's last repair time, for {@link #explain}.
     *
     * @param millisOfPartition wall-clock time, or 0 if there was no repair since the process started
     */
    public void lastRepair(IntToLongFunction millisOfPartition) {
        explainer.lastRepair(millisOfPartition);
    }

    @Override
    public void explain(Key key, int budgetMillis, Consumer<@Nullable Explanation> onExplained) {
        explainer.explain(key, budgetMillis, onExplained);
    }

    @Override
    public void list(ListRequest request, Consumer<ListResult> onResult) {
        list(
                request,
                new OtherShards() {
                    @Override
                    public Coordinator coordinator() {
                        return ShardCoordinator.this;
                    }

                    @Override
                    public void scan(Scan scan, Consumer<@Nullable ScanPage> onPage) {
                        onPage.accept(ShardCoordinator.this.scan(scan));
                    }
                },
                onResult);
    }

    /** Scans a range of a partition of this shard; returns {@code null} if it is not owned or not readable. */
    @Nullable
    ScanPage scan(Scan scan) {
        return scanner.scan(scan);
    }

    /** Lists one page, using this node's other shards for their partitions. */
    void list(ListRequest request, OtherShards neighbours, Consumer<ListResult> onResult) {
        Ring ring = shard.ports.views().current().ring();
        if (ring == null) {
            onResult.accept(starting());
        } else if (listings >= MAX_LISTINGS || shard.ports.gate().isDraining()) {
            onResult.accept(turnedAway());
        } else if (request.r() != null && request.r() > ring.shape().replicas()) {
            onResult.accept(RequestFailure.of(
                    Reason.INVALID_PARAMETER,
                    Outcome.NONE,
                    "r=" + request.r() + ", allowed 1.." + ring.shape().replicas()));
        } else {
            listings++;
            new ListOperation(shard, neighbours, ring, request, result -> {
                        listings--;
                        onResult.accept(result);
                    })
                    .start();
        }
    }

    /** Sets the policy for which partitions count in reads. Call before serving. */
    public void trust(ReadTrust trust) {
        shard.trust(trust);
    }

    /** The number of requests in flight, including those that continue after responding. */
    public int underWay() {
        return shard.timer.size();
    }

    @Override
    public void read(ReadRequest request, Consumer<ReadResult> onResult) {
        Consumer<ReadResult> finish = admitted(Operation.GET, request.phases(), onResult);
        if (finish == null) {
            onResult.accept(turnedAway());
            return;
        }
        Route route = shard.route(request.key());
        if (route == null) {
            finish.accept(starting());
            return;
        }
        BucketSettings bucket = shard.ports.buckets().settings(request.key().bucket());
        Quorums.Result quorum = Quorums.read(request, bucket, shard.settings, route);
        ConsistencyLevel level = quorum.level();
        if (level == null) {
            finish.accept(Invariants.present(quorum.failure(), "a quorum without level and failure"));
            return;
        }
        ReadCore.Options options = new ReadCore.Options(request.consistent(), request.readAfter(), true);
        ReadOperation.Query query =
                new ReadOperation.Query(request.key(), level, options, request.budgetMillis(), request.phases());
        new ReadOperation(shard, route, query, outcome -> {
                    ReadResult result = resultOf(outcome, bucket);
                    long bytes = result instanceof ReadResult.Found found ? bytes(found) : 0;
                    shard.ports
                            .recent()
                            .asked(request.key(), false, bytes, request.phases().begunNanos());
                    finish.accept(result);
                })
                .start();
    }

    private static long bytes(ReadResult.Found found) {
        long bytes = 0;
        for (Sibling sibling : found.view().siblings()) {
            bytes += sibling.content().value().length();
        }
        return bytes;
    }

    private ReadResult resultOf(QuorumRead outcome, BucketSettings bucket) {
        if (outcome instanceof QuorumRead.Missed missed) {
            return missed.failure();
        }
        QuorumRead.Merged read = (QuorumRead.Merged) outcome;
        KeyRecord merged = read.merged();
        if (merged == null) {
            return new ReadResult.NotFound(null, read.achieved());
        }
        LiveView view = shard.view(merged, bucket);
        shard.ports.metrics().siblings(view.siblings().size());
        return view.isNotFound()
                ? new ReadResult.NotFound(view.context(), read.achieved())
                : new ReadResult.Found(view, read.achieved());
    }

    @Override
    public void write(WriteRequest request, Consumer<WriteResult> onResult) {
        Operation operation = request.content().tombstone() ? Operation.DELETE : Operation.PUT;
        Consumer<WriteResult> finish = admitted(operation, request.phases(), onResult);
        if (finish == null) {
            onResult.accept(turnedAway());
            return;
        }
        Route route = shard.route(request.key());
        if (route == null) {
            finish.accept(starting());
            return;
        }
        long bytes = request.content().value().length();
        shard.ports.recent().asked(request.key(), true, bytes, request.phases().begunNanos());
        ShardStore store = shard.store();
        if (store != null && route.preferences().selfIsOwner() && shard.mayIssueDots(route)) {
            Consumer<WriteResult> end =
                    ForwardOperation.elsewhereIfFull(shard, route, request, isSloppy(request), finish);
            new WriteOperation(shard, store, route, request, end).start();
        } else {
            new ForwardOperation(shard, route, request, isSloppy(request), finish).start();
        }
    }

    private boolean isSloppy(WriteRequest request) {
        Boolean sloppy = shard.ports.buckets().settings(request.key().bucket()).sloppy();
        return sloppy != null ? sloppy : shard.settings.sloppy();
    }

    /** Serves a traced request, even if tracing is disabled on this node. */
    private void onTraced(Traced traced, Responder responder) {
        OpenSpan span = shard.ports.tracer().goOn(traced.caller());
        if (traced.request() instanceof Forward forward) {
            onForward(forward, span, responder);
        } else {
            replicas.serve(traced.request(), span, responder);
        }
    }

    /** Coordinates a write that another node forwarded. It is never forwarded again. */
    private void onForward(Forward forward, @Nullable OpenSpan span, Responder responder) {
        long now = shard.nowNanos();
        long left = (responder.deadlineNanos() - now) / 1_000_000;
        if (left <= 0) {
            responder.refuse(new NotServed(Refusal.Reason.EXPIRED));
            return;
        }
        WriteRequest request;
        try {
            request = ForwardCodec.decode(forward.body(), (int) left, new Phases(now, now, span));
        } catch (MalformedRecordException malformed) {
            responder.refuse(new NotServed(Refusal.Reason.MALFORMED));
            return;
        }
        ShardStore store = shard.store();
        Route route = shard.route(request.key());
        if (store == null || route == null || !mayServe(route, request)) {
            responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
            return;
        }
        Operation operation = request.content().tombstone() ? Operation.DELETE : Operation.PUT;
        Consumer<WriteResult> finish = admitted(operation, request.phases(), result -> {
            responder.reply(new Forwarded(ForwardedCodec.encode(result)));
            boolean failed = result instanceof RequestFailure && kindOf(result) != Result.CONFLICT;
            String failure = failed ? ((RequestFailure) result).detail() : null;
            SpanNames.coordinated(
                    request.phases(), operation.text(), request.key().bucket(), failure);
            remember(request, route, responder.from());
        });
        if (finish == null) {
            responder.refuse(
                    new NotServed(Refusal.Reason.OVERLOADED, shard.ports.gate().retryAfterMillis()));
            return;
        }
        new WriteOperation(shard, store, route, request, finish).start();
    }

    /** Records a slow forwarded write here, because the forwarding node cannot see why it was slow. */
    private void remember(WriteRequest request, Route route, NodeId from) {
        long now = shard.nowNanos();
        if (shard.ports.recent().isSlow(now - request.phases().givenNanos(), now)) {
            Key key = request.key();
            OpenSpan span = request.phases().span();
            shard.ports
                    .recent()
                    .add(new SlowRequest(
                            request.requestId(),
                            request.content().tombstone() ? "delete" : "put",
                            key.bucket(),
                            key.name(),
                            0,
                            request.content().value().length(),
                            route.ring().members().byId(from).map(Member::name).orElseGet(from::toString),
                            true,
                            span == null ? null : span.context().trace(),
                            shard.ports.clock().wallMillis(),
                            now,
                            request.phases()));
        }
    }

    private boolean mayServe(Route route, WriteRequest request) {
        boolean actsAsFallback = isSloppy(request) && shard.mayActAsFallback();
        return shard.mayIssueDots(route) && (route.preferences().selfIsOwner() || actsAsFallback);
    }

    /** Admits a request. Returns the callback for its result, or {@code null} if it is rejected. */
    private <R> @Nullable Consumer<R> admitted(Operation operation, Phases phases, Consumer<R> onResult) {
        if (!shard.ports.gate().enter(Kind.CLIENT)) {
            return null;
        }
        long began = shard.nowNanos();
        phases.begun(began);
        return result -> {
            long now = shard.nowNanos();
            phases.reached(now);
            shard.ports.gate().leave(Kind.CLIENT);
            shard.ports.metrics().finished(operation, kindOf(result), now - began);
            onResult.accept(result);
        };
    }

    private static Result kindOf(Object result) {
        if (result instanceof ReadResult.NotFound) {
            return Result.NOT_FOUND;
        }
        if (!(result instanceof RequestFailure failure)) {
            return Result.OK;
        }
        return switch (failure.reason()) {
            case CONFLICT, PRECONDITION_FAILED, TOO_MANY_SIBLINGS -> Result.CONFLICT;
            case NOT_ENOUGH_REPLICAS, QUORUM_FAILED, PRIMARIES_UNAVAILABLE, STALE -> Result.QUORUM_FAILED;
            case QUORUM_TIMEOUT -> Result.TIMED_OUT;
            case OVERLOADED -> Result.OVERLOADED;
            default -> Result.REFUSED;
        };
    }

    private RequestFailure turnedAway() {
        boolean draining = shard.ports.gate().isDraining();
        return new RequestFailure(
                draining ? Reason.DRAINING : Reason.OVERLOADED,
                0,
                0,
                List.of(),
                Outcome.NONE,
                draining ? "this node is drained or stopping" : "too many requests are in flight on this node",
                null,
                null,
                shard.ports.gate().retryAfterMillis(),
                Epoch.NONE);
    }

    private static RequestFailure starting() {
        return new RequestFailure(
                Reason.STARTING,
                0,
                0,
                List.of(),
                Outcome.NONE,
                "this node does not know the ring yet",
                null,
                null,
                STARTING_MILLIS,
                Epoch.NONE);
    }
}
