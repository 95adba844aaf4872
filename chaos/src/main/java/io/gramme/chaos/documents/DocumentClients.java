package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.ClientTransport;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RegionQuorums;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.cluster.StreamClientTransport;
import io.gramme.chaos.documents.DocumentHistory.Occasion;
import io.gramme.chaos.oracle.Reach;
import io.gramme.chaos.oracle.Reaches;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.document.Documents;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sends the requests for documents, and passes every response to the oracle of its key. */
public final class DocumentClients {
    /** The merge bucket. */
    public static final String BUCKET = "documents";

    private static final byte[] BUCKET_BYTES = BUCKET.getBytes(StandardCharsets.UTF_8);
    private static final int RETRIES_LEVEL = 5;

    private final Cluster cluster;
    private final Reaches reaches;

    private final Observers observers;
    private final ClockWatch clocks;
    private final WriteChecks writes;
    private final ClientTransport direct;
    private final ClientTransport streams;
    private final Map<Key, DocumentHistory> histories = new LinkedHashMap<>();
    private final Map<String, Change> changes = new HashMap<>();
    private final Map<@Nullable RequestId, Change> changesById = new HashMap<>();

    /** A stack, which all keys share. */
    private final Deque<Sender> idleSenders = new ArrayDeque<>();

    private int senders;
    private boolean stopped;

    /**
     * The conditions of a run that determine which guarantees apply.
     *
     * @param fixedOwners whether there is one region, whose owners never change and never lose an acknowledged write
     * @param streams whether half of the clients use client streams
     */
    public record Conditions(boolean fixedOwners, boolean streams) {}

    /** @param calls receives each call and its machine, to check that it gets one response in time */
    public record Observers(Consumer<String> problems, CoverageCollector watch, BiConsumer<Call<?>, Integer> calls) {}

    /** @param number the number of its next patch */
    private record Sender(String name, long number) {}

    public DocumentClients(Cluster cluster, Reaches reaches, Conditions conditions, Observers observers) {
        this.reaches = reaches;
        this.cluster = cluster;

        this.observers = observers;
        this.clocks = new ClockWatch(cluster);
        this.writes = new WriteChecks(cluster, this, reaches, conditions.fixedOwners);
        this.direct = ClientTransport.direct(cluster);
        this.streams = conditions.streams
                ? new StreamClientTransport(
                        cluster, () -> observers.watch.count(CoverageEvent.DOCUMENT_STREAMED), () -> {})
                : direct;
    }

    /** Whether a key is in the merge bucket. */
    public static boolean isDocument(Key key) {
        return Arrays.equals(key.bucket(), BUCKET_BYTES);
    }

    /** Whether a node has the setting of the merge bucket. */
    public static boolean knowsBucket(RunningNode node) {
        return hasMergeBucket(node, BUCKET);
    }

    public static boolean hasMergeBucket(RunningNode node, String bucket) {
        byte[] name = bucket.getBytes(StandardCharsets.UTF_8);
        return node.node().bucketViews(0).settings(name).siblings() == BucketSettings.Siblings.MERGE;
    }

