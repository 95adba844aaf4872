package io.gramme.bench.scale;

import io.gramme.testkit.RealNode;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Measures throughput at two sizes. The compared nodes alternate, so that noise affects both. */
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
}
