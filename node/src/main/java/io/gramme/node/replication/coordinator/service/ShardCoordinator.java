package io.gramme.node.replication.coordinator.service;

import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.admission.FairSlots;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.traces.OpenSpan;
import io.gramme.node.cluster.transport.AdminMessage.Scan;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.TraceMessage.Traced;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.coordinator.BucketRefusals;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.node.replication.coordinator.Explanation;
import io.gramme.node.replication.coordinator.KeyReplicaState;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.replication.coordinator.ServingCheck;
import io.gramme.node.replication.coordinator.UnavailableFeature;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.list.BucketListing;
import io.gramme.node.replication.coordinator.list.OtherShards;
import io.gramme.node.replication.coordinator.list.ScanPage;
import io.gramme.node.replication.coordinator.list.Scanner;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.range.NameScanner;
import io.gramme.node.replication.coordinator.range.RangeOperation;
import io.gramme.node.replication.coordinator.range.RangeQuery;
import io.gramme.node.replication.coordinator.range.RangeResult;
import io.gramme.node.replication.coordinator.relay.RelayLog;
import io.gramme.node.replication.coordinator.relay.Relays;
import io.gramme.node.replication.coordinator.replica.Explainer;
import io.gramme.node.replication.coordinator.replica.ReplicaService;
import io.gramme.node.replication.coordinator.shard.CoordinatorPorts;
import io.gramme.node.replication.coordinator.shard.PurgeQueries;
import io.gramme.node.replication.coordinator.shard.RequestTimer;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.replication.coordinator.write.Gateway;
import io.gramme.node.store.storage.ReplicaTrust;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the requests for the keys of one shard: admits each request, routes it, and passes it to the {@link
 * RequestHandler} for its type. Requests arrive through {@link Coordinators}. Confined to the shard's event loop.
 */
public final class ShardCoordinator {
    /** Maximum concurrent listings per shard and caller, because each one sends many requests. */
    private static final int MAX_LISTINGS = 16;

    private final Shard shard;
    private final Admission admission;
    private final WriteHandler writes;
    private final Map<Class<?>, RequestHandler<?, ?>> handlers = new HashMap<>();
    private final ReplicaService replicas;
    private final Explainer explainer;
    private final Scanner scanner;
    private final RangeOperation.Parts rangeParts;
    private final Gateway gateway;
    private final Relays relays;
    private final ShardWatches watches;
    private final FairSlots listings = new FairSlots(MAX_LISTINGS);
    private @Nullable BiConsumer<ListRequest, Consumer<ListResult>> strongListHandler;

    /** Registers with the transport. Peers receive "not ready" until {@link #open} is called. */
    public ShardCoordinator(CoordinatorPorts ports, CoordinatorSettings settings) {
        this.shard = new Shard(ports, settings);
        this.admission = new Admission(shard);
        this.gateway = new Gateway(shard);
        this.relays = new Relays(shard);
        this.watches = new ShardWatches(shard);
        this.writes = new WriteHandler(shard, admission, relays);
        register(ReadRequest.class, new ReadHandler(shard, relays));
        register(WriteRequest.class, writes);
        this.replicas = new ReplicaService(shard);
        this.explainer = new Explainer(shard);
        replicas.listen();
        new RelayService(shard, replicas, gateway, relays).listen();
        this.scanner = new Scanner(shard);
        explainer.listen();
        scanner.listen();
        this.rangeParts = new RangeOperation.Parts(shard, new NameScanner(shard), relays, this::execute);
        rangeParts.scanner().listen(replicas);
        register(RangeRequest.class, new RangeHandler(rangeParts));
        ports.transport().handle(Forward.class, (forward, responder) -> writes.onForward(forward, null, responder));
        ports.transport().handle(Traced.class, this::onTraced);
    }

    /** Starts serving as a replica and coordinator, once this node is a ring member and its store is open. */
    public void open(ShardStore store) {
        shard.open(store);
        watches.open(store.records());
    }

    /**
     * Sets the source of each partition's last repair time, for {@link #explain}.
     *
     * @param millisOfPartition wall-clock time, or 0 if there was no repair since the process started
     */
    public void setLastRepairSource(IntToLongFunction millisOfPartition) {
        explainer.setLastRepairSource(millisOfPartition);
    }

