package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RegionQuorums;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.documents.DocumentHistory.ViewConditions;
import io.gramme.chaos.oracle.ReadCheck;
import io.gramme.chaos.oracle.ResponderTracker;
import io.gramme.chaos.oracle.Responders;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.Mutation;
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
import io.gramme.node.store.document.DocumentRenderer;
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
import org.jspecify.annotations.Nullable;

/** Sends the requests for documents, and passes every response to the oracle of its key. */
public final class DocumentClients {
    /** The merge bucket. */
    public static final String BUCKET = "documents";

    public static final String TENANT_BUCKET = "tenant-documents";
    private static final byte[] BUCKET_BYTES = BUCKET.getBytes(StandardCharsets.UTF_8);
    private static final int RETRIES_LEVEL = 5;

    private final Cluster cluster;
    private final ResponderTracker responderTracker;

    private final Observers observers;
    private final boolean everyday;
    private final ClockSkewMonitor clockSkew;
    private final WriteChecks writeChecks;
    private final Map<Key, DocumentHistory> histories = new LinkedHashMap<>();
    private final Map<String, DocumentChange> changes = new HashMap<>();

    /** A stack, which all keys share. */
    private final Deque<Sender> idleSenders = new ArrayDeque<>();

    private int senderCount;
    private boolean stopped;

    /** @param onCall receives each call and its machine, to check that it gets one response in time */
    public record Observers(
            Consumer<String> problems, CoverageCollector coverage, BiConsumer<Call<?>, Integer> onCall) {}

    /** @param number the number of its next patch */
    private record Sender(String name, long number) {}

    /**
     * @param fixedOwners whether there is one region, whose owners never change and never lose an acknowledged write
     * @param everyday whether the run has default guarantees, and at most one everyday fault at a time
     */
    public DocumentClients(
            Cluster cluster,
            ResponderTracker responderTracker,
            boolean fixedOwners,
            boolean everyday,
            Observers observers) {
        this.everyday = everyday;
        this.responderTracker = responderTracker;
        this.cluster = cluster;

        this.observers = observers;
        this.clockSkew = new ClockSkewMonitor(cluster);
        this.writeChecks = new WriteChecks(cluster, this, responderTracker, fixedOwners);
    }

    /** Whether a key is in the merge bucket. */
    public static boolean isDocument(Key key) {
        return Arrays.equals(key.bucket(), BUCKET_BYTES);
    }