    /** Sets {@code siblings: merge} on a node, unless the bucket already has a value. */
    public static void createMergeBucket(RunningNode node, String bucket) {
        BucketSettings merge =
                new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.MERGE, null, null, null);
        node.node()
                .control()
                .execute(() -> node.node()
                        .bucketEditor(0)
                        .change(
                                bucket.getBytes(StandardCharsets.UTF_8),
                                before -> before.siblings() == null ? merge : before,
                                edited -> {}));
    }

    /** The keys that were used, in the order of their first use. */
    public List<Key> keys() {
        return List.copyOf(histories.keySet());
    }

    /** Ends all retries. */
    public void stop() {
        stopped = true;
    }

    boolean isStopped() {
        return stopped;
    }

    WriteChecks writes() {
        return writes;
    }

    Cluster cluster() {
        return cluster;
    }

    Reaches reaches() {
        return reaches;
    }

    /** Whether every node forwards the marks of retries, and records what patches have seen. */
    boolean isAtLevel5() {
        return cluster.shape().speaks() >= RETRIES_LEVEL;
    }

    ClockWatch clocks() {
        return clocks;
    }

    DocumentHistory history(Key key) {
        return histories.computeIfAbsent(key, unused -> new DocumentHistory(key, clocks, observers.problems));
    }

    /** Returns the change of a request. Over a client stream, the node chooses the id for its logs. */
    @Nullable
    Change change(WriteRequest request) {
        return changesById.getOrDefault(request.id(), changes.get(request.requestId()));
    }

    /** Starts to build a change. Some machine must be running. */
    PatchBuilder newChange(Key key, @Nullable View base) {
        Change change = new Change(changes.size() + 1, key, base, wallMillis(), nowNanos());
        changes.put(change.requestId(), change);
        clocks.watch(change);
        return new PatchBuilder(change);
    }

    void write(PatchBuilder patch, long expiryMillis, ChangeCall.Style style, Randomness random) {
        Change change = patch.change;
        Sender sender = style.retry() == ChangeCall.Retry.SEQUENCE && !patch.replaces() ? takeSender() : null;
        // A stream carries a TTL instead of the expiry time, and only a request id links its forwards to the change.
        boolean mayStream = expiryMillis == 0 && (style.retry() != ChangeCall.Retry.NEVER || !patch.replaces());
        ClientTransport transport = mayStream && random.nextInt(2) == 0 ? streams : direct;
        RequestId id = null;
        if (sender != null) {
            id = transport.numbered(sender.name, sender.number);
        } else if (style.retry() != ChangeCall.Retry.NEVER) {
            id = transport.named(new RequestId(random.nextLong(), random.nextLong()));
        }
        if (id != null) {
            changesById.put(id, change);
        }
        Integer w = random.nextInt(4) == 0 ? 1 + random.nextInt(3) : null;
        View base = change.base;
        WriteRequest request = new WriteRequest(
                change.key,
                patch.mutation(expiryMillis, sender != null),
                base == null ? null : transport.carried(change.key, base.context()),
                id,
                new WriteRequest.Options(
                        w,
                        null,
                        patch.preconditions(),
                        random.nextInt(12) == 0 && !patch.deletes(),
                        RegionQuorums.draw(cluster, random)),
                Cluster.BUDGET_MILLIS,
                change.requestId());
        change.belowLevel5 = cluster.running().stream()
                .map(RunningNode::ring)
                .anyMatch(ring -> ring != null && ring.level().number() < RETRIES_LEVEL);
        history(change.key).begin(change, expiryMillis);
        new ChangeCall(this, change, request, style, transport, random).start(certain -> {
            if (!certain) {
                count(CoverageEvent.PATCH_UNKNOWN);
            } else if (sender != null) {
                idleSenders.push(new Sender(sender.name, sender.number + 1));
            }
        });
    }

    private Sender takeSender() {
        return idleSenders.isEmpty() ? new Sender("s" + ++senders, 1) : idleSenders.pop();
    }

    /** Sends one attempt. A machine that is down refuses the connection. */
    void send(ClientTransport transport, int machine, WriteRequest request, Consumer<WriteResult> onResult) {
        if (isUsable(machine)) {
            watch(transport.write(machine, request, onResult), machine);
        } else {
            onResult.accept(RequestFailure.of(Reason.STARTING, Outcome.NONE, "connection refused"));
        }
    }

    void watch(Call<?> call, int machine) {
        observers.calls.accept(call, machine);
    }

    boolean isUsable(int machine) {
        return cluster.machine(machine).isRunning() && knowsBucket(cluster.node(machine));
    }

    /** Registers a single attempt that the caller sends, and returns the observer of its result. */
    Consumer<WriteResult> observe(Change change, WriteRequest request, int machine) {
        change.attempts++;
        history(change.key).begin(change, 0);
        return result -> {
            change.endedNanos = nowNanos();
            writes.onResult(change, request, machine, result);
        };
    }

    /** @param then is not called if the read fails */
    void read(Key key, Randomness random, Consumer<View> then) {
        int machine = anyMachine(random);
        if (!isUsable(machine)) {
            return;
        }
        RunningNode node = cluster.node(machine);
        long startNanos = nowNanos();
        long wall = node.wallMillis();
        Integer r = random.nextInt(3) == 0 ? 1 + random.nextInt(3) : null;
        ReadRequest request = new ReadRequest(key, r, null, Cluster.BUDGET_MILLIS, false, null, "read")
                .withRegions(RegionQuorums.draw(cluster, random));
        ClientTransport transport = random.nextInt(2) == 0 ? streams : direct;
        Call<ReadResult> call = transport.read(machine, request, (result, wallAtEnd) -> {
            Occasion occasion =
                    occasion(node, startNanos, reaches.of(node.region(), request, result), Math.min(wall, wallAtEnd));
            if (result instanceof ReadResult.Found found) {
                then.accept(check(key, found.view(), occasion));
            } else if (result instanceof ReadResult.NotFound none) {
                LiveView empty =
                        new LiveView(List.of(), Objects.requireNonNullElse(none.context(), CausalContext.EMPTY));
                then.accept(check(key, empty, occasion));
            }
        });
        observers.calls.accept(call, machine);
    }

    /** Whether a read must include a change. */
    boolean mustSee(Reach read, long startNanos, Change change) {
        return change.reaches.stream().anyMatch(ack -> reaches.mustSee(read, startNanos, ack));
    }

    Occasion occasion(RunningNode node, long startNanos, Reach read, long expiredMillis) {
        return new Occasion(
                "a read on " + node.machine() + " at " + startNanos / 1_000_000 + " ms",
                change -> mustSee(read, startNanos, change),
                expiredMillis);
    }

    /**
     * Checks the record on which a key's owners agree.
     *
     * @param durableNeeded the durable copies that a change needs to survive the run's disk losses
     */
    public void checkConverged(Key key, @Nullable KeyRecord record, int durableNeeded) {
        long wall = wallMillis();
        Predicate<Change> safe = change -> IntStream.range(0, change.acks.size())
                .anyMatch(i -> change.acks.get(i).achieved().durable() >= durableNeeded
                        && !reaches.mayBeLost(change.reaches.get(i)));
        LiveView view = record == null ? new LiveView(List.of(), CausalContext.EMPTY) : Documents.view(record, wall);
        check(key, view, new Occasion("after convergence", safe, wall));
    }

    /**
     * Checks the value in a feed's event like that of a read.
     *
     * @param expiredMillis a time that the clock of the node that rendered it had reached
     */
    public void checkEvent(Key key, LiveView view, long expiredMillis, Object where) {
        check(key, view, new Occasion(where, change -> false, expiredMillis));
    }

    /** Returns the number of attempts to change a document that may have been applied. */
    public int changes(Key key) {
        return changes.values().stream()
                .filter(change -> change.key.equals(key))
                .mapToInt(change -> change.attempts - change.refusals)
                .sum();
    }

    View check(Key key, LiveView live, Occasion occasion) {
        if (live.siblings().size() > 1) {
            problem(occasion.name() + ": " + key + " shows " + live.siblings().size() + " siblings");
        }
        clocks.sample();
        View view = View.of(live, nowNanos());
        history(key).check(view, occasion);
        return view;
    }

    int anyMachine(Randomness random) {
        return random.nextInt(
                random.nextInt(4) == 0
                        ? cluster.machines().size()
                        : cluster.shape().nodes());
    }

    /** Returns the running machine that comes first in the key's replica set, or else the first machine. */
    int firstOwner(Key key) {
        int first = 0;
        int firstSlot = Integer.MAX_VALUE;
        for (int i = 0; i < cluster.machines().size(); i++) {
            Ring ring = cluster.machine(i).isRunning() ? cluster.node(i).ring() : null;
            int slot = ring == null
                    ? -1
                    : ring.lookup(key)
                            .slotOf(cluster.node(i).node().views(0).current().selfIndex());
            if (slot >= 0 && slot < firstSlot) {
                first = i;
                firstSlot = slot;
            }
        }
        return first;
    }

    /** Whether some running node has the merge bucket. */
    public boolean canStart() {
        return cluster.running().stream().anyMatch(DocumentClients::knowsBucket);
    }

    private long wallMillis() {
        List<RunningNode> running = cluster.running();
        return running.isEmpty()
                ? cluster.machine(0).clock().wallMillis()
                : running.get(0).wallMillis();
    }

    long nowNanos() {
        return cluster.simulation().loop().nowNanos();
    }

    void after(long millis, Runnable task) {
        cluster.simulation().loop().schedule(millis * 1_000_000, "client", task);
    }

    void count(CoverageEvent event) {
        observers.watch.count(event);
    }

    void problem(String text) {
        observers.problems.accept(text);
    }
}