    /** Sets the source of this node's promise and vote in a partition, for explanations of strong keys. */
    public void setAcceptorSource(IntFunction<KeyReplicaState.@Nullable Acceptor> ofPartition) {
        explainer.setAcceptorSource(ofPartition);
    }

    void explain(Key key, int budgetMillis, Consumer<@Nullable Explanation> onExplained) {
        explainer.explain(key, budgetMillis, onExplained);
    }

    /** Scans a range of a partition of this shard; the page is {@code null} if it is not owned or not readable. */
    void scan(Scan scan, Consumer<@Nullable ScanPage> onPage) {
        scanner.scan(scan, onPage);
    }

    /** Reads a range of names in a partition of this shard, as part of a listing. */
    void readRange(RangeQuery query, Consumer<RangeResult> onResult) {
        if (shard.ports.views().current().ring() == null) {
            onResult.accept(new RangeResult.Failed(Admission.startingFailure()));
        } else {
            new RangeOperation(rangeParts, query, onResult).start();
        }
    }

    /** Lists one page, using this node's other shards for their partitions. */
    void list(ListRequest request, OtherShards otherShards, Consumer<ListResult> onResult) {
        Ring ring = shard.ports.views().current().ring();
        byte[] bucket = request.selection().bucket();
        BucketShare share = shard.ports.buckets().share(bucket);
        RequestFailure closed = BucketRefusals.unlessOpen(shard.ports.buckets().policy(bucket));
        RequestFailure refusal = ring == null || closed != null ? closed : ServingCheck.refusal(ring);
        if (ring == null) {
            onResult.accept(Admission.startingFailure());
        } else if (refusal != null) {
            onResult.accept(refusal);
        } else if (request.r() != null && request.r() > ring.shape().replicas()) {
            onResult.accept(RequestFailure.of(
                    Reason.INVALID_PARAMETER,
                    Outcome.NONE,
                    "r=" + request.r() + ", allowed 1.." + ring.shape().replicas()));
        } else if (request.selection() instanceof Selection.OfCollection collection) {
            otherShards
                    .coordinator()
                    .execute(new RangeRequest(collection, request, Deadline.after(request.budgetMillis())), onResult);
        } else if (strongListHandler != null && needsHomeRegion(ring, request)) {
            strongListHandler.accept(request, onResult);
        } else if (shard.ports.gate().isDraining()) {
            onResult.accept(admission.rejectionFailure());
        } else if (!listings.tryAcquire(share, request.caller())) {
            onResult.accept(BucketRefusals.noSlot(listings, "lists", shard.ports.gate()));
        } else {
            BucketListing.start(shard, otherShards, ring, request, result -> {
                listings.release(share, request.caller());
                onResult.accept(result);
            });
        }
    }

    private static boolean needsHomeRegion(Ring ring, ListRequest request) {
        return request.selection() instanceof Selection.OfBucket bucket
                && bucket.strong()
                && ring.hasStrongKeys()
                && (!ring.isHome() || ring.regions().homeChange().isPending());
    }

    /** Sets the handler for lists of strong keys that this region's owners cannot serve. Call before serving. */
    public void forwardStrongLists(BiConsumer<ListRequest, Consumer<ListResult>> handler) {
        strongListHandler = handler;
    }

    /** Sets the policy for which partitions count in reads. Call before serving. */
    public void setTrust(ReplicaTrust trust) {
        shard.trust(trust);
    }

    /** Connects this node's side of the purge protocol, which session reads consult. Call before serving. */
    public void setPurgeQueries(PurgeQueries local) {
        shard.setPurgeQueries(local);
    }

    /** The number of requests in flight, including those that continue after responding. */
    public int inFlight() {
        return shard.timer.size();
    }

    /** The number of shares that buckets hold of the slots for requests and lists. */
    public int heldShares() {
        return admission.holders() + listings.holders();
    }

