package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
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
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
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

/** Simulates the clients: starts their operations and scans, and passes every response to the oracle. */
final class Workload {
    private static final int CLIENTS = 4;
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

    Oracle oracle() {
        return oracle;
    }

    KeySpace keys() {
        return keys;
    }

    SwarmPlan plan() {
        return plan;
    }

    boolean scansStopped() {
        return scansStopped;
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

    void apply(Step step) {
        Randomness random = step.randomness();
        ClientContexts client = clients.get(random.nextInt(CLIENTS));
        ClientOperation op = new ClientOperation(this, step, client, keys.randomKey(random), random, false);
        if (!cluster.machine(step.machine()).isRunning()) {
            counts.skipped++;
            return;
        }
        switch (step.action()) {
            case RANGE ->
                startScan(
                        client,
                        random,
                        keys.randomRangeQuery(random),
                        randomQuorum(random),
                        random.nextInt(4) == 0 ? 200 : 2);
            case LIST -> startScan(client, random, keys.randomListQuery(random), randomQuorum(random), 20);
            case LIST_CROWD -> startScan(client, random, KeySpace.crowdQuery(), 1 + random.nextInt(2), 100);
            case CLEAR ->
                clear(random.nextInt(4) == 0 ? keys.randomListQuery(random) : keys.randomRangeQuery(random), 4, random);
            case CONSUME_QUEUE -> consumeQueue(op, step.machine(), random);
            default -> op.start();
        }
    }

    private void startScan(ClientContexts client, Randomness random, PagedQuery query, int r, int pauseMillis) {
        if (r > 0 && random.nextInt(5) == 0) {
            scans.add(new CountScan(this, query, r, random).start());
        }
        ListRequest.Detail detail = random.nextInt(2) == 0 ? ListRequest.Detail.VALUES : ListRequest.Detail.NAMES;
        PagedScan.Behavior behavior = new PagedScan.Behavior(detail, r, 1 + random.nextInt(6), pauseMillis, client);
        PagedScan scan = new PagedScan(this, query, behavior, random);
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

    private void consumeQueue(ClientOperation op, int machine, Randomness random) {
        boolean expires = random.nextInt(2) == 0;
        for (Key item : keys.queueItems()) {
            Content value = op.uniqueValue();
            put(machine, item, expires ? value.expiringAt(op.wallMillis() + 100) : value);
        }
        SimLoop loop = cluster.simulation().loop();
        PagedQuery wholeQueue = new PagedQuery.OfCollection(keys.queue(), false);
        // A clear also scans expired items, after which the owners skip them.
        loop.schedule(QUEUE_LIFETIME_NANOS / 2, "client", () -> clear(wholeQueue, 64, random));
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
    void replace(Step step, Key key) {
        replacement(step, key).replace(false);
    }

    /** Replaces an oversized key as the runbook advises: its read stays in one region, whatever the bucket requires. */
    void resolve(Step step, Key key) {
        replacement(step, key).replace(cluster.shape().hasRegions());
    }

    private ClientOperation replacement(Step step, Key key) {
        return new ClientOperation(
                this,
                step,
                clients.get(0),
                key,
                step.randomness(),
                step.randomness().nextInt(3) > 0);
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

    Call<ReadResult> send(int machine, ReadRequest request, Object location, Consumer<ReadResult> onResult) {
        ObjLongConsumer<ReadResult> observer = responses.onRead(request, regionOf(machine), location);
        RunningNode node = cluster.node(machine);
        Call<ReadResult> call = node.read(request, result -> {
            observer.accept(result, node.wallMillis());
            onResult.accept(result);
        });
        open.put(call, machine);
        return call;
    }

    /** Sends one attempt of a write that the oracle knows. */
    void send(int machine, LogicalWrite write, WriteRequest request, Consumer<WriteResult> onResult) {
        Consumer<WriteResult> observer = responses.onWrite(write, request, regionOf(machine));
        open.put(cluster.node(machine).write(request, observer.andThen(onResult)), machine);
    }

    /** Returns a random quorum size, or 0 (the default) half of the time. */
    static int randomQuorum(Randomness random) {
        return random.nextInt(2) == 0 ? 0 : 1 + random.nextInt(3);
    }

    static int randomTimeoutMillis(Randomness random) {
        return random.nextInt(6) == 0 ? 50 + random.nextInt(300) : Cluster.BUDGET_MILLIS;
    }

    private String regionOf(int machine) {
        return cluster.shape().topology().regionOf(machine);
    }
}
