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

/** Gramme in the scene {@code documents}: the selected workloads, their data, and their baselines on plain keys. */
final class DocumentCluster {
    private static final String PUTS = "plain puts";
    private static final String GETS = "plain gets";

    final Contender contender;

    private final Run run;
    private final GrammeClient client;
    private final Tally tally = new Tally(Tally::isUnknownInGramme);
    private final AsyncBucket<String, byte[]> plain;
    private final List<Increments> counters = new ArrayList<>();

    DocumentCluster(Run run, MeasuredCluster cluster, List<String> workloads) {
        this.run = run;
        this.client = cluster.longTimeoutClient();
        this.plain = bytes(MeasuredCluster.BUCKET);
        this.contender = new Contender(run, "Gramme", tally, cluster::pids);
        contender.offer(PUTS, contender.puts((key, value) -> plain.put(key, value, Context.none())));
        workloads.forEach(name -> contender.offer(name, prepare(name)));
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
            case "inc" -> increments("inc-", run.number("keys"));
            case "hot" -> increments("hot-", 1);
            case "read" -> reads();
            default -> throw new IllegalStateException("no workload " + workload);
        };
    }

    private Load.Workload increments(String prefix, int keys) {
        AsyncCounters<String> bucket = client.counters(DocumentsScene.BUCKET).async();
        Increments increments = new Increments(key -> bucket.add(key, 1), bucket::get, tally, prefix, keys);
        counters.add(increments);
        return increments;
    }

    private Load.Workload reads() {
        int keys = run.number("keys");
        contender.offer(
                GETS,
                new JsonReads(
                        plain,
                        tally,
                        keys,
                        (key, json) -> plain.put(key, json.getBytes(StandardCharsets.UTF_8), Context.none())));
        var documents = client.documents(DocumentsScene.BUCKET).async();
        return new JsonReads(
                bytes(DocumentsScene.BUCKET), tally, keys, (key, json) -> documents.patch(key, Patch.merge(json)));
    }

    void verifyCounters() {
        counters.forEach(Increments::verify);
    }
}