    <R> void execute(KeyRequest<R> received, Consumer<R> onResult) {
        KeyRequest<R> request = received.withDeadline(received.deadline().started(shard.nowNanos()));
        Consumer<R> onDone = admission.admit(request, onResult, refusal -> onResult.accept(request.failed(refusal)));
        if (onDone == null) {
            return;
        }
        if (!shard.prefetcher().mustWait(request.key(), request.storedPart())) {
            start(request, onDone);
        } else if (shard.prefetcher().isFull()) {
            // A request that times out leaves the gate, but stays in the prefetcher until its read ends.
            shard.ports.gate().onQueueTooLong();
            onDone.accept(request.failed(admission.diskQueueFailure()));
        } else {
            new DiskWait<>(request, onDone).begin();
        }
    }

    /** A request that waits for the local disk. The wait counts towards its timeout, and ends with it. */
    private final class DiskWait<R> implements RequestTimer.Timed {
        private final KeyRequest<R> request;
        private final Consumer<R> onDone;

        private boolean finished;

        DiskWait(KeyRequest<R> request, Consumer<R> onDone) {
            this.request = request;
            this.onDone = onDone;
        }

        void begin() {
            shard.timer.add(this);
            shard.prefetcher().whenCached(request.key(), request.storedPart(), request.valueBytes(), this::onCached);
        }

        private void onCached() {
            if (onTick(shard.nowNanos())) {
                finished = true;
                start(request, onDone);
            }
        }

        @Override
        public boolean onTick(long nowNanos) {
            if (!finished && request.deadline().millisUntilDue(nowNanos) <= 0) {
                finished = true;
                String detail = "the timeout of " + request.deadline().timeoutMillis()
                        + " ms expired while the coordinator read the key from its disk; retry, and check that disk";
                onDone.accept(request.failed(RequestFailure.of(Reason.QUORUM_TIMEOUT, Outcome.NONE, detail)));
            }
            return !finished;
        }
    }

    private <R> void start(KeyRequest<R> request, Consumer<R> onDone) {
        Route route = shard.route(request.key());
        RequestFailure refusal = route == null ? null : ServingCheck.refusal(route.ring());
        if (route == null) {
            onDone.accept(request.failed(Admission.startingFailure()));
        } else if (refusal != null) {
            onDone.accept(request.failed(refusal));
        } else if (request.key().isItem() && !route.ring().level().allows(FeatureLevel.COLLECTIONS)) {
            onDone.accept(request.failed(UnavailableFeature.collections(route.ring())));
        } else if (request.key().isStrong() && !route.ring().hasStrongKeys()) {
            onDone.accept(request.failed(UnavailableFeature.strongKeys(route.ring())));
        } else {
            shard.contain(request.key(), () -> handlerOf(request).start(request, route, onDone));
        }
    }

    /** The state that the handlers of this shard share. */
    public Shard shard() {
        return shard;
    }

    /** The entry point for records from other regions. */
    public Gateway gateway() {
        return gateway;
    }

    /** Sends this shard's records to the other regions. */
    public Relays relays() {
        return relays;
    }

    /** Sets the recipient of reports on this shard's relays. Call before serving. */
    public void setRelayLog(RelayLog log) {
        relays.reportTo(log);
    }

    public ShardWatches watches() {
        return watches;
    }

    public ReplicaService replicas() {
        return replicas;
    }

    /** Sets the handler for a type of request. Call before serving. */
    public <Q extends KeyRequest<R>, R> void register(Class<Q> type, RequestHandler<Q, R> handler) {
        handlers.put(type, handler);
    }

    @SuppressWarnings("unchecked") // register() pairs each request type with a handler of that type
    private <R> RequestHandler<KeyRequest<R>, R> handlerOf(KeyRequest<R> request) {
        RequestHandler<?, ?> handler = handlers.get(request.getClass());
        return (RequestHandler<KeyRequest<R>, R>) Invariants.checkNotNull(handler, "a request type without a handler");
    }

    /** Serves a traced request, even if tracing is disabled on this node. */
    private void onTraced(Traced traced, Responder responder) {
        OpenSpan span = shard.ports.tracer().continueTrace(traced.caller());
        if (traced.request() instanceof Forward forward) {
            writes.onForward(forward, span, responder);
        } else {
            replicas.serve(traced.request(), span, responder);
        }
    }
}
