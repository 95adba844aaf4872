package io.gramme.chaos.everyday;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.http.HttpRequest;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.InvalidPatchException;
import io.gramme.node.store.document.Patch.Format;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The client of one program. It either marks its retries, as the SDK does, or only repeats their request ids. */
final class Client {
    static final String JSON = "application/json";

    final Randomness random;
    final boolean marksRetries;

    /** The time without a response after which the next attempt begins. */
    final int patienceMillis;

    /** The machine that the current or next fault hits. */
    final int victim;

    private final EverydayClients clients;
    private final Cluster cluster;
    private final String name;

    Client(EverydayClients clients, String name, int victim, Randomness random) {
        this.clients = clients;
        this.cluster = clients.cluster();
        this.name = name;
        this.victim = victim;
        this.random = random;
        this.marksRetries = random.nextInt(2) == 0;
        this.patienceMillis = random.nextInt(2) == 0 ? 100 + random.nextInt(400) : Cluster.BUDGET_MILLIS + 300;
    }

    BucketKind anyKind() {
        List<BucketKind> kinds = List.of(BucketKind.values());
        return kinds.get(random.nextInt(kinds.size()));
    }

    /** Returns the program's key, which may be an item of a collection. */
    Key newKey(BucketKind kind) {
        Key key = Key.of(kind.bucket, name);
        return random.nextInt(4) == 0 ? key.item("item") : key;
    }

    int anyMachine() {
        return random.nextInt(cluster.shape().nodes());
    }

    int machineOtherThan(int machine) {
        int nodes = cluster.shape().nodes();
        return (machine + 1 + random.nextInt(nodes - 1)) % nodes;
    }

    /** Returns the JSON that {@link #put} stores for a label. */
    static String json(String label) {
        return "{\"label\":\"" + label + "\"}";
    }

    static List<String> values(LiveView view) {
        return view.siblings().stream()
                .map(sibling -> new String(sibling.content().value().toByteArray(), StandardCharsets.UTF_8))
                .toList();
    }

    RetriedWrite put(Key key, String label) {
        return put(key, label, 0);
    }

    RetriedWrite put(Key key, String label, long expiryMillis) {
        Content value = Content.value(ValueBytes.of(json(label)), JSON, wallMillis());
        return new RetriedWrite(this, key, new Mutation.Put(value.expiringAt(expiryMillis)));
    }

    /** @param context the versions to delete, or {@code null} for the current ones */
    RetriedWrite delete(Key key, @Nullable CausalContext context) {
        return new RetriedWrite(this, key, new Mutation.Delete(wallMillis(), context == null)).withContext(context);
    }

    RetriedWrite patch(Key key, String body, long expiryMillis) {
        try {
            return new RetriedWrite(
                    this,
                    key,
                    Mutation.Patch.of(Format.OPERATIONS, ValueBytes.of(body), wallMillis(), expiryMillis, false));
        } catch (InvalidPatchException e) {
            throw new IllegalArgumentException(body, e);
        }
    }

    /** Sends one attempt. A machine that is down refuses the connection. */
    void send(int machine, WriteRequest request, Consumer<WriteResult> onResult) {
        if (cluster.machine(machine).isRunning()) {
            clients.track(cluster.node(machine).write(request, onResult), machine);
        } else {
            after(0, () -> onResult.accept(RequestFailure.of(Reason.STARTING, Outcome.NONE, "connection refused")));
        }
    }

    /** Sends a request to the data routes of a machine, unless that is down or still starting. */
    void send(int machine, HttpRequest request, HttpRequest.Listener listener) {
        if (cluster.machine(machine).isRunning() && cluster.node(machine).isServing()) {
            RunningNode node = cluster.node(machine);
            node.loops().getFirst().execute(() -> request.deliverTo(node, listener));
        }
    }

    /** Sends one get with the default options. A machine that is down, or dies meanwhile, gives no result. */
    void get(int machine, Key key, Consumer<ReadResult> onResult) {
        if (cluster.machine(machine).isRunning()) {
            ReadRequest request =
                    new ReadRequest(key, null, null, Deadline.after(Cluster.BUDGET_MILLIS), false, null, "everyday");
            clients.track(cluster.node(machine).read(request, onResult), machine);
        }
    }

    void after(long millis, Runnable task) {
        clients.after(millis, task);
    }

    long nowNanos() {
        return cluster.simulation().loop().nowNanos();
    }

    long wallMillis() {
        return cluster.machine(0).clock().wallMillis();
    }

    FaultTimeline faults() {
        return clients.faults();
    }

    /** Returns the value that a bound of the nodes has in this run. */
    int scaled(int bound) {
        return cluster.simulation().network().keyFaults().scaled(bound);
    }

    /** Registers a check of what all owners return for a key once they have converged. */
    void checkFinally(Key key, Consumer<LiveView> check) {
        clients.checkFinally(key, check);
    }

    void reportProblem(Key key, String problem) {
        clients.reportProblem(key + " " + problem + (marksRetries ? " (marked retries)" : " (unmarked retries)"));
    }
}
