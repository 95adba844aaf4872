package io.gramme.chaos.swarm;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.InvalidPatchException;
import io.gramme.node.store.document.Patch;
import io.gramme.ring.Key;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Increments counters in documents throughout a {@link RecoveryPhase}. Each loss of nodes starts a new counter in every
 * document. No counter may exceed its attempts, and the last one must include every acknowledged increment.
 */
final class RecoveryDocuments {
    private static final int DOCUMENTS = 4;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Cluster cluster;
    private final Randomness random;
    private final Map<Counter, Integer> attempted = new LinkedHashMap<>();
    private final Map<Counter, Integer> acknowledged = new HashMap<>();
    private int lossCount;

    private record Counter(Key key, int losses) {
        String field() {
            return "n" + losses;
        }
    }

    RecoveryDocuments(Cluster cluster, Randomness random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Sends one increment to a node, unless the run has no documents. */
    void increment(RunningNode node) {
        if (!DocumentClients.hasDocumentBucket(node)) {
            return;
        }
        Counter counter =
                new Counter(Key.of(DocumentClients.BUCKET, "recovery" + random.nextInt(DOCUMENTS)), lossCount);
        WriteRequest request = new WriteRequest(
                counter.key,
                patch(counter, node.wallMillis()),
                null,
                new RequestId(random.nextLong(), random.nextLong()),
                WriteRequest.Options.DEFAULT,
                "increment",
                Deadline.after(Cluster.BUDGET_MILLIS));
        attempted.merge(counter, 1, Integer::sum);
        node.write(request, result -> {
            if (result instanceof WriteResult.Written written
                    && written.achievedQuorum().durable() > 0) {
                acknowledged.merge(counter, 1, Integer::sum);
            }
        });
    }

    private static Mutation patch(Counter counter, long wallMillis) {
        ValueBytes body = ValueBytes.of("{\"inc\":{\"/" + counter.field() + "\":1}}");
        try {
            return Mutation.Patch.of(Patch.Format.OPERATIONS, body, wallMillis, 0, false);
        } catch (InvalidPatchException e) {
            throw new IllegalStateException(e);
        }
    }

    void onLoss() {
        lossCount++;
    }

    /** Reads the counters through a machine, and describes the wrong ones. */
    List<String> findWrongCounters(int machine) {
        List<String> problems = new ArrayList<>();
        attempted.forEach((counter, attempts) -> {
            ReadResult result = cluster.await(cluster.read(machine, counter.key));
            int min = counter.losses == lossCount ? acknowledged.getOrDefault(counter, 0) : 0;
            long value = result instanceof ReadResult.Found document ? valueOf(counter, document.view()) : 0;
            if (result instanceof RequestFailure || value < min || value > attempts) {
                problems.add(counter + " is " + value + " instead of " + min + " to " + attempts + ": " + result);
            }
        });
        return problems;
    }

    private static long valueOf(Counter counter, LiveView view) {
        try {
            return JSON.readTree(view.siblings().get(0).content().value().toByteArray())
                    .path(counter.field())
                    .asLong();
        } catch (IOException e) {
            throw new UncheckedIOException("a document is not JSON", e);
        }
    }
}
