package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RegionQuorums;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.LogicalWrite;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.PagedQuery;
import io.gramme.chaos.oracle.ReadCheck;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.oracle.ResponderTracker;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Simulates the clients: executes their steps, remembers their contexts, and passes every response to the oracle. */
final class Workload {
    private static final int CLIENTS = 4;
    /** The longest time between reading an ETag and using it. */
    private static final int THINK_NANOS = 100_000_000;
    /** One in this many values may need several frames. */
    private static final int LARGE_VALUE_ODDS = 100;

    /** The time after which the queue's items have expired or been cleared, unless a fault intervenes. */
    private static final long QUEUE_LIFETIME_NANOS = 400_000_000;

    private final Cluster cluster;
    private final SwarmPlan plan;
    private final Oracle oracle;
    private final ReadCheck reads;
    private final ResponseChecks responses;
    private final List<ClientContexts> clients = new ArrayList<>();
    private final Map<Call<?>, Integer> open = new LinkedHashMap<>();
    private final Counts counts = new Counts();
    private final KeySpace keys;
    private final CoverageCollector coverage;
    private final List<PagedScan> scans = new ArrayList<>();
    private boolean scansStopped;

    /** Request counts by result. */
    static final class Counts {
        long writesAcked;
        long writesFailed;
        long readsSucceeded;
        long readsFailed;
        long retried;
        long skipped;
    }

