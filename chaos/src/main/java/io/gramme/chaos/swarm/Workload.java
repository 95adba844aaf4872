package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.ClientTransport;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RegionQuorums;
import io.gramme.chaos.cluster.StreamClientTransport;
import io.gramme.chaos.oracle.LogicalWrite;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.Reaches;
import io.gramme.chaos.oracle.ReadCheck;
import io.gramme.chaos.oracle.Replicas;
import io.gramme.chaos.oracle.WalkQuery;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimLoop;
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
    private static final int LARGE_EVERY = 100;

    /** The time after which the queue's items have expired or been cleared, unless a fault intervenes. */
    private static final long QUEUE_NANOS = 400_000_000;

    private final Cluster cluster;
    private final SwarmPlan plan;
    private final Oracle oracle;
    private final ReadCheck reads;
    private final ResponseChecks responses;
    private final List<ClientMemory> clients = new ArrayList<>();
    private final Map<Call<?>, Integer> open = new LinkedHashMap<>();
    private final Counts counts = new Counts();
    private final ClientTransport direct;
    private final ClientTransport streams;
    private final KeySpace keys;
    private final CoverageCollector watch;
    private final List<Walk> walks = new ArrayList<>();
    private boolean walksStopped;

    /** Request counts by result. */
    static final class Counts {
        long acked;
        long failed;
        long read;
        long readFailed;
        long retried;
        long skipped;
    }

    Workload(Cluster cluster, SwarmPlan plan, Oracle oracle, Reaches reaches, CoverageCollector watch) {
        this.cluster = cluster;
        this.plan = plan;
        this.oracle = oracle;
        this.keys = new KeySpace(plan);
        this.watch = watch;
        this.direct = ClientTransport.direct(cluster);
        this.streams = plan.streams()
                ? new StreamClientTransport(
                        cluster,
                        () -> watch.count(CoverageEvent.STREAM_ANSWERED),
                        () -> watch.count(CoverageEvent.STREAM_CALL_LOST))
                : direct;
        Replicas copies = new Replicas(cluster);
        this.reads = new ReadCheck(oracle, reaches, key -> copies.show(key, oracle));
        this.responses = new ResponseChecks(cluster, plan, oracle, reads, counts);
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new ClientMemory());
        }
    }

    Counts counts() {
        return counts;
    }

    Cluster cluster() {
        return cluster;
    }

    ReadCheck reads() {
        return reads;
    }

    void count(CoverageEvent event) {
        watch.count(event);
    }

    /** Calls without a response, and the machine that each was sent to. */
    Map<Call<?>, Integer> open() {
        return open;
    }

    /** One client operation with its client, transport and key. */
    private record Turn(Step step, ClientMemory client, ClientTransport transport, Key key, Randomness random) {
        int machine() {
            return step.machine();
        }
    }

    void apply(Step step) {
        Randomness random = step.randomness();
        int clientIndex = random.nextInt(CLIENTS);
        ClientMemory client = clients.get(clientIndex);
        Turn turn = new Turn(step, client, clientIndex % 2 == 0 ? direct : streams, keys.key(random), random);
        if (!cluster.machine(turn.machine()).isRunning()) {
            counts.skipped++;
            return;
        }
        switch (step.action()) {
            case READ -> read(turn, null, false, result -> {});
            case READ_AFTER -> read(turn, client.session(turn.key), false, result -> {});
            case READ_CONSISTENT -> read(turn, null, true, result -> {});
            case WRITE_BLIND -> write(turn, null, value(turn));
            case WRITE_ON_READ -> write(turn, client.ofRead(turn.key), value(turn));
            case WRITE_ON_WRITE -> write(turn, client.ofWrite(turn.key), value(turn));
            case WRITE_ON_OLD -> write(turn, client.old(turn.key, random.nextInt(8)), value(turn));
            case READ_MODIFY_WRITE -> readModifyWrite(turn);
            case DELETE -> write(turn, contextOfDelete(turn), Content.deletion(wallMillis(turn)));
            case WRITE_EXPIRING -> write(turn, client.ofRead(turn.key), expiringValue(turn));
            case WRITE_TWICE -> writeTwice(turn);
            case WRITE_IF_MATCH -> writeIfMatch(turn);
            case DELETE_FORCED -> deleteForced(turn);
            case RANGE -> walk(turn, keys.range(random), quorum(random), random.nextInt(4) == 0 ? 200 : 2);
            case LIST -> walk(turn, keys.list(random), quorum(random), 20);
            case LIST_CROWD -> walk(turn, KeySpace.crowd(), 1 + random.nextInt(2), 100);
            case CLEAR -> clear(random.nextInt(4) == 0 ? keys.list(random) : keys.range(random), 4, random);
            case CONSUME_QUEUE -> consumeQueue(turn);
            default -> throw new IllegalArgumentException("not a client operation: " + step);
        }
    }

    private void walk(Turn turn, WalkQuery query, int r, int pauseMillis) {
        if (r > 0 && turn.random.nextInt(5) == 0) {
            walks.add(new Count(this, query, r, turn.random).start());
        }
        ListRequest.Detail detail = turn.random.nextInt(2) == 0 ? ListRequest.Detail.VALUES : ListRequest.Detail.NAMES;
        Walk.Style style = new Walk.Style(detail, r, 1 + turn.random.nextInt(6), pauseMillis, turn.client);
        Walk walk = new Walk(this, query, style, turn.random);
        walks.add(walk);
        walk.start();
    }

    private void clear(WalkQuery query, int maxLimit, Randomness random) {
        if (!walksStopped) {
            walks.add(new Clear(this, query, 1 + random.nextInt(3), maxLimit, random).start());
        }
    }

    /** Ends the walks and clears that the steps began. Their requests in flight may still complete. */
    void stopWalks() {
        walksStopped = true;
        walks.forEach(Walk::stop);
    }

    private void consumeQueue(Turn turn) {
        boolean expires = turn.random.nextInt(2) == 0;
        for (Key item : keys.queueItems()) {
            Content value = value(turn);
            put(turn.machine(), item, expires ? value.expiringAt(wallMillis(turn) + 100) : value);
        }
        SimLoop loop = cluster.simulation().loop();
        WalkQuery all = new WalkQuery.OfCollection(keys.queue(), false);
        // A clear also scans expired items, after which the owners jump over them.
        loop.schedule(QUEUE_NANOS / 2, "client", () -> clear(all, 64, turn.random));
        loop.schedule(QUEUE_NANOS, "client", keys::shareQueue);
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
        ValueBytes value = ValueBytes.of("w" + oracle.nextNumber());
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
                Cluster.BUDGET_MILLIS,
                "write");
        Call<WriteResult> call = direct.write(machine, request, observe(request, null, region(machine)));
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
        Turn turn = new Turn(step, clients.get(0), direct, key, step.randomness());
        if (step.action() == Action.DELETE) {
            afterRead(turn, context -> write(turn, context, Content.deletion(wallMillis(turn))));
        } else {
            readModifyWrite(turn);
        }
    }

    /**
     * A value that is large enough to be emptied. Most expire during the run; a quarter live so long that only a wrong
     * clock could empty them.
     */
    private Content expiringValue(Turn turn) {
        Content value = value(turn, 256);
        long millis = 1L + turn.random.nextInt(20_000);
        long ttlMillis = millis % 4 == 0 ? 100 * millis : millis;
        return value.expiringAt(wallMillis(turn) + ttlMillis);
    }

    private static @Nullable CausalContext contextOfDelete(Turn turn) {
        return turn.random.nextInt(4) == 0 ? turn.client.ofWrite(turn.key) : turn.client.ofRead(turn.key);
    }

    private long wallMillis(Turn turn) {
        return cluster.node(turn.machine()).wallMillis();
    }

    /** Returns a unique value, which identifies its write. */
    private Content value(Turn turn) {
        return value(turn, 0);
    }

    private Content value(Turn turn, int minBytes) {
        String text = "w" + oracle.nextNumber() + "-";
        int max = turn.random.nextInt(LARGE_EVERY) == 0 ? 2 * WireLimits.MAX_FRAME_BYTES : plan.valueBytes();
        String padded = text + "x".repeat(minBytes + turn.random.nextInt(max));
        return Content.value(ValueBytes.of(padded), "text/plain", wallMillis(turn));
    }

    private void read(Turn turn, @Nullable CausalContext session, boolean consistent, Consumer<ReadResult> then) {
        CausalContext after = turn.transport.carried(turn.key, session);
        int r = quorum(turn.random);
        int pr = turn.random.nextInt(5) == 0 ? Math.min(2, Math.max(r, 1)) : 0;
        ReadRequest request = new ReadRequest(
                        turn.key,
                        r == 0 ? null : r,
                        pr == 0 ? null : pr,
                        budget(turn.random),
                        consistent,
                        after,
                        "read")
                .withRegions(RegionQuorums.draw(cluster, turn.random));
        send(turn.transport, turn.machine(), request, turn.step, result -> {
            CausalContext context = contextOf(result);
            if (context != null) {
                turn.client.onRead(turn.key, context);
            }
            then.accept(result);
        });
    }

    /** The distinct sessions that the clients have of a key. */
    List<CausalContext> sessions(Key key) {
        return clients.stream()
                .flatMap(client -> Stream.ofNullable(client.session(key)))
                .distinct()
                .toList();
    }

    /** Reads in a session with the bucket's settings. The machine must be running. */
    Call<ReadResult> read(int machine, Key key, CausalContext session) {
        ReadRequest request = new ReadRequest(key, null, null, Cluster.BUDGET_MILLIS, false, session, "read");
        return send(direct, machine, request, "after healing", result -> {});
    }

    private Call<ReadResult> send(
            ClientTransport transport, int machine, ReadRequest request, Object where, Consumer<ReadResult> then) {
        ObjLongConsumer<ReadResult> observer = responses.onRead(request, region(machine), where);
        Call<ReadResult> call = transport.read(machine, request, (result, wallMillis) -> {
            observer.accept(result, wallMillis);
            then.accept(result);
        });
        open.put(call, machine);
        return call;
    }

    private static @Nullable CausalContext contextOf(ReadResult result) {
        if (result instanceof ReadResult.Found found) {
            return found.view().context();
        }
        return result instanceof ReadResult.NotFound none ? none.context() : null;
    }

    private void readModifyWrite(Turn turn) {
        afterRead(turn, context -> write(turn, context, value(turn)));
    }

    private void afterRead(Turn turn, Consumer<@Nullable CausalContext> then) {
        read(turn, null, false, result -> {
            boolean succeeded = result instanceof ReadResult.Found || result instanceof ReadResult.NotFound;
            if (succeeded && cluster.machine(turn.machine()).isRunning()) {
                then.accept(contextOf(result));
            }
        });
    }

    private void write(Turn turn, @Nullable CausalContext context, Content content) {
        boolean named = content.tombstone() || turn.random.nextInt(2) == 0;
        RequestId id = named ? id(turn) : null;
        WriteRequest.Options options = options(turn, content.tombstone());
        LogicalWrite write = oracle.begin(writeSpec(turn, content, context, id, options));
        send(turn, write, turn.machine(), options, result -> {});
    }

    /** Reads a key, and after a while overwrites it with the ETag instead of the context. */
    private void writeIfMatch(Turn turn) {
        read(turn, null, false, result -> {
            if (result instanceof ReadResult.Found found) {
                cluster.simulation()
                        .loop()
                        .schedule(turn.random.nextInt(THINK_NANOS), "client", () -> writeIfMatch(turn, found.view()));
            }
        });
    }

    private void writeIfMatch(Turn turn, LiveView seen) {
        if (walksStopped || !cluster.machine(turn.machine()).isRunning()) {
            return;
        }
        LogicalWrite write = oracle.begin(new LogicalWrite.WriteSpec(turn.key, value(turn), null, id(turn), true));
        write.ifMatch(seen);
        send(turn, write, turn.machine(), only(turn, new Preconditions(List.of(seen.etag()), false, false)), result -> {
            if (result instanceof WriteResult.Written) {
                count(CoverageEvent.ETAG_MATCHED);
            } else if (((RequestFailure) result).reason() == RequestFailure.Reason.PRECONDITION_FAILED) {
                count(CoverageEvent.ETAG_OUTDATED);
            }
        });
    }

    private void deleteForced(Turn turn) {
        LogicalWrite delete = oracle.begin(
                new LogicalWrite.WriteSpec(turn.key, Content.deletion(wallMillis(turn)), null, id(turn), false));
        delete.force();
        send(turn, delete, turn.machine(), only(turn, Preconditions.NONE), result -> {});
    }

    private WriteRequest.Options only(Turn turn, Preconditions conditions) {
        return new WriteRequest.Options(null, null, conditions, false, RegionQuorums.draw(cluster, turn.random));
    }

    private static LogicalWrite.WriteSpec writeSpec(
            Turn turn,
            Content content,
            @Nullable CausalContext context,
            @Nullable RequestId id,
            WriteRequest.Options options) {
        boolean conditional = !options.preconditions().isEmpty();
        return new LogicalWrite.WriteSpec(
                turn.key, content, turn.transport.carried(turn.key, context), id, conditional);
    }

    /** Sends the same write to a second node, as if the first response had been lost. */
    private void writeTwice(Turn turn) {
        RequestId id = id(turn);
        WriteRequest.Options options = options(turn, false);
        LogicalWrite write = oracle.begin(writeSpec(turn, value(turn), turn.client.ofRead(turn.key), id, options));
        int next = turn.random.nextInt(cluster.machines().size());
        boolean atOnce = turn.random.nextInt(2) == 0;
        send(turn, write, turn.machine(), options, result -> {
            if (!atOnce) {
                retry(turn, write, next, options);
            }
        });
        if (atOnce) {
            retry(turn, write, next, options);
        }
    }

    private void retry(Turn turn, LogicalWrite write, int machine, WriteRequest.Options options) {
        if (cluster.machine(machine).isRunning()) {
            counts.retried++;
            send(turn, write, machine, options, result -> {});
        }
    }

    private void send(
            Turn turn, LogicalWrite write, int machine, WriteRequest.Options options, Consumer<WriteResult> then) {
        WriteRequest request = new WriteRequest(
                write.key(),
                Mutation.of(write.content(), write.isForced()),
                write.context(),
                write.id(),
                options,
                budget(turn.random),
                "write");
        Consumer<WriteResult> observer = responses.onWrite(write, request, region(machine));
        Call<WriteResult> call = turn.transport.write(machine, request, result -> {
            observer.accept(result);
            if (result instanceof WriteResult.Written written) {
                turn.client.onWritten(write.key(), written.context());
            }
            then.accept(result);
        });
        open.put(call, machine);
    }

    private static RequestId id(Turn turn) {
        return turn.transport.named(new RequestId(turn.random.nextLong(), turn.random.nextLong()));
    }

    private WriteRequest.Options options(Turn turn, boolean deletes) {
        Randomness random = turn.random;
        // The HTTP API supports these options only for puts.
        boolean whole = !deletes || turn.transport == direct;
        int w = quorum(random);
        boolean primary = random.nextInt(6) == 0;
        return new WriteRequest.Options(
                w == 0 ? null : w,
                primary ? Math.max(1, Math.min(w, 2)) : null,
                new Preconditions(List.of(), random.nextInt(20) == 0, random.nextInt(20) == 0 && whole),
                random.nextInt(8) == 0 && whole,
                RegionQuorums.draw(cluster, random));
    }

    /** Returns a random quorum size, or 0 (the default) half of the time. */
    private static int quorum(Randomness random) {
        return random.nextInt(2) == 0 ? 0 : 1 + random.nextInt(3);
    }

    static int budget(Randomness random) {
        return random.nextInt(6) == 0 ? 50 + random.nextInt(300) : Cluster.BUDGET_MILLIS;
    }

    private String region(int machine) {
        return cluster.shape().geography().regionOf(machine);
    }
}
