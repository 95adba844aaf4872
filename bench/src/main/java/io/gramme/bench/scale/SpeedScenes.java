package io.gramme.bench.scale;

import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.Phase;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Measures throughput, allocation and latency. The compared clusters take turns, so that noise affects both. */
final class SpeedScenes {
    private static final int READ_PERCENT = 50;

    private SpeedScenes() {}

    private record Warm(MeasuredCluster cluster, KeyRange keys) {}

    /** Compares a node that has {@code --keys} keys with one that has a tenth as many. */
    static void keys(Run run) throws InterruptedException {
        NodeUsage.requireDiskSpace(3 * run.dataBytes());
        int many = run.number("keys");
        int few = Math.max(1, many / 10);
        for (Run.Build build : run.builds) {
            try (MeasuredCluster small = run.cluster(build, 1).start();
                    MeasuredCluster large = run.cluster(build, 1).start()) {
                List<Warm> pair =
                        List.of(new Warm(small, small.fill("key", few)), new Warm(large, large.fill("key", many)));
                for (Warm one : pair) {
                    one.keys.saturate(one.keys.uniform(READ_PERCENT), run.number("warm"));
                    one.cluster.awaitQuiet();
                }
                for (int round = 0; round < run.number("rounds"); round++) {
                    double base = throughput(run, pair.get(0), few);
                    run.report.add(build, "ratio", throughput(run, pair.get(1), many) / base);
                }
            }
        }
    }

    private static double throughput(Run run, Warm one, int count) throws InterruptedException {
        long readBefore = bytesReadFromDisk(one.cluster.first());
        KeyRange.Throughput result = one.keys.saturate(one.keys.uniform(READ_PERCENT), run.number("seconds"));
        run.report.add(one.cluster.build, count + " keys, op/s", result.perSecond());
        run.report.add(one.cluster.build, "failed requests", result.failed());
        run.report.add(
                one.cluster.build,
                "read from disk (0 if cached), MB",
                (bytesReadFromDisk(one.cluster.first()) - readBefore) / Run.MB);
        one.cluster.awaitQuiet();
        return result.perSecond();
    }

    private static long bytesReadFromDisk(RealNode node) {
        try (Stream<String> lines = Files.lines(Path.of("/proc/" + node.pid() + "/io"))) {
            return lines.filter(line -> line.startsWith("read_bytes:"))
                    .mapToLong(line -> Long.parseLong(line.split(" ", -1)[1]))
                    .sum();
        } catch (IOException fault) {
            throw new UncheckedIOException(fault);
        }
    }

    private static List<Warm> warmClusters(Run run) throws InterruptedException {
        // Leaves room for the overwritten values that a node has not compacted yet.
        NodeUsage.requireDiskSpace(3L * run.builds.size() * (run.dataBytes() + 3_000_000_000L));
        List<Warm> all = new ArrayList<>();
        for (Run.Build build : run.builds) {
            MeasuredCluster cluster = run.cluster(build, 3).start();
            KeyRange keys = cluster.fill("key", run.number("keys"));
            keys.saturate(keys.skewed(READ_PERCENT), run.number("warm"));
            cluster.awaitQuiet();
            all.add(new Warm(cluster, keys));
        }
        return all;
    }

    /** Measures allocation at full speed, and then latency at a fixed rate. Both need the same long warm-up. */
    static void requests(Run run) throws IOException, InterruptedException {
        List<Warm> all = warmClusters(run);
        allocation(run, all);
        latency(run, all);
    }

    private static void allocation(Run run, List<Warm> all) throws IOException, InterruptedException {
        for (int round = 0; round < run.number("rounds"); round++) {
            for (Warm one : all) {
                long allocatedBefore = allocatedBytes(one.cluster);
                long cpuBefore = one.cluster.cpuNanos();
                KeyRange.Throughput result = one.keys.saturate(one.keys.skewed(READ_PERCENT), run.number("seconds"));
                long cpu = one.cluster.cpuNanos() - cpuBefore;
                double allocated = allocatedBytes(one.cluster) - allocatedBefore;
                run.report.add(
                        one.cluster.build,
                        "bytes allocated per operation and node",
                        allocated / 3 / result.succeeded());
                run.report.add(one.cluster.build, "op/s", result.perSecond());
                run.report.add(
                        one.cluster.build, "CPU time of all nodes per operation, us", cpu / 1e3 / result.succeeded());
                run.report.add(one.cluster.build, "failed requests", result.failed());
                one.cluster.awaitQuiet();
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

    private static void latency(Run run, List<Warm> all) throws InterruptedException {
        int rate = Math.max(1, run.number("rate") / 2);
        for (int round = 0; round < run.number("rounds"); round++) {
            for (Warm one : all) {
                System.gc();
                Load reads = Load.atRate(rate, one.keys.skewed(100)).start();
                Phase writes;
                try (reads) {
                    writes = KeyRange.pace(one.keys.skewed(0), rate, run.number("seconds"));
                }
                reportLatency(run, one.cluster.build, "reads", reads.phase());
                reportLatency(run, one.cluster.build, "writes", writes);
                one.cluster.awaitQuiet();
            }
        }
    }

    private static void reportLatency(Run run, Run.Build build, String kind, Phase phase) {
        run.report.add(build, kind + ", p50, ms", phase.millis(50));
        run.report.add(build, kind + ", p99, ms", phase.millis(99));
        run.report.add(build, kind + ", p99.9, ms", phase.millis(99.9));
        run.report.add(build, kind + ", errors", phase.errors());
    }
}
