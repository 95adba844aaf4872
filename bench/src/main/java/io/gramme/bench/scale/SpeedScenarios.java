package io.gramme.bench.scale;

import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Measures throughput, allocation and latency. The compared clusters alternate, so that noise affects both. */
final class SpeedScenarios {
    private static final int READ_PERCENT = 50;

    private SpeedScenarios() {}

    private record WarmCluster(MeasuredCluster cluster, KeyRange keys) {}

    /** Compares a node that has {@code --keys} keys with one that has a tenth as many. */
    static void compareKeyCounts(BenchmarkRun run) throws InterruptedException {
        NodeUsage.requireDiskSpace(3 * run.dataBytes());
        int largeKeyCount = run.intOption("keys");
        int smallKeyCount = Math.max(1, largeKeyCount / 10);
        for (BenchmarkRun.Build build : run.builds) {
            try (MeasuredCluster small = run.cluster(build, 1).start();
                    MeasuredCluster large = run.cluster(build, 1).start()) {
                List<WarmCluster> pair = List.of(
                        new WarmCluster(small, small.fill("key", smallKeyCount)),
                        new WarmCluster(large, large.fill("key", largeKeyCount)));
                for (WarmCluster target : pair) {
                    target.keys.saturate(target.keys.uniformWorkload(READ_PERCENT), run.intOption("warm"));
                    target.cluster.awaitIdle();
                }
                for (int round = 0; round < run.intOption("rounds"); round++) {
                    double baselineRate = measureThroughput(run, pair.get(0), smallKeyCount);
                    run.report.add(build, "ratio", measureThroughput(run, pair.get(1), largeKeyCount) / baselineRate);
                }
            }
        }
    }

    private static double measureThroughput(BenchmarkRun run, WarmCluster target, int keyCount)
            throws InterruptedException {
        long readBefore = bytesReadFromDisk(target.cluster.first());
        KeyRange.Throughput result =
                target.keys.saturate(target.keys.uniformWorkload(READ_PERCENT), run.intOption("seconds"));
        run.report.add(target.cluster.build, keyCount + " keys, op/s", result.perSecond());
        run.report.add(target.cluster.build, "failed requests", result.failed());
        run.report.add(
                target.cluster.build,
                "read from disk (0 if cached), MB",
                (bytesReadFromDisk(target.cluster.first()) - readBefore) / BenchmarkRun.MB);
        target.cluster.awaitIdle();
        return result.perSecond();
    }

    private static long bytesReadFromDisk(RealNode node) {
        try (Stream<String> lines = Files.lines(Path.of("/proc/" + node.pid() + "/io"))) {
            return lines.filter(line -> line.startsWith("read_bytes:"))
                    .mapToLong(line -> Long.parseLong(line.split(" ", -1)[1]))
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<WarmCluster> startWarmClusters(BenchmarkRun run) throws InterruptedException {
        // Leaves room for the overwritten values that a node has not compacted yet.
        NodeUsage.requireDiskSpace(3L * run.builds.size() * (run.dataBytes() + 3_000_000_000L));
        List<WarmCluster> clusters = new ArrayList<>();
        for (BenchmarkRun.Build build : run.builds) {
            MeasuredCluster cluster = run.cluster(build, 3).start();
            KeyRange keys = cluster.fill("key", run.intOption("keys"));
            keys.saturate(keys.skewedWorkload(READ_PERCENT), run.intOption("warm"));
            cluster.awaitIdle();
            clusters.add(new WarmCluster(cluster, keys));
        }
        return clusters;
    }

    /** Measures allocation at full speed, and then latency at a fixed rate. Both need the same long warm-up. */
    static void requests(BenchmarkRun run) throws IOException, InterruptedException {
        List<WarmCluster> clusters = startWarmClusters(run);
        measureAllocation(run, clusters);
        measureLatency(run, clusters);
    }

    private static void measureAllocation(BenchmarkRun run, List<WarmCluster> clusters)
            throws IOException, InterruptedException {
        for (int round = 0; round < run.intOption("rounds"); round++) {
            for (WarmCluster target : clusters) {
                long allocatedBefore = allocatedBytes(target.cluster);
                long cpuBefore = target.cluster.cpuNanos();
                KeyRange.Throughput result =
                        target.keys.saturate(target.keys.skewedWorkload(READ_PERCENT), run.intOption("seconds"));
                long cpuNanos = target.cluster.cpuNanos() - cpuBefore;
                double allocated = allocatedBytes(target.cluster) - allocatedBefore;
                run.report.add(
                        target.cluster.build,
                        "bytes allocated per operation and node",
                        allocated / 3 / result.succeeded());
                run.report.add(target.cluster.build, "op/s", result.perSecond());
                run.report.add(
                        target.cluster.build,
                        "CPU time of all nodes per operation, us",
                        cpuNanos / 1e3 / result.succeeded());
                run.report.add(target.cluster.build, "failed requests", result.failed());
                target.cluster.awaitIdle();
            }
        }
    }

    private static long allocatedBytes(MeasuredCluster cluster) throws IOException, InterruptedException {
        long bytes = 0;
        for (RealNode node : cluster.nodes.nodes()) {
            bytes += NodeUsage.collectGarbage(node).allocatedBytes();
        }
        return bytes;
    }

    private static void measureLatency(BenchmarkRun run, List<WarmCluster> clusters) throws InterruptedException {
        int rate = Math.max(1, run.intOption("rate") / 2);
        for (int round = 0; round < run.intOption("rounds"); round++) {
            for (WarmCluster target : clusters) {
                System.gc();
                Load reads = Load.atRate(rate, target.keys.skewedWorkload(100)).start();
                PhaseStats writes;
                try (reads) {
                    writes = KeyRange.runAtRate(target.keys.skewedWorkload(0), rate, run.intOption("seconds"));
                }
                reportLatency(run, target.cluster.build, "reads", reads.phase());
                reportLatency(run, target.cluster.build, "writes", writes);
                target.cluster.awaitIdle();
            }
        }
    }

    private static void reportLatency(BenchmarkRun run, BenchmarkRun.Build build, String kind, PhaseStats phase) {
        run.report.add(build, kind + ", p50, ms", phase.percentileMillis(50));
        run.report.add(build, kind + ", p99, ms", phase.percentileMillis(99));
        run.report.add(build, kind + ", p99.9, ms", phase.percentileMillis(99.9));
        run.report.add(build, kind + ", errors", phase.describeErrors());
    }
}
