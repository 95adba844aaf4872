package io.gramme.chaos.cluster;

import io.gramme.node.app.LoopPorts;
import io.gramme.node.app.Node;
import io.gramme.node.app.NodeInspector;
import io.gramme.node.app.NodePorts;
import io.gramme.node.app.sim.NodeLauncher;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.FindResult;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.SweepResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.list.Sweep;
import io.gramme.node.replication.find.FindRequest;
import io.gramme.node.replication.find.IndexStatus;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One process of a node. Its state may be inspected between simulation steps, when no event loop is running. */
public final class RunningNode {
    private final String machine;
    private final String region;
    private final Node node;
    private final List<SerialExecutor> loops;
    private final SimLoop simLoop;
    private final RequestTap tap;
    private final NodeInspector inspector;
    private final NodeLauncher.Launched launched;
    private @Nullable StreamService streams;

    RunningNode(String machine, String region, NodeLauncher.Launched launched, SimLoop simLoop, RequestTap tap) {
        this.machine = machine;
        this.region = region;
        this.tap = tap;
        this.launched = launched;
        this.node = launched.node();
        this.loops = launched.ports().shards().stream().map(LoopPorts::loop).toList();
        this.simLoop = simLoop;
        this.inspector = new NodeInspector(node);
    }

    public String machine() {
        return machine;
    }

    /** The name of the machine's region. */
    public String region() {
        return region;
    }

    /** The region whose owners the node uses. It differs from the machine's until that region is added to the ring. */
    public String effectiveRegion() {
        Ring ring = ring();
        return ring == null ? region : ring.region().name();
    }

    public Node node() {
        return node;
    }

    /** The node's wall clock: the machine's clock, corrected by its peers' clocks. */
    public long wallMillis() {
        return launched.ports().clock().wallMillis();
    }

    /** The node's identity, which is stored on its disk. */
    public NodeId id() {
        return node.views(0).current().self();
    }

    /** The number of times that its disk was found to be restored, cloned or corrupt. */
    public int generation() {
        return node.identity().current().generation();
    }

    /** Whether the node is ready and may issue dots. */
    public boolean isServing() {
        return node.isReady() && node.views(0).current().mayCoordinate();
    }

    /** Whether the node has confirmed that its disk was not restored. Until then it cannot report a key as absent. */
    public boolean isRestoreRuledOut() {
        return node.views(0).current().isRestoreRuledOut();
    }

    /** The newest ring that the node has. */
    public @Nullable Ring ring() {
        return node.views(0).current().ring();
    }

    /** The shards' event loops; the first is the control loop. */
    public List<SerialExecutor> loops() {
        return loops;
    }

    /** The records of a shard, or {@code null} until the node has joined the ring and opened its store. */
    public @Nullable RecordStore records(int shard) {
        return node.records(shard);
    }

    /** Direct access to the node's state, bypassing all protocols. */
    public NodeInspector inspector() {
        return inspector;
    }

    /** The node's client stream endpoint; requires a ring. */
    StreamService streams() {
        StreamService service = streams;
        if (service == null) {
            service = new StreamService(
                    this, launched.ports(), Invariants.checkNotNull(ring(), "a node without a ring has no data port"));
            streams = service;
        }
        return service;
    }

    /** Passes an HTTP request to the data routes. Call it on the first event loop; requires a ring. */
    public void serve(io.gramme.node.api.http.exchange.Call call) {
        streams().serve(call);
    }

    /** Reports a request from a client stream to the tap, and returns the observer of its result. */
    Consumer<Object> observe(Object request) {
        if (request instanceof WriteRequest write) {
            Consumer<WriteResult> observer = tap.onWrite(this, write);
            return result -> observer.accept((WriteResult) result);
        } else if (request instanceof ReadRequest read) {
            Consumer<ReadResult> observer = tap.onRead(this, read);
            return result -> observer.accept((ReadResult) result);
        }
        return result -> {};
    }

    /** Sends a write to this node. The result arrives asynchronously, or never. */
    public Call<WriteResult> write(WriteRequest request, Consumer<WriteResult> listener) {
        return write(request, 0, listener);
    }

