package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.Replicas;
import io.gramme.node.app.Node;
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
import io.gramme.node.store.document.Documents;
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
    private static final String PLAIN = "restored";
    private static final String DOCUMENTS = "restored-documents";
    private static final int KEYS_PER_KIND = 8;

    /** The only field of the values that the snapshots contain. */
    private static final String OLD = "old";

    /** The only field of the values that are written after the restore. */
    private static final String NEW = "new";

    private final Cluster cluster;
    private final Supplier<RunningNode> anyNode;
    private final Consumer<String> problems;
    private final Map<Key, CausalContext> written = new LinkedHashMap<>();
    private final Set<Key> mayLackOld = new HashSet<>();
    private final Set<Key> deleted = new LinkedHashSet<>();
    private final Set<Key> rewritten = new HashSet<>();
    private final List<Call<?>> calls = new ArrayList<>();

    /** @param anyNode picks the node that receives a request */
    RestoredKeys(Cluster cluster, Supplier<RunningNode> anyNode, Consumer<String> problems) {
        this.cluster = cluster;
        this.anyNode = anyNode;
        this.problems = problems;
    }

    void createBucket() {
        byte[] bucket = DOCUMENTS.getBytes(StandardCharsets.UTF_8);
        BucketSettings merge =
                new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.MERGE, null, null, null);
        Node node = anyNode.get().node();
        node.control().execute(() -> node.bucketEditor(0).replace(bucket, merge, edited -> {}));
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
            for (Key key : List.of(Key.of(PLAIN, name), Key.of(PLAIN, name).item("item"), Key.of(DOCUMENTS, name))) {
                send(key, now -> change(key, OLD, now), null, result -> written.put(key, result.context()));
            }
        }
        awaitCalls();
    }

    /** Deletes three quarters of the keys. */
    void deleteMost(Randomness random) {
        written.forEach((key, context) -> {
            if (random.nextInt(4) > 0) {
                boolean force = isDocument(key);
                mayLackOld.add(key);
                send(key, now -> new Mutation.Delete(now, force), force ? null : context, result -> deleted.add(key));
            }
        });
        awaitCalls();
    }

    /** Reads some keys, and writes others without a context. The requests may fail. */
    void useSome(Randomness random) {
        for (Key key : keys()) {
            int draw = random.nextInt(5);
            if (draw == 0) {
                send(key, now -> change(key, NEW, now), null, result -> rewritten.add(key));
            } else if (draw == 1) {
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
                if (!mayLackOld.contains(key) && !values.contains(OLD)) {
                    problems.accept(key + " lost the value that every owner held before the restore: " + values);
                }
                if (rewritten.contains(key) && !values.contains(NEW)) {
                    problems.accept(key + " lost a write that was acknowledged after the restore: " + values);
                }
            });
        }
        awaitCalls();
        return unread;
    }

    private void read(Key key, @Nullable Integer r, Consumer<String> onValues) {
        RunningNode node = anyNode.get();
        calls.add(node.read(new ReadRequest(key, r, null, Cluster.BUDGET_MILLIS, false, null, "read"), result -> {
            String values = result instanceof ReadResult.Found found ? text(found.view()) : "[]";
            if (deleted.contains(key) && values.contains(OLD) && !isStaleHint(key, result)) {
                problems.accept(
                        node.machine() + " returned the deleted value of " + key + " after a restore: " + values);
            } else if (!(result instanceof RequestFailure)) {
                onValues.accept(values);
            }
        }));
    }

    /** A hint alone can satisfy R=1. That read is merely stale as long as the delete has not been purged. */
    private boolean isStaleHint(Key key, ReadResult result) {
        return result instanceof ReadResult.Found found
                && found.achieved().owners() == 0
                && cluster.running().stream()
                        .map(node -> Replicas.liveRecord(node, key))
                        .anyMatch(record -> record != null
                                && record.context().covers(found.view().context())
                                && !textOf(record).contains(OLD));
    }

    private static String textOf(KeyRecord record) {
        return text(record.isDocument() ? Documents.view(record, 0) : record.liveAt(0));
    }

    private static String text(LiveView view) {
        return view.siblings().stream()
                .map(sibling -> new String(sibling.content().value().toByteArray(), StandardCharsets.UTF_8))
                .toList()
                .toString();
    }

    private void send(
            Key key,
            LongFunction<Mutation> atMillis,
            @Nullable CausalContext context,
            Consumer<WriteResult.Written> onWritten) {
        RunningNode node = anyNode.get();
        WriteRequest request = new WriteRequest(
                key,
                atMillis.apply(node.wallMillis()),
                context,
                null,
                WriteRequest.Options.DEFAULT,
                Cluster.BUDGET_MILLIS,
                "write");
        calls.add(node.write(request, result -> {
            if (result instanceof WriteResult.Written acknowledged) {
                onWritten.accept(acknowledged);
            }
        }));
    }

    private static Mutation change(Key key, String field, long nowMillis) {
        ValueBytes json = ValueBytes.of("{\"" + field + "\":true}");
        try {
            return isDocument(key)
                    ? Mutation.Patch.of(Patch.Format.MERGE, json, nowMillis, 0, false)
                    : Mutation.of(Content.value(json, "application/json", nowMillis), false);
        } catch (InvalidPatchException invalid) {
            throw new IllegalStateException("invalid patch of the field " + field, invalid);
        }
    }

    static boolean isDocument(Key key) {
        return DOCUMENTS.equals(new String(key.bucket(), StandardCharsets.UTF_8));
    }

    private void awaitCalls() {
        cluster.runUntil(
                Duration.ofMillis(2L * Cluster.BUDGET_MILLIS),
                () -> calls.stream().allMatch(Call::isDone));
        calls.clear();
    }
}
