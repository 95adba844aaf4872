package io.gramme.bench.scale;

import io.gramme.client.WriteOptions;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.measure.NodeUsage;
import io.gramme.testkit.measure.Trend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Measures one node's disk use under overwrites and after expiry. */
final class DiskUsageScenarios {
    private static final long MIB = 1 << 20;
    private static final long SEGMENT_BYTES = 64 * MIB;
    private static final int SAMPLES_PER_LOG_LINE = 30;

    private DiskUsageScenarios() {}

    static void overwrites(BenchmarkRun run) throws InterruptedException {
        NodeUsage.requireDiskSpace(run.intOption("max-mb") * 1_100_000L + run.dataBytes());
        for (BenchmarkRun.Build build : run.builds) {
            try (MeasuredCluster cluster = run.cluster(build, 1).start()) {
                overwrite(run, cluster, cluster.fill("key", run.intOption("keys")));
            }
        }
    }

    private static void overwrite(BenchmarkRun run, MeasuredCluster cluster, KeyRange keys)
            throws InterruptedException {
        BenchmarkRun.Build build = cluster.build;
        long liveBytes = (long) run.intOption("keys") * run.intOption("value-bytes");
        run.report.add(build, "live values, MB", liveBytes / BenchmarkRun.MB);
        run.report.add(build, "disk use after the fill, MB", NodeUsage.diskBytes(cluster.first()) / BenchmarkRun.MB);
        List<Long> samples = new ArrayList<>();
        KeyRange.Throughput total = new KeyRange.Throughput(0, 0, 0);
        long startNanos = System.nanoTime();
        long diskBytes = 0;
        try (Load load =
                Load.closedLoop(KeyRange.CONCURRENCY, keys.uniformWorkload(0)).start()) {
            while (BenchmarkRun.secondsSince(startNanos) < run.intOption("seconds")
                    && diskBytes < run.intOption("max-mb") * BenchmarkRun.MB) {
                KeyRange.Throughput lastSecond = keys.measureThroughput(1_000);
                total = new KeyRange.Throughput(
                        total.succeeded() + lastSecond.succeeded(),
                        total.failed() + lastSecond.failed(),
                        total.seconds() + lastSecond.seconds());
                // Discards the recorded latencies, which would otherwise fill the client's heap.
                load.startPhase("overwrites");
                load.takeSample();
                diskBytes = NodeUsage.diskBytes(cluster.first());
                samples.add(diskBytes);
                if (samples.size() % SAMPLES_PER_LOG_LINE == 0) {
                    System.err.printf(
                            "%.0f s: %.0f MB, %.0f writes/s%n",
                            BenchmarkRun.secondsSince(startNanos), diskBytes / BenchmarkRun.MB, lastSecond.perSecond());
                }
            }
        }
        boolean reachedLimit = diskBytes >= run.intOption("max-mb") * BenchmarkRun.MB;
        Trend trend = Trend.ofPeaks(samples);
        run.report.add(build, "duration, s", BenchmarkRun.secondsSince(startNanos));
        run.report.add(build, "overwrites, MB/s", total.perSecond() * run.intOption("value-bytes") / BenchmarkRun.MB);
        run.report.add(build, "failed writes", total.failed());
        run.report.add(build, "peak disk use, MB", Collections.max(samples) / BenchmarkRun.MB);
        run.report.add(build, "peak in the middle third, MB", trend.middle() / BenchmarkRun.MB);
        run.report.add(build, "peak in the last third, MB", trend.last() / BenchmarkRun.MB);
        run.report.add(
                build, "2.5 times the live values plus 512 MiB, MB", (2.5 * liveBytes + 512 * MIB) / BenchmarkRun.MB);
        run.report.add(
                build,
                "level",
                reachedLimit ? "no, stopped at --max-mb" : trend.isStable(SEGMENT_BYTES) ? "yes" : "no");
    }

    /** A node whose values expire, and its disk use so far. */
    private static final class ExpiryFixture {
        final MeasuredCluster cluster;
        final KeyRange keys;
        final long expiryNanos;
        long peakBytes;
        boolean freed;

        ExpiryFixture(BenchmarkRun run, BenchmarkRun.Build build) throws InterruptedException {
            cluster = run.cluster(build, 1).start();
            keys = cluster.keys("key", run.intOption("keys"));
            Duration ttl = Duration.ofSeconds(run.intOption("ttl"));
            long startNanos = System.nanoTime();
            keys.fill(WriteOptions.defaults().withTtl(ttl));
            if (System.nanoTime() - startNanos > ttl.toNanos()) {
                throw new IllegalArgumentException("values expired during the fill, which took "
                        + Math.round(BenchmarkRun.secondsSince(startNanos)) + " s; raise --ttl");
            }
            expiryNanos = System.nanoTime() + ttl.toNanos();
            peakBytes = NodeUsage.diskBytes(cluster.first());
        }

        /** Takes a sample. Returns true after the last one. */
        boolean sample(BenchmarkRun run) {
            long diskBytes = NodeUsage.diskBytes(cluster.first());
            peakBytes = Math.max(peakBytes, diskBytes);
            if (!freed && diskBytes < peakBytes / 10) {
                freed = true;
                run.report.add(
                        cluster.build,
                        "from the last expiry to a tenth of the peak, s",
                        BenchmarkRun.secondsSince(expiryNanos));
            }
            if (BenchmarkRun.secondsSince(expiryNanos) < run.intOption("seconds")) {
                return false;
            }
            run.report.add(cluster.build, "peak disk use, MB", peakBytes / BenchmarkRun.MB);
            run.report.add(cluster.build, "final disk use, MB", diskBytes / BenchmarkRun.MB);
            run.report.add(cluster.build, "final disk use, % of the peak", 100.0 * diskBytes / peakBytes);
            run.report.add(cluster.build, "values still readable, %", keys.percentPresent());
            return true;
        }
    }

    /** The distributions wait at the same time, because they are idle for most of it. */
    static void expiry(BenchmarkRun run) throws InterruptedException {
        NodeUsage.requireDiskSpace(2 * run.dataBytes() * run.builds.size());
        List<ExpiryFixture> pendingFixtures = new ArrayList<>();
        for (BenchmarkRun.Build build : run.builds) {
            pendingFixtures.add(new ExpiryFixture(run, build));
        }
        while (!pendingFixtures.isEmpty()) {
            TimeUnit.SECONDS.sleep(1);
            pendingFixtures.removeIf(fixture -> fixture.sample(run));
        }
    }
}
