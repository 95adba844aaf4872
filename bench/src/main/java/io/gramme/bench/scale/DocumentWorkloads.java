package io.gramme.bench.scale;

import io.gramme.client.AsyncBucket;
import io.gramme.client.AsyncCounters;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.Patch;
import io.gramme.testkit.load.Load;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Gramme in the scenario {@code documents}: the selected workloads, their data, and their baselines on plain keys. */
final class DocumentWorkloads {
    private static final String PUTS = "plain puts";
    private static final String GETS = "plain gets";

    final ComparedStore store;

    private final BenchmarkRun run;
    private final GrammeClient client;
    private final OutcomeCounts outcomes = new OutcomeCounts(OutcomeCounts::isUnknownInGramme);
    private final AsyncBucket<String, byte[]> plainBucket;
    private final List<IncrementWorkload> counters = new ArrayList<>();

    DocumentWorkloads(BenchmarkRun run, MeasuredCluster cluster, List<String> workloads) {
        this.run = run;
        this.client = cluster.longTimeoutClient();
        this.plainBucket = bytes(MeasuredCluster.BUCKET);
        this.store = new ComparedStore(run, "Gramme", outcomes, cluster::pids);
        store.addWorkload(PUTS, store.putWorkload((key, value) -> plainBucket.put(key, value, Context.none())));
        workloads.forEach(name -> store.addWorkload(name, prepare(name)));
    }

    /** Returns the workload on plain keys with which a workload on documents is compared. */
    static String baseline(String workload) {
        return workload.equals("read") ? GETS : PUTS;
    }

    private AsyncBucket<String, byte[]> bytes(String bucket) {
        return client.bucket(bucket, Codec.utf8(), Codec.bytes()).async();
    }

    private Load.Workload prepare(String workload) {
        return switch (workload) {
            case "inc" -> increments("inc-", run.intOption("keys"));
            case "hot" -> increments("hot-", 1);
            case "read" -> reads();
            default -> throw new IllegalStateException("no workload " + workload);
        };
    }

    private Load.Workload increments(String prefix, int keys) {
        AsyncCounters<String> bucket = client.counters(DocumentsScenario.BUCKET).async();
        IncrementWorkload increments =
                new IncrementWorkload(key -> bucket.add(key, 1), bucket::get, outcomes, prefix, keys);
        counters.add(increments);
        return increments;
    }

    private Load.Workload reads() {
        int keys = run.intOption("keys");
        store.addWorkload(
                GETS,
                new JsonReadWorkload(
                        plainBucket,
                        outcomes,
                        keys,
                        (key, json) -> plainBucket.put(key, json.getBytes(StandardCharsets.UTF_8), Context.none())));
        var documents = client.documents(DocumentsScenario.BUCKET).async();
        return new JsonReadWorkload(
                bytes(DocumentsScenario.BUCKET),
                outcomes,
                keys,
                (key, json) -> documents.patch(key, Patch.merge(json)));
    }

    void verifyCounters() {
        counters.forEach(IncrementWorkload::verify);
    }
}