    /** Whether a key is a document that the tenants write, and that these clients do not check. */
    public static boolean isTenantDocument(Key key) {
        return Arrays.equals(key.bucket(), TENANT_BUCKET.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether a node has the setting of the merge bucket. */
    public static boolean hasDocumentBucket(RunningNode node) {
        return hasMergeBucket(node, BUCKET);
    }

    public static boolean hasMergeBucket(RunningNode node, String bucket) {
        return hasSiblings(node, bucket, BucketSettings.Siblings.MERGE);
    }

    public static boolean hasSiblings(RunningNode node, String bucket, BucketSettings.Siblings siblings) {
        byte[] name = bucket.getBytes(StandardCharsets.UTF_8);
        return node.node().bucketViews(0).settings(name).siblings() == siblings;
    }

    /** Sets {@code siblings: merge} on a node, unless the bucket already has a value. */
    public static void createMergeBucket(RunningNode node, String bucket) {
        setSiblings(node, bucket, BucketSettings.Siblings.MERGE);
    }

    public static void setSiblings(RunningNode node, String bucket, BucketSettings.Siblings siblings) {
        BucketSettings settings = new BucketSettings(null, null, null, null, null, siblings, null, null, null);
        node.node()
                .control()
                .execute(() -> node.node()
                        .bucketEditor(0)
                        .change(
                                bucket.getBytes(StandardCharsets.UTF_8),
                                before -> before.siblings() == null ? settings : before,
                                Deadline.NONE,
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

    WriteChecks writeChecks() {
        return writeChecks;
    }

    Cluster cluster() {
        return cluster;
    }

    ResponderTracker responderTracker() {
        return responderTracker;
    }

    /** Whether every node forwards the marks of retries, and records what patches have seen. */
    boolean isAtLevel5() {
        return cluster.shape().featureLevel() >= RETRIES_LEVEL;
    }

    ClockSkewMonitor clockSkew() {
        return clockSkew;
    }

    DocumentHistory history(Key key) {
        return histories.computeIfAbsent(key, _ -> new DocumentHistory(key, clockSkew, observers.problems));
    }

    @Nullable
    DocumentChange changeOf(WriteRequest request) {
        return changes.get(request.requestId());
    }

    /** Starts to build a change. Some machine must be running. */
    PatchBuilder newChange(Key key, @Nullable DocumentView base) {
        DocumentChange change = new DocumentChange(changes.size() + 1, key, base, wallMillis(), nowNanos());
        change.isEveryday = everyday;
        change.mayLoseReceipt = writeChecks.hasTinyBounds();
        changes.put(change.requestId(), change);
        clockSkew.track(change);
        return new PatchBuilder(change);
    }

    void write(PatchBuilder patch, long expiryMillis, ChangeCall.Behavior behavior, Randomness random) {
        DocumentChange change = patch.change;
        change.deletes = patch.deletes();
        Sender sender = behavior.retryMode() == ChangeCall.RetryMode.SEQUENCE && !patch.isPutOrDelete()
                ? acquireSender()
                : null;
        RequestId id = null;
        if (sender != null) {
            id = Mutation.Patch.sequenceId(sender.name, sender.number);
        } else if (behavior.retryMode() != ChangeCall.RetryMode.NEVER) {
            id = new RequestId(random.nextLong(), random.nextLong());
        }
        change.retries = behavior.retryMode() + (behavior.marksRetries() ? " marked" : " unmarked");
        Integer w = random.nextInt(4) == 0 ? 1 + random.nextInt(3) : null;
        DocumentView base = change.contextView;
        WriteRequest request = new WriteRequest(
                change.key,
                patch.mutation(expiryMillis, sender != null),
                base == null ? null : base.context(),
                id,
                new WriteRequest.Options(
                        w,
                        null,
                        patch.preconditions(),
                        random.nextInt(12) == 0 && !patch.deletes(),
                        RegionQuorums.choose(cluster, random)),
                change.requestId(),
                Deadline.after(Cluster.BUDGET_MILLIS));
        if (isAtLevel5() && random.nextInt(6) == 0) {
            change.reserialized = patch.reserializedMutation(expiryMillis, sender != null);
        }
        change.belowLevel5 = cluster.running().stream()
                .map(RunningNode::ring)
                .anyMatch(ring -> ring != null && ring.level().number() < RETRIES_LEVEL);
        history(change.key).begin(change, expiryMillis);
        new ChangeCall(this, change, request, behavior, random).start(outcomeKnown -> {
            if (!outcomeKnown) {
                count(CoverageEvent.PATCH_UNKNOWN);
            } else if (sender != null) {
                idleSenders.push(new Sender(sender.name, sender.number + 1));
            }
        });
    }

    private Sender acquireSender() {
        return idleSenders.isEmpty() ? new Sender("s" + ++senderCount, 1) : idleSenders.pop();
    }

    /** Sends one attempt. A machine that is down refuses the connection. */
    void send(int machine, WriteRequest request, Consumer<WriteResult> onResult) {
        if (isUsable(machine)) {
            trackCall(cluster.node(machine).write(request, onResult), machine);
        } else {
            onResult.accept(RequestFailure.of(Reason.STARTING, Outcome.NONE, "connection refused"));
        }
    }

    void trackCall(Call<?> call, int machine) {
        observers.onCall.accept(call, machine);
    }

    boolean isUsable(int machine) {
        return cluster.machine(machine).isRunning() && hasDocumentBucket(cluster.node(machine));
    }

    /** Registers a single attempt that the caller sends, and returns the observer of its result. */
    Consumer<WriteResult> registerAttempt(DocumentChange change, WriteRequest request, int machine) {
        change.attempts++;
        change.lastAttemptNanos = nowNanos();
        history(change.key).begin(change, 0);
        return result -> {
            change.endedNanos = nowNanos();
            writeChecks.onResult(change, request, machine, result);
        };
    }

    /** @param onView is not called if the read fails */
    void read(Key key, Randomness random, Consumer<DocumentView> onView) {
        int machine = anyMachine(random);
        if (!isUsable(machine)) {
            return;
        }
        RunningNode node = cluster.node(machine);
        long startNanos = nowNanos();
        long wallMillis = node.wallMillis();
        Integer r = random.nextInt(3) == 0 ? 1 + random.nextInt(3) : null;
        ReadRequest request = new ReadRequest(key, r, null, Deadline.after(Cluster.BUDGET_MILLIS), false, null, "read")
                .withRegions(RegionQuorums.choose(cluster, random));
        Call<ReadResult> call = node.read(request, result -> {
            ViewConditions conditions = readConditions(
                    node,
                    startNanos,
                    responderTracker.of(node.region(), request, result),
                    Math.min(wallMillis, node.wallMillis()));
            if (result instanceof ReadResult.Found found) {
                onView.accept(check(key, found.view(), conditions));
            } else if (result instanceof ReadResult.NotFound notFound) {
                LiveView empty =
                        new LiveView(List.of(), Objects.requireNonNullElse(notFound.context(), CausalContext.EMPTY));
                onView.accept(check(key, empty, conditions));
            }
        });
        observers.onCall.accept(call, machine);
    }

    /** Returns the acknowledgements whose copies a read must include. */
    AckPredicate mustSee(Responders responders, long startNanos) {
        return (change, ack) -> responderTracker.mustSee(responders, startNanos, change.ackResponders.get(ack));
    }

    ViewConditions readConditions(RunningNode node, long startNanos, Responders responders, long expiredMillis) {
        return new ViewConditions(
                "a read on " + node.machine() + " at " + startNanos / 1_000_000 + " ms",
                mustSee(responders, startNanos),
                expiredMillis);
    }

    /**
     * Checks the record on which a key's owners agree.
     *
     * @param durableNeeded the durable copies that a change needs to survive the run's disk losses
     */
    public void checkConverged(Key key, @Nullable KeyRecord record, int durableNeeded) {
        long wallMillis = wallMillis();
        AckPredicate mustSurvive =
                (change, ack) -> change.acks.get(ack).achievedQuorum().durable() >= durableNeeded
                        && !responderTracker.mayBeLost(change.ackResponders.get(ack));
        LiveView view = record == null
                ? new LiveView(List.of(), CausalContext.EMPTY)
                : DocumentRenderer.view(record, wallMillis);
        check(key, view, new ViewConditions("after convergence", mustSurvive, wallMillis));
    }

    /**
     * Checks the value in a feed's event like that of a read.
     *
     * @param expiredMillis a time that the clock of the node that rendered it had reached
     */
    public void checkEvent(Key key, LiveView view, long expiredMillis, Object source) {
        check(key, view, new ViewConditions(source, AckPredicate.NONE, expiredMillis));
    }

    /** Checks the value in a row of a find like that of a read. */
    public void checkRow(ReadCheck.IssuedRead read, @Nullable LiveView view, Object source) {
        if (view != null) {
            check(read.key(), view, new ViewConditions(source, mustSee(read.responders(), read.startNanos()), 0));
        }
    }

    /** Returns the number of attempts to change a document that may have been applied. */
    public int changeCount(Key key) {
        return changes.values().stream()
                .filter(change -> change.key.equals(key))
                .mapToInt(change -> change.attempts - change.refusals)
                .sum();
    }

    DocumentView check(Key key, LiveView live, ViewConditions conditions) {
        if (live.siblings().size() > 1) {
            reportProblem(
                    conditions.name() + ": " + key + " shows " + live.siblings().size() + " siblings");
        }
        clockSkew.sample();
        DocumentView view = DocumentView.of(live, nowNanos());
        history(key).check(view, conditions);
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
                    : ring.ownersOf(key)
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
        return cluster.running().stream().anyMatch(DocumentClients::hasDocumentBucket);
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
        observers.coverage.count(event);
    }

    void reportProblem(String text) {
        observers.problems.accept(text);
    }

    /** Whether this is the document that receives a flood of patches. */
    public static boolean isFlooded(Key key) {
        return key.equals(RetryPatterns.FLOODED_KEY);
    }
}
