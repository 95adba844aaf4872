package io.gramme.bench.scale;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Context;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Measures how a purge of tombstones that are not in the page cache of a slow disk delays reads of cached keys. */
final class PurgeScenario {
    static final String DEFAULTS = "keys=1000000 value-bytes=1000 delay-micros=1000 rate=500 warm=30"
            + " seconds=15 purge-after=600 max-seconds=1800";

    private static final int CACHED_KEYS = 1_000;
    private static final int READS_ONLY = 100;

    private final BenchmarkRun run;
    private final MeasuredCluster cluster;

    private PurgeScenario(BenchmarkRun run, MeasuredCluster cluster) {
        this.run = run;
        this.cluster = cluster;
    }

    static void run(BenchmarkRun run) throws IOException, InterruptedException {
        if (run.intOption("purge-after") < 60) {
            throw new IllegalArgumentException("--purge-after must be at least 60 seconds, like repair.purgeAfter");
        }
        for (BenchmarkRun.Build build : run.builds) {
            try (MeasuredCluster cluster = run.cluster(build, 1);
                    SlowDisk disk = new SlowDisk(run, cluster)) {
                cluster.first().environment("GRAMME_REPAIR_PURGE_AFTER", run.intOption("purge-after") + "s");
                new PurgeScenario(run, cluster.start()).measure(disk);
            }
        }
    }

    private void measure(SlowDisk disk) throws IOException, InterruptedException {
        AsyncBucket<String, byte[]> bucket = cluster.bucket().async();
        BulkRunner.fill(
                run.intOption("keys"),
                KeyRange.FILL_CONCURRENCY,
                key -> bucket.put("deleted" + key, new byte[1], Context.none())
                        .thenCompose(written -> bucket.delete("deleted" + key, written.context())));
        cluster.awaitIdle();
        disk.selectLog();
        KeyRange cachedKeys = cluster.fill("cached", CACHED_KEYS);
        Load.Workload reads = cachedKeys.uniformWorkload(READS_ONLY);
        disk.startEvicting();
        cachedKeys.saturate(reads, run.intOption("warm"));
        cluster.awaitIdle();
        PhaseStats before = KeyRange.runAtRate(reads, run.intOption("rate"), run.intOption("seconds"));
        if (purged() > 0) {
            throw new IllegalArgumentException("the purge began before the baseline was measured; raise --purge-after");
        }
        long blockingBefore = disk.delayedReadsOnEventLoops();
        PhaseStats during = measurePurge(reads);
        disk.requireMisses();
        run.report.add(cluster.build, "p99 before the purge, ms", before.percentileMillis(99));
        run.report.add(cluster.build, "p99 during the purge, ms", during.percentileMillis(99));
        run.report.add(
                cluster.build, "p99 during / p99 before", during.percentileMillis(99) / before.percentileMillis(99));
        run.report.add(cluster.build, "errors during the purge", during.describeErrors());
        run.report.add(cluster.build, "delayed disk reads", disk.delayedReads());
        run.report.add(
                cluster.build, "delayed disk reads on event loops", disk.delayedReadsOnEventLoops() - blockingBefore);
    }

    private PhaseStats measurePurge(Load.Workload reads) throws InterruptedException {
        if (!awaitPurged(1, run.intOption("purge-after") + run.intOption("max-seconds"))) {
            throw new IllegalStateException("no tombstone was purged");
        }
        long startNanos = System.nanoTime();
        try (Load load = Load.atRate(run.intOption("rate"), reads).start()) {
            TimeUnit.SECONDS.sleep(1);
            awaitPurged(run.intOption("keys"), run.intOption("max-seconds"));
            run.report.add(cluster.build, "purged tombstones", purged());
            run.report.add(cluster.build, "duration of the purge, s", BenchmarkRun.secondsSince(startNanos));
            return load.phase();
        }
    }

    private boolean awaitPurged(long count, int maxSeconds) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (purged() < count && BenchmarkRun.secondsSince(startNanos) < maxSeconds) {
            TimeUnit.SECONDS.sleep(2);
        }
        return purged() >= count;
    }

    private long purged() {
        return cluster.metric(cluster.first(), "gramme_purged_total");
    }
}
