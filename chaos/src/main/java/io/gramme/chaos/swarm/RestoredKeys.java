package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.node.app.Node;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.DocumentRenderer;
import io.gramme.node.store.document.InvalidPatchException;
import io.gramme.node.store.document.Patch;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The plain keys, items and documents of a {@link RestorePhase}, and the values that each may and must have. */
final class RestoredKeys {
    private static final String PLAIN_BUCKET = "restored";
    private static final String DOCUMENT_BUCKET = "restored-documents";
    private static final int KEYS_PER_KIND = 8;

    /** The only field of the values that the snapshots contain. */
    private static final String OLD_FIELD = "old";

    /** The only field of the values that are written after the restore. */
    private static final String NEW_FIELD = "new";

    private final Cluster cluster;
    private final Supplier<RunningNode> randomNode;
    private final Consumer<String> problems;
    private final Map<Key, CausalContext> written = new LinkedHashMap<>();
    private final Set<Key> deleteAttempted = new HashSet<>();
    private final Set<Key> deleted = new LinkedHashSet<>();
    private final Set<Key> rewritten = new HashSet<>();
    private final List<Call<?>> calls = new ArrayList<>();

    /** @param randomNode picks the node that receives a request */
    RestoredKeys(Cluster cluster, Supplier<RunningNode> randomNode, Consumer<String> problems) {
        this.cluster = cluster;
        this.randomNode = randomNode;
        this.problems = problems;
    }

    void createBucket() {
        byte[] bucket = DOCUMENT_BUCKET.getBytes(StandardCharsets.UTF_8);
        BucketSettings mergeSettings =
                new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.MERGE, null, null, null);
        Node node = randomNode.get().node();
        node.control().execute(() -> node.bucketEditor(0).replace(bucket, mergeSettings, Deadline.NONE, edited -> {}));
        cluster.run(Duration.ofSeconds(2));
    }

    List<Key> keys() {
        return List.copyOf(written.keySet());
    }

    /** The keys whose delete was acknowledged. */
    List<Key> deleted() {
        return List.copyOf(deleted);
    }

    void writeAll() {
        for (int i = 0; i < KEYS_PER_KIND; i++) {
            String name = "r" + i;
            for (Key key : List.of(
                    Key.of(PLAIN_BUCKET, name),
                    Key.of(PLAIN_BUCKET, name).item("item"),
                    Key.of(DOCUMENT_BUCKET, name))) {
                send(
                        key,
                        nowMillis -> setField(key, OLD_FIELD, nowMillis),
                        null,
                        result -> written.put(key, result.context()));
            }
        }
        awaitCalls();
    }

    /** Deletes three quarters of the keys. */
    void deleteMost(Randomness random) {
        written.forEach((key, context) -> {
            if (random.nextInt(4) > 0) {
                boolean force = isDocument(key);
                deleteAttempted.add(key);
                send(
                        key,
                        nowMillis -> new Mutation.Delete(nowMillis, force),
                        force ? null : context,
                        result -> deleted.add(key));
            }
        });
        awaitCalls();
    }

    /** Reads some keys, and writes others without a context. The requests may fail. */
    void sendRandomRequests(Randomness random) {
        for (Key key : keys()) {
            int choice = random.nextInt(5);
            if (choice == 0) {
                send(key, nowMillis -> setField(key, NEW_FIELD, nowMillis), null, result -> rewritten.add(key));
            } else if (choice == 1) {
                read(key, random.nextInt(2) == 0 ? 1 : null, values -> {});
            }
        }
        awaitCalls();
    }

    /** Reads every key of a converged cluster, and returns those whose read failed. */
    List<Key> checkAll() {
        List<Key> unread = new ArrayList<>(keys());
        for (Key key : keys()) {
            read(key, null, values -> {
                unread.remove(key);
                if (!deleteAttempted.contains(key) && !values.contains(OLD_FIELD)) {
                    problems.accept(key + " lost the value that every owner held before the restore: " + values);
                }
                if (rewritten.contains(key) && !values.contains(NEW_FIELD)) {
                    problems.accept(key + " lost a write that was acknowledged after the restore: " + values);
                }
            });
        }
        awaitCalls();
        return unread;
    }

    private void read(Key key, @Nullable Integer r, Consumer<String> onValues) {
        RunningNode node = randomNode.get();
        calls.add(node.read(
                new ReadRequest(key, r, null, Deadline.after(Cluster.BUDGET_MILLIS), false, null, "read"), result -> {
                    String values = result instanceof ReadResult.Found found ? text(found.view()) : "[]";
                    if (deleted.contains(key) && values.contains(OLD_FIELD) && !isStaleHint(key, result)) {
                        problems.accept(node.machine() + " returned the deleted value of " + key + " after a restore: "
                                + values);
                    } else if (!(result instanceof RequestFailure)) {
                        onValues.accept(values);
                    }
                }));
    }

    /** A hint alone can satisfy R=1. That read is merely stale as long as the delete has not been purged. */
    private boolean isStaleHint(Key key, ReadResult result) {
        return result instanceof ReadResult.Found found
                && found.achievedQuorum().owners() == 0
                && cluster.running().stream()
                        .map(node -> ReplicaInspector.liveRecord(node, key))
                        .anyMatch(record -> record != null
                                && record.context().covers(found.view().context())
                                && !textOf(record).contains(OLD_FIELD));
    }

    private static String textOf(KeyRecord record) {
        return text(record.isDocument() ? DocumentRenderer.view(record, 0) : record.liveAt(0));
    }

    private static String text(LiveView view) {
        return view.siblings().stream()
                .map(sibling -> new String(sibling.content().value().toByteArray(), StandardCharsets.UTF_8))
                .toList()
                .toString();
    }

    private void send(
            Key key,
            LongFunction<Mutation> mutationAt,
            @Nullable CausalContext context,
            Consumer<WriteResult.Written> onWritten) {
        RunningNode node = randomNode.get();
        WriteRequest request = new WriteRequest(
                key,
                mutationAt.apply(node.wallMillis()),
                context,
                null,
                WriteRequest.Options.DEFAULT,
                "write",
                Deadline.after(Cluster.BUDGET_MILLIS));
        calls.add(node.write(request, result -> {
            if (result instanceof WriteResult.Written acknowledged) {
                onWritten.accept(acknowledged);
            }
        }));
    }

    private static Mutation setField(Key key, String field, long nowMillis) {
        ValueBytes json = ValueBytes.of("{\"" + field + "\":true}");
        try {
            return isDocument(key)
                    ? Mutation.Patch.of(Patch.Format.MERGE, json, nowMillis, 0, false)
                    : Mutation.of(Content.value(json, "application/json", nowMillis), false);
        } catch (InvalidPatchException e) {
            throw new IllegalStateException("invalid patch of the field " + field, e);
        }
    }

    static boolean isDocument(Key key) {
        return DOCUMENT_BUCKET.equals(new String(key.bucket(), StandardCharsets.UTF_8));
    }

    private void awaitCalls() {
        cluster.runUntil(
                Duration.ofMillis(2L * Cluster.BUDGET_MILLIS),
                () -> calls.stream().allMatch(Call::isDone));
        calls.clear();
    }
}
