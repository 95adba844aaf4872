package io.gramme.bench.scale;

import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Compares documents with plain keys on the same cluster. */
final class DocumentsScenario {
    static final String BUCKET = "documents";
    private static final int NODES = 3;
    private static final List<String> WORKLOADS = List.of("inc", "hot", "read");
    static final String DEFAULTS = "workloads=" + String.join(",", WORKLOADS)
            + " clients=64 keys=5000 value-bytes=100 warm=80 rounds=5 millis=1500 rate=";
    private static final long DISK_BYTES = 5_000_000_000L;

    private DocumentsScenario() {}

    static void run(BenchmarkRun run) throws IOException, InterruptedException {
        List<String> workloads = run.names("workloads", WORKLOADS);
        ComparedStore.checkOptions(run);
        NodeUsage.requireDiskSpace(DISK_BYTES);
        MeasuredCluster cluster = run.cluster(run.builds.get(0), NODES).start();
        cluster.createBucket(BUCKET, "merge");
        long warmUpEndNanos = BenchmarkRun.deadlineAfter(run.intOption("warm"));
        DocumentWorkloads grammeWorkloads = new DocumentWorkloads(run, cluster, workloads);
        ComparedStore store = grammeWorkloads.store;
        Stream<String> baselines = workloads.stream().map(DocumentWorkloads::baseline);
        store.warmUp(Stream.concat(baselines, workloads.stream()).distinct().toList(), warmUpEndNanos);
        cluster.awaitIdle();
        for (String name : workloads) {
            new Comparison(store.comparisonSide(name), store.comparisonSide(DocumentWorkloads.baseline(name)))
                    .measure(run);
        }
        grammeWorkloads.verifyCounters();
    }
}