    Workload(Cluster cluster, SwarmPlan plan, Oracle oracle, ResponderTracker responders, CoverageCollector coverage) {
        this.cluster = cluster;
        this.plan = plan;
        this.oracle = oracle;
        this.keys = new KeySpace(plan);
        this.coverage = coverage;
        ReplicaInspector replicas = new ReplicaInspector(cluster);
        this.reads = new ReadCheck(oracle, responders, key -> replicas.reportTo(key, oracle));
        this.responses = new ResponseChecks(cluster, plan, oracle, reads, counts);
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new ClientContexts());
        }
    }

    Counts counts() {
        return counts;
    }

    Cluster cluster() {
        return cluster;
    }

    ReadCheck readCheck() {
        return reads;
    }

    void count(CoverageEvent event) {
        coverage.count(event);
    }

    /** Calls without a response, and the machine that each was sent to. */
    Map<Call<?>, Integer> open() {
        return open;
    }

    /**
     * One client operation with its client and key.
     *
     * @param namesQuorums whether it overrides the bucket's quorums, which may need an owner that is dead
     * @param readsLocally whether its reads stay in their region, whatever the bucket requires
     */
    private record ClientOperation(
            Step step, ClientContexts client, Key key, Randomness random, boolean namesQuorums, boolean readsLocally) {
        int machine() {
            return step.machine();
        }
    }

    void apply(Step step) {
        Randomness random = step.randomness();
        ClientContexts client = clients.get(random.nextInt(CLIENTS));
        ClientOperation op = new ClientOperation(step, client, keys.randomKey(random), random, false, false);
        if (!cluster.machine(op.machine()).isRunning()) {
            counts.skipped++;
            return;
        }
        switch (step.action()) {
            case READ -> read(op, null, false, result -> {});
            case READ_AFTER -> read(op, client.sessionContext(op.key), false, result -> {});
            case READ_CONSISTENT -> read(op, null, true, result -> {});
            case WRITE_BLIND -> write(op, null, uniqueValue(op));
            case WRITE_ON_READ -> write(op, client.lastReadContext(op.key), uniqueValue(op));
            case WRITE_ON_WRITE -> write(op, client.lastWriteContext(op.key), uniqueValue(op));
            case WRITE_ON_OLD -> write(op, client.recentContext(op.key, random.nextInt(8)), uniqueValue(op));
            case READ_MODIFY_WRITE -> readModifyWrite(op);
            case DELETE -> write(op, contextOfDelete(op), Content.deletion(wallMillis(op)));
            case WRITE_EXPIRING -> write(op, client.lastReadContext(op.key), expiringValue(op));
            case WRITE_TWICE -> writeTwice(op);
            case WRITE_IF_MATCH -> writeIfMatch(op);
            case DELETE_FORCED -> deleteForced(op);
            case RANGE ->
                startScan(op, keys.randomRangeQuery(random), randomQuorum(random), random.nextInt(4) == 0 ? 200 : 2);
            case LIST -> startScan(op, keys.randomListQuery(random), randomQuorum(random), 20);
            case LIST_CROWD -> startScan(op, KeySpace.crowdQuery(), 1 + random.nextInt(2), 100);
            case CLEAR ->
                clear(random.nextInt(4) == 0 ? keys.randomListQuery(random) : keys.randomRangeQuery(random), 4, random);
            case CONSUME_QUEUE -> consumeQueue(op);
            default -> throw new IllegalArgumentException("not a client operation: " + step);
        }
    }

    private void startScan(ClientOperation op, PagedQuery query, int r, int pauseMillis) {
        if (r > 0 && op.random.nextInt(5) == 0) {
            scans.add(new CountScan(this, query, r, op.random).start());
        }
        ListRequest.Detail detail = op.random.nextInt(2) == 0 ? ListRequest.Detail.VALUES : ListRequest.Detail.NAMES;
        PagedScan.Behavior behavior =
                new PagedScan.Behavior(detail, r, 1 + op.random.nextInt(6), pauseMillis, op.client);
        PagedScan scan = new PagedScan(this, query, behavior, op.random);
        scans.add(scan);
        scan.start();
    }

    private void clear(PagedQuery query, int maxLimit, Randomness random) {
        if (!scansStopped) {
            scans.add(new ClearScan(this, query, 1 + random.nextInt(3), maxLimit, random).start());
        }
    }

    /** Ends the scans and clears that the steps began. Their requests in flight may still complete. */
    void stopScans() {
        scansStopped = true;
        scans.forEach(PagedScan::stop);
    }

    private void consumeQueue(ClientOperation op) {
        boolean expires = op.random.nextInt(2) == 0;
        for (Key item : keys.queueItems()) {
            Content value = uniqueValue(op);
            put(op.machine(), item, expires ? value.expiringAt(wallMillis(op) + 100) : value);
        }
        SimLoop loop = cluster.simulation().loop();
        PagedQuery wholeQueue = new PagedQuery.OfCollection(keys.queue(), false);
        // A clear also scans expired items, after which the owners skip them.
        loop.schedule(QUEUE_LIFETIME_NANOS / 2, "client", () -> clear(wholeQueue, 64, op.random));
        loop.schedule(QUEUE_LIFETIME_NANOS, "client", keys::openQueueToAllOperations);
    }

    /** Writes the plain keys of a crowded plan. All initial members must be running. */
    void writeCrowd(Randomness random) {
        for (int i = 0; i < KeySpace.CROWD_KEYS; i++) {
            put(random.nextInt(plan.shape().nodes()), KeySpace.crowdKey(i));
        }
        cluster.run(Duration.ofMillis(500));
    }

    /** Writes a small value without a context and with the bucket's settings. The machine must be running. */
    Call<WriteResult> put(int machine, Key key) {
        return put(machine, key, 0);
    }

    Call<WriteResult> put(int machine, Key key, int paddingBytes) {
        return put(machine, key, "-".repeat(paddingBytes));
    }

    Call<WriteResult> put(int machine, Key key, String padding) {
        ValueBytes value = keys.value("w" + oracle.nextNumber() + padding, false);
        return put(
                machine,
                key,
                Content.value(value, "text/plain", cluster.node(machine).wallMillis()));
    }

    private Call<WriteResult> put(int machine, Key key, Content content) {
        WriteRequest request = new WriteRequest(
                key,
                Mutation.of(content, false),
                null,
                null,
                WriteRequest.Options.DEFAULT,
                "write",
                Deadline.after(Cluster.BUDGET_MILLIS));
        Call<WriteResult> call = cluster.node(machine).write(request, observe(request, null, regionOf(machine)));
        open.put(call, machine);
        return call;
    }

    /**
     * Registers a write that is about to be sent once, and returns the observer of its result.
     *
     * @param context the context that the write is allowed to replace
     * @param region the region of the node that receives it
     */
    Consumer<WriteResult> observe(WriteRequest request, @Nullable CausalContext context, String region) {
        Content content = request.mutation().content();
        return responses.onWrite(
                oracle.begin(new LogicalWrite.WriteSpec(request.key(), content, context, null, false)),
                request,
                region);
    }

    /** Reads a key, and then deletes or overwrites all that was read. The step's machine must be running. */
    void replace(Step step, Key key, boolean readsLocally) {
        ClientOperation op = new ClientOperation(
                step, clients.get(0), key, step.randomness(), step.randomness().nextInt(3) > 0, readsLocally);
        if (step.action() == Action.DELETE) {
            afterRead(op, context -> write(op, context, Content.deletion(wallMillis(op))));
        } else {
            readModifyWrite(op);
        }
    }

    /**
     * A value that is large enough to be emptied. Most expire during the run; a quarter live so long that only a wrong
     * clock could empty them.
     */
    private Content expiringValue(ClientOperation op) {
        Content value = uniqueValue(op, 256);
        long millis = 1L + op.random.nextInt(20_000);
        long ttlMillis = millis % 4 == 0 ? 100 * millis : millis;
        return value.expiringAt(wallMillis(op) + ttlMillis);
    }

    private static @Nullable CausalContext contextOfDelete(ClientOperation op) {
        return op.random.nextInt(4) == 0 ? op.client.lastWriteContext(op.key) : op.client.lastReadContext(op.key);
    }

    private long wallMillis(ClientOperation op) {
        return cluster.node(op.machine()).wallMillis();
    }

    /** Returns a unique value, which identifies its write. */
    private Content uniqueValue(ClientOperation op) {
        return uniqueValue(op, 0);
    }

    private Content uniqueValue(ClientOperation op, int minBytes) {
        String text = "w" + oracle.nextNumber() + "-";
        int maxBytes = op.random.nextInt(LARGE_VALUE_ODDS) == 0 ? 2 * WireLimits.MAX_FRAME_BYTES : plan.valueBytes();
        String padded = text + "x".repeat(minBytes + op.random.nextInt(maxBytes));
        return Content.value(keys.value(padded, KeySpace.mayOverflow(op.step, op.key)), "text/plain", wallMillis(op));
    }

    private void read(
            ClientOperation op, @Nullable CausalContext session, boolean consistent, Consumer<ReadResult> onResult) {
        int r = randomQuorum(op.random);
        int pr = op.random.nextInt(5) == 0 ? Math.min(2, Math.max(r, 1)) : 0;
        ReadRequest request = new ReadRequest(
                        op.key,
                        op.namesQuorums ? (Integer) Math.max(2, r) : r == 0 ? null : (Integer) r,
                        op.namesQuorums || pr > 0 ? (Integer) pr : null,
                        Deadline.after(randomTimeoutMillis(op.random)),
                        consistent,
                        session,
                        "read")
                .withRegions(op.readsLocally ? RegionQuorum.LOCAL : RegionQuorums.choose(cluster, op.random));
        send(op.machine(), request, op.step, result -> {
            CausalContext context = contextOf(result);
            if (context != null) {
                op.client.onRead(op.key, context);
            }
            onResult.accept(result);
        });
    }

    /** The distinct sessions that the clients have of a key. */
    List<CausalContext> sessions(Key key) {
        return clients.stream()
                .flatMap(client -> Stream.ofNullable(client.sessionContext(key)))
                .distinct()
                .toList();
    }

    /** Reads in a session with the bucket's settings. The machine must be running. */
    Call<ReadResult> read(int machine, Key key, CausalContext session) {
        ReadRequest request =
                new ReadRequest(key, null, null, Deadline.after(Cluster.BUDGET_MILLIS), false, session, "read");
        return send(machine, request, "after healing", result -> {});
    }

    private Call<ReadResult> send(int machine, ReadRequest request, Object location, Consumer<ReadResult> onResult) {
        ObjLongConsumer<ReadResult> observer = responses.onRead(request, regionOf(machine), location);
        RunningNode node = cluster.node(machine);
        Call<ReadResult> call = node.read(request, result -> {
            observer.accept(result, node.wallMillis());
            onResult.accept(result);
        });
        open.put(call, machine);
        return call;
    }

    private static @Nullable CausalContext contextOf(ReadResult result) {
        if (result instanceof ReadResult.Found found) {
            return found.view().context();
        }
        return result instanceof ReadResult.NotFound notFound ? notFound.context() : null;
    }

    private void readModifyWrite(ClientOperation op) {
        afterRead(op, context -> write(op, context, uniqueValue(op)));
    }

    private void afterRead(ClientOperation op, Consumer<@Nullable CausalContext> onContext) {
        read(op, null, false, result -> {
            boolean succeeded = result instanceof ReadResult.Found || result instanceof ReadResult.NotFound;
            if (succeeded && cluster.machine(op.machine()).isRunning()) {
                onContext.accept(contextOf(result));
            }
        });
    }

    private void write(ClientOperation op, @Nullable CausalContext context, Content content) {
        boolean hasRequestId = content.tombstone() || op.random.nextInt(2) == 0;
        RequestId id = hasRequestId ? newRequestId(op) : null;
        WriteRequest.Options options = randomOptions(op);
        LogicalWrite write = oracle.begin(writeSpec(op, content, context, id, options));
        send(op, write, op.machine(), options, result -> {});
    }

    /** Reads a key, and after a while overwrites it with the ETag instead of the context. */
    private void writeIfMatch(ClientOperation op) {
        read(op, null, false, result -> {
            if (result instanceof ReadResult.Found found) {
                cluster.simulation()
                        .loop()
                        .schedule(op.random.nextInt(THINK_NANOS), "client", () -> writeIfMatch(op, found.view()));
            }
        });
    }

    private void writeIfMatch(ClientOperation op, LiveView view) {
        if (scansStopped || !cluster.machine(op.machine()).isRunning()) {
            return;
        }
        LogicalWrite write =
                oracle.begin(new LogicalWrite.WriteSpec(op.key, uniqueValue(op), null, newRequestId(op), true));
        write.ifMatch(view);
        send(
                op,
                write,
                op.machine(),
                optionsWith(op, new Preconditions(List.of(view.etag()), false, false)),
                result -> {
                    if (result instanceof WriteResult.Written) {
                        count(CoverageEvent.ETAG_MATCHED);
                    } else if (((RequestFailure) result).reason() == RequestFailure.Reason.PRECONDITION_FAILED) {
                        count(CoverageEvent.ETAG_OUTDATED);
                    }
                });
    }

    private void deleteForced(ClientOperation op) {
        LogicalWrite delete = oracle.begin(
                new LogicalWrite.WriteSpec(op.key, Content.deletion(wallMillis(op)), null, newRequestId(op), false));
        delete.markDeleteWithoutContext();
        send(op, delete, op.machine(), optionsWith(op, Preconditions.NONE), result -> {});
    }

    private WriteRequest.Options optionsWith(ClientOperation op, Preconditions conditions) {
        return new WriteRequest.Options(null, null, conditions, false, RegionQuorums.choose(cluster, op.random));
    }

    private static LogicalWrite.WriteSpec writeSpec(
            ClientOperation op,
            Content content,
            @Nullable CausalContext context,
            @Nullable RequestId id,
            WriteRequest.Options options) {
        boolean conditional = !options.preconditions().isEmpty();
        return new LogicalWrite.WriteSpec(op.key, content, context, id, conditional);
    }

    /** Sends the same write to a second node, as if the first response had been lost. */
    private void writeTwice(ClientOperation op) {
        RequestId id = newRequestId(op);
        WriteRequest.Options options = randomOptions(op);
        LogicalWrite write =
                oracle.begin(writeSpec(op, uniqueValue(op), op.client.lastReadContext(op.key), id, options));
        int retryMachine = op.random.nextInt(cluster.machines().size());
        boolean concurrently = op.random.nextInt(2) == 0;
        send(op, write, op.machine(), options, result -> {
            if (!concurrently) {
                retry(op, write, retryMachine, options);
            }
        });
        if (concurrently) {
            retry(op, write, retryMachine, options);
        }
    }

    private void retry(ClientOperation op, LogicalWrite write, int machine, WriteRequest.Options options) {
        if (cluster.machine(machine).isRunning()) {
            counts.retried++;
            send(op, write, machine, options, result -> {});
        }
    }

    private void send(
            ClientOperation op,
            LogicalWrite write,
            int machine,
            WriteRequest.Options options,
            Consumer<WriteResult> onResult) {
        WriteRequest request = new WriteRequest(
                write.key(),
                Mutation.of(write.content(), write.isDeleteWithoutContext()),
                write.context(),
                write.id(),
                options,
                "write",
                Deadline.after(randomTimeoutMillis(op.random)));
        Consumer<WriteResult> observer = responses.onWrite(write, request, regionOf(machine));
        Call<WriteResult> call = cluster.node(machine).write(request, result -> {
            observer.accept(result);
            if (result instanceof WriteResult.Written written) {
                op.client.onWritten(write.key(), written.context());
            }
            onResult.accept(result);
        });
        open.put(call, machine);
    }

    private static RequestId newRequestId(ClientOperation op) {
        return new RequestId(op.random.nextLong(), op.random.nextLong());
    }

    private WriteRequest.Options randomOptions(ClientOperation op) {
        Randomness random = op.random;
        if (op.namesQuorums) {
            return new WriteRequest.Options(2, 0, Preconditions.NONE, false, RegionQuorums.choose(cluster, random));
        }
        int w = randomQuorum(random);
        boolean setsPw = random.nextInt(6) == 0;
        return new WriteRequest.Options(
                w == 0 ? null : w,
                setsPw ? Math.max(1, Math.min(w, 2)) : null,
                new Preconditions(List.of(), random.nextInt(20) == 0, random.nextInt(20) == 0),
                random.nextInt(8) == 0,
                RegionQuorums.choose(cluster, random));
    }

    /** Returns a random quorum size, or 0 (the default) half of the time. */
    private static int randomQuorum(Randomness random) {
        return random.nextInt(2) == 0 ? 0 : 1 + random.nextInt(3);
    }

    static int randomTimeoutMillis(Randomness random) {
        return random.nextInt(6) == 0 ? 50 + random.nextInt(300) : Cluster.BUDGET_MILLIS;
    }

    private String regionOf(int machine) {
        return cluster.shape().topology().regionOf(machine);
    }
}
