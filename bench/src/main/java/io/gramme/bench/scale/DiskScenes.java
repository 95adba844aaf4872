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
final class DiskScenes {
    private static final long MIB = 1 << 20;
    private static final long SEGMENT_BYTES = 64 * MIB;
    private static final int SAMPLES_PER_LOG_LINE = 30;

    private DiskScenes() {}

    static void overwrites(Run run) throws InterruptedException {
        NodeUsage.requireDiskSpace(run.number("max-mb") * 1_100_000L + run.dataBytes());
        for (Run.Build build : run.builds) {
            try (MeasuredCluster cluster = run.cluster(build, 1).start()) {
                overwrite(run, cluster, cluster.fill("key", run.number("keys")));
            }
        }
    }

    private static void overwrite(Run run, MeasuredCluster cluster, KeyRange keys) throws InterruptedException {
        Run.Build build = cluster.build;
        long live = (long) run.number("keys") * run.number("value-bytes");
        run.report.add(build, "live values, MB", live / Run.MB);
        run.report.add(build, "disk use after the fill, MB", NodeUsage.diskBytes(cluster.first()) / Run.MB);
        List<Long> samples = new ArrayList<>();
        KeyRange.Throughput total = new KeyRange.Throughput(0, 0, 0);
        long startNanos = System.nanoTime();
        long bytes = 0;
        try (Load load = Load.closedLoop(KeyRange.CONCURRENCY, keys.uniform(0)).start()) {
            while (Run.secondsSince(startNanos) < run.number("seconds") && bytes < run.number("max-mb") * Run.MB) {
                KeyRange.Throughput second = keys.observe(1_000);
                total = new KeyRange.Throughput(
                        total.succeeded() + second.succeeded(),
                        total.failed() + second.failed(),
                        total.seconds() + second.seconds());
                // Discards the recorded latencies, which would otherwise fill the client's heap.
                load.enter("overwrites");
                load.takeSample();
                bytes = NodeUsage.diskBytes(cluster.first());
                samples.add(bytes);
                if (samples.size() % SAMPLES_PER_LOG_LINE == 0) {
                    System.err.printf(
                            "%.0f s: %.0f MB, %.0f writes/s%n",
                            Run.secondsSince(startNanos), bytes / Run.MB, second.perSecond());
                }
            }
        }
        boolean capped = bytes >= run.number("max-mb") * Run.MB;
        Trend trend = Trend.of(samples);
        run.report.add(build, "duration, s", Run.secondsSince(startNanos));
        run.report.add(build, "overwrites, MB/s", total.perSecond() * run.number("value-bytes") / Run.MB);
        run.report.add(build, "failed writes", total.failed());
        run.report.add(build, "peak disk use, MB", Collections.max(samples) / Run.MB);
        run.report.add(build, "peak in the middle third, MB", trend.middlePeak() / Run.MB);
        run.report.add(build, "peak in the last third, MB", trend.lastPeak() / Run.MB);
        run.report.add(build, "2.5 times the live values plus 512 MiB, MB", (2.5 * live + 512 * MIB) / Run.MB);
        run.report.add(
                build, "level", capped ? "no, stopped at --max-mb" : trend.isLevel(SEGMENT_BYTES) ? "yes" : "no");
    }

    /** A node whose values expire, and its disk use so far. */
    private static final class Expiring {
        final MeasuredCluster cluster;
        final KeyRange keys;
        final long expiryNanos;
        long peakBytes;
        boolean freed;

        Expiring(Run run, Run.Build build) throws InterruptedException {
            cluster = run.cluster(build, 1).start();
            keys = cluster.keys("key", run.number("keys"));
            Duration ttl = Duration.ofSeconds(run.number("ttl"));
            long startNanos = System.nanoTime();
            keys.fill(WriteOptions.defaults().withTtl(ttl));
            if (System.nanoTime() - startNanos > ttl.toNanos()) {
                throw new IllegalArgumentException("values expired during the fill, which took "
                        + Math.round(Run.secondsSince(startNanos)) + " s; raise --ttl");
            }
            expiryNanos = System.nanoTime() + ttl.toNanos();
            peakBytes = NodeUsage.diskBytes(cluster.first());
        }

        /** Takes a sample. Returns true after the last one. */
        boolean sample(Run run) {
            long bytes = NodeUsage.diskBytes(cluster.first());
            peakBytes = Math.max(peakBytes, bytes);
            if (!freed && bytes < peakBytes / 10) {
                freed = true;
                run.report.add(
                        cluster.build, "from the last expiry to a tenth of the peak, s", Run.secondsSince(expiryNanos));
            }
            if (Run.secondsSince(expiryNanos) < run.number("seconds")) {
                return false;
            }
            run.report.add(cluster.build, "peak disk use, MB", peakBytes / Run.MB);
            run.report.add(cluster.build, "final disk use, MB", bytes / Run.MB);
            run.report.add(cluster.build, "final disk use, % of the peak", 100.0 * bytes / peakBytes);
            run.report.add(cluster.build, "values still readable, %", keys.percentPresent());
            return true;
        }
    }

    /** The distributions wait at the same time, because they are idle for most of it. */
    static void expiry(Run run) throws InterruptedException {
        NodeUsage.requireDiskSpace(2 * run.dataBytes() * run.builds.size());
        List<Expiring> waiting = new ArrayList<>();
        for (Run.Build build : run.builds) {
            waiting.add(new Expiring(run, build));
        }
        while (!waiting.isEmpty()) {
            TimeUnit.SECONDS.sleep(1);
            waiting.removeIf(node -> node.sample(run));
        }
    }
}
