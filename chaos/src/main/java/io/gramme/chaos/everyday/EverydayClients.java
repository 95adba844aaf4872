package io.gramme.chaos.everyday;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.documents.DocumentClients.Observers;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Starts the programs, and checks their keys once the cluster has converged. */
public final class EverydayClients {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final List<Consumer<Client>> PROGRAMS = List.of(
            client -> new Overwrites(client).start(),
            client -> new BusyCounter(client).start(),
            client -> new ConditionalUpdates(client).start(),
            client -> new Logout(client).start(),
            client -> new PresenceMarker(client).start(),
            client -> new AvailableReads(client).start());

    private final Cluster cluster;
    private final Observers observers;
    private final FaultTimeline faults;
    private final Map<Key, Consumer<LiveView>> finalChecks = new LinkedHashMap<>();
    private int programCount;

    /** The time by which every task that a program has scheduled has run. */
    private long busyUntilNanos;

    public EverydayClients(Cluster cluster, Observers observers) {
        this.cluster = cluster;
        this.observers = observers;
        this.faults = new FaultTimeline(this::nowNanos);
    }

    /** Whether a key belongs to these clients, and not to the other oracles. */
    public static boolean owns(Key key) {
        return new String(key.bucket(), StandardCharsets.UTF_8).startsWith(BucketKind.KEEP.bucket);
    }

    /** Creates the buckets. All nodes must be serving. */
    public void begin() {
        createBucket(BucketKind.LWW, Siblings.LWW);
        createBucket(BucketKind.MERGE, Siblings.MERGE);
    }

    private void createBucket(BucketKind kind, Siblings siblings) {
        DocumentClients.setSiblings(cluster.node(0), kind.bucket, siblings);
        BooleanSupplier exists = () ->
                cluster.running().stream().allMatch(node -> DocumentClients.hasSiblings(node, kind.bucket, siblings));
        if (!cluster.runUntil(TIMEOUT, exists)) {
            reportProblem("a healthy cluster did not create the bucket " + kind.bucket);
        }
    }

    /** @param victim the machine that the current or next fault hits */
    public void startProgram(int victim, Randomness random) {
        PROGRAMS.get(random.nextInt(PROGRAMS.size())).accept(new Client(this, "p" + ++programCount, victim, random));
    }

    public FaultTimeline faults() {
        return faults;
    }

    /** The keys that are checked in the end. */
    public List<Key> keys() {
        return List.copyOf(finalChecks.keySet());
    }

    /** Runs until all programs have ended. */
    public void awaitPrograms() {
        if (programCount > 0 && !cluster.runUntil(TIMEOUT, () -> nowNanos() > busyUntilNanos)) {
            reportProblem("the everyday programs have not ended after " + TIMEOUT);
        }
    }

    /** Reads each key from all its owners, and runs its check. The cluster must be healthy. */
    public void checkConverged() {
        finalChecks.forEach((key, check) -> {
            ReadRequest request =
                    new ReadRequest(key, 3, 3, Deadline.after(Cluster.BUDGET_MILLIS), false, null, "everyday");
            switch (cluster.await(cluster.node(0).read(request, result -> {}))) {
                case ReadResult.Found found -> check.accept(found.view());
                case ReadResult.NotFound _ -> check.accept(new LiveView(List.of(), CausalContext.EMPTY));
                case RequestFailure failure -> reportProblem(key + " cannot be read after convergence: " + failure);
            }
            observers.coverage().count(CoverageEvent.EVERYDAY_KEY_CHECKED);
        });
        finalChecks.clear();
    }

    Cluster cluster() {
        return cluster;
    }

    void checkFinally(Key key, Consumer<LiveView> check) {
        finalChecks.put(key, check);
    }

    void track(Call<?> call, int machine) {
        observers.onCall().accept(call, machine);
        busyUntilNanos = Math.max(busyUntilNanos, nowNanos() + call.budgetMillis() * 1_000_000L);
    }

    void after(long millis, Runnable task) {
        busyUntilNanos = Math.max(busyUntilNanos, nowNanos() + millis * 1_000_000);
        cluster.simulation().loop().schedule(millis * 1_000_000, "client", task);
    }

    void reportProblem(String text) {
        observers.problems().accept(text);
    }

    private long nowNanos() {
        return cluster.simulation().loop().nowNanos();
    }
}