    /** @param startByMillis as in {@code Gramme-Start-By}, or 0 for none */
    public Call<WriteResult> write(WriteRequest request, long startByMillis, Consumer<WriteResult> listener) {
        Deadline.Limits limits = new Deadline.Limits(request.deadline().timeoutMillis(), 0, startByMillis);
        return call(
                request.deadline().timeoutMillis(),
                onResult -> node.coordinator(0)
                        .execute(request.withDeadline(inspector.pauses(0).deadline(limits)), onResult),
                tap.onWrite(this, request).andThen(listener));
    }

    /** Sends a read to this node. The result arrives asynchronously, or never. */
    public Call<ReadResult> read(ReadRequest request, Consumer<ReadResult> listener) {
        return call(
                request.deadline().timeoutMillis(),
                onResult -> node.coordinator(0).execute(request, onResult),
                tap.onRead(this, request).andThen(listener));
    }

    /** Sends a request for a strong key to this node. The result arrives asynchronously, or never. */
    public Call<StrongResult> executeStrong(StrongRequest request, Consumer<StrongResult> listener) {
        return call(
                request.deadline().timeoutMillis(),
                onResult -> node.coordinator(0)
                        .execute(
                                request.command().isChange()
                                        ? request.withDeadline(
                                                deadline(request.deadline().timeoutMillis()))
                                        : request,
                                onResult),
                listener);
    }

    /** Requests a page of a bucket or a collection from this node. The result arrives asynchronously, or never. */
    public Call<ListResult> list(ListRequest request, Consumer<ListResult> listener) {
        return call(
                request.budgetMillis(),
                onResult -> node.coordinator(0).list(request, onResult),
                tap.onList(this, request).andThen(listener));
    }

    /** Requests a page of a secondary index from this node. The result arrives asynchronously, or never. */
    public Call<FindResult> find(FindRequest request, Consumer<FindResult> listener) {
        return call(request.budgetMillis(), onResult -> node.finds(0).find(request, onResult), listener);
    }

    /** Requests the progress of a secondary index, which is empty below its feature level. */
    public Call<Optional<IndexStatus>> indexStatus(IndexSpec index) {
        return call(
                Cluster.BUDGET_MILLIS,
                onResult -> node.finds(0)
                        .status(index, Cluster.BUDGET_MILLIS, status -> onResult.accept(Optional.ofNullable(status))),
                status -> {});
    }

    /**
     * Runs one step of a clear on this node. The result arrives asynchronously, or never.
     *
     * @param coordinator must delegate to the coordinator of the node's first shard
     */
    public Call<SweepResult> clear(ListRequest request, Coordinator coordinator, Consumer<SweepResult> listener) {
        return clear(request, WriteRequest.Options.DEFAULT, coordinator, listener);
    }

    public Call<SweepResult> clear(
            ListRequest request,
            WriteRequest.Options options,
            Coordinator coordinator,
            Consumer<SweepResult> listener) {
        return call(
                request.budgetMillis(),
                onResult -> Sweep.clear(
                        sweepPorts(coordinator), request, options, deadline(request.budgetMillis()), onResult),
                listener);
    }

    public Call<SweepResult> count(ListRequest request, Coordinator coordinator, Consumer<SweepResult> listener) {
        return call(
                request.budgetMillis(), onResult -> Sweep.count(sweepPorts(coordinator), request, onResult), listener);
    }

    /** Returns the deadline that a route would give to a change. */
    private Deadline deadline(int budgetMillis) {
        return inspector.pauses(0).deadline(Deadline.Limits.of(budgetMillis));
    }

    private Sweep.Ports sweepPorts(Coordinator coordinator) {
        NodePorts ports = launched.ports();
        return new Sweep.Ports(coordinator, ports.clock(), ports.shards().get(0).timers());
    }

    private <R> Call<R> call(int budgetMillis, Consumer<Consumer<R>> request, Consumer<R> listener) {
        Call<R> call = new Call<>(machine, simLoop, budgetMillis);
        loops.get(0)
                .execute(() -> request.accept(result -> {
                    call.complete(result);
                    listener.accept(result);
                }));
        return call;
    }
}
