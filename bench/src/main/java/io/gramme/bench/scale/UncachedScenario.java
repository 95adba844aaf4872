package io.gramme.bench.scale;

import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;

/** Measures reads that miss the page cache of a slow disk, and their effect on reads of cached keys. */
final class UncachedScenario {
    private static final int CACHED_KEYS = 1_000;
    private static final int READS_ONLY = 100;

    private final BenchmarkRun run;
    private final BenchmarkRun.Build build;
    private final SlowDisk disk;
    private final KeyRange uncachedKeys;
    private final KeyRange cachedKeys;

    static void run(BenchmarkRun run) throws IOException, InterruptedException {
        NodeUsage.requireDiskSpace(2 * run.dataBytes());

        for (BenchmarkRun.Build build : run.builds) {
            try (MeasuredCluster cluster = run.cluster(build, 1);
                    SlowDisk disk = new SlowDisk(run, cluster)) {
                new UncachedScenario(run, cluster, disk).measure();
            }
        }
    }

    private UncachedScenario(BenchmarkRun run, MeasuredCluster cluster, SlowDisk disk)
            throws IOException, InterruptedException {
        this.run = run;
        this.build = cluster.build;
        this.disk = disk;
        this.uncachedKeys = cluster.start().fill("uncached", run.intOption("keys"));
        disk.selectLog();
        this.cachedKeys = cluster.fill("cached", CACHED_KEYS);
        cluster.awaitIdle();
    }

    private void measure() throws IOException, InterruptedException {
        disk.startEvicting();
        cachedKeys.saturate(cachedKeys.uniformWorkload(READS_ONLY), run.intOption("warm"));
        uncachedKeys.saturate(uncachedKeys.uniformWorkload(READS_ONLY), run.intOption("warm"));
        disk.requireMisses();
        for (int round = 0; round < run.intOption("rounds"); round++) {
            long blockingBefore = disk.delayedReadsOnEventLoops();
            round();
            run.report.add(
                    build, "delayed disk reads on event loops", disk.delayedReadsOnEventLoops() - blockingBefore);
        }
        disk.requireMisses();
    }

    private void round() throws IOException, InterruptedException {
        int seconds = run.intOption("seconds");
        long delayedBefore = disk.delayedReads();
        KeyRange.Throughput uncachedThroughput =
                uncachedKeys.saturate(uncachedKeys.uniformWorkload(READS_ONLY), seconds);
        run.report.add(build, "uncached reads/s", uncachedThroughput.perSecond());
        run.report.add(build, "failed uncached reads", uncachedThroughput.failed());
        run.report.add(
                build,
                "delayed disk reads per uncached read",
                (disk.delayedReads() - delayedBefore) / (double) uncachedThroughput.succeeded());
        double p99AloneMillis = cachedP99Millis("alone");
        int rate = run.intOption("rate");
        measureUnderLoad(
                Load.atRate(rate, uncachedKeys.uniformWorkload(READS_ONLY)),
                "beside " + rate + " uncached reads/s",
                p99AloneMillis);
        measureUnderLoad(
                Load.closedLoop(KeyRange.CONCURRENCY, uncachedKeys.uniformWorkload(READS_ONLY)),
                "beside uncached reads at full speed",
                p99AloneMillis);
        // The client and the node may share the processors, so full speed delays requests even without a disk.
        measureUnderLoad(
                Load.closedLoop(KeyRange.CONCURRENCY, cachedKeys.uniformWorkload(READS_ONLY)),
                "beside cached reads at full speed",
                p99AloneMillis);
    }

    private void measureUnderLoad(Load load, String label, double p99AloneMillis) throws InterruptedException {
        try (load) {
            load.start();
            run.report.add(
                    build, "p99 of cached reads " + label + " / p99 alone", cachedP99Millis(label) / p99AloneMillis);
        }
    }

    private double cachedP99Millis(String label) throws InterruptedException {
        PhaseStats phase = KeyRange.runAtRate(
                cachedKeys.uniformWorkload(READS_ONLY), run.intOption("rate"), run.intOption("seconds"));
        run.report.add(build, "p99 of cached reads " + label + ", ms", phase.percentileMillis(99));
        run.report.add(build, "errors of cached reads", phase.describeErrors());
        return phase.percentileMillis(99);
    }
}
