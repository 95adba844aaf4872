package io.gramme.bench.scale;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Context;
import io.gramme.testkit.load.BulkRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/**
 * Compares the peak live heap of a restore with that for ten times the keys. It has a node of its own, because other
 * buckets in the backup would change how much of the selected one a restore downloads at a time.
 */
final class RestoreHeap {
    private static final String ROW = "heap: peak live MiB of a restore of ten times the keys, against the original";

    /**
     * Samples the live heap with a full collection every 100 ms. Any other collection would postpone the next sample,
     * so the young generation is too large to fill in that time.
     */
    private static final String SAMPLED_HEAP = "-XX:+UseG1GC -Xms1g -Xmx1g -Xmn512m -XX:G1PeriodicGCInterval=100"
            + " -XX:-G1PeriodicGCInvokesConcurrent -XX:MarkSweepDeadRatio=0 -Xlog:gc:file=gc.log::filecount=0";

    private static final Pattern FULL_COLLECTION = Pattern.compile("Pause Full .*->(\\d+)M\\(");

    private RestoreHeap() {}

    static void measure(BenchmarkRun run, TargetTable targets) throws IOException, InterruptedException {
        int keys = run.intOption("heap-keys");
        ValueGenerator values = new ValueGenerator(run.intOption("heap-value-bytes"));
        try (MeasuredCluster cluster = run.cluster(run.builds.get(0), 1).start();
                BackupAgent agent = new BackupAgent(cluster)) {
            AsyncBucket<String, byte[]> bucket = cluster.bucket().async();
            IntFunction<CompletableFuture<?>> put =
                    key -> bucket.put(ValueGenerator.key(key), values.of(key), Context.none());
            BulkRunner.fill(keys, KeyRange.FILL_CONCURRENCY, put);
            Path original = agent.copyOnce();
            BulkRunner.fill(9 * keys, KeyRange.FILL_CONCURRENCY, key -> put.apply(keys + key));
            Path tenfold = agent.copyOnce();
            targets.compare(
                    ROW,
                    "<= 1.2",
                    run.intOption("heap-rounds"),
                    () -> peakMib(agent, tenfold, 10 * keys),
                    () -> peakMib(agent, original, keys));
        }
    }

    private static double peakMib(BackupAgent agent, Path backup, int keys) throws IOException {
        BackupAgent.restore(agent.cli.with("GRAMME_TOOL_OPTS", SAMPLED_HEAP), backup, "new-" + System.nanoTime(), keys);
        return FULL_COLLECTION
                .matcher(Files.readString(agent.cli.directory().resolve("gc.log")))
                .results()
                .mapToInt(collection -> Integer.parseInt(collection.group(1)))
                .max()
                .orElseThrow(() -> new AssertionError("the restore logged no full collection"));
    }
}
