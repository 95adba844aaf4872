package io.gramme.bench.scale;

import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.measure.NodeUsage;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Restarts three nodes and measures their throughput in four periods, during which their JVMs compile the code. The
 * load before the restart warms up the client. Finally the distributions take turns, to compare their warm rates.
 */
final class StartScenario {
    static final String DEFAULTS = "keys=50000 value-bytes=1000 warm=20 period=60 rounds=6 seconds=4";

    private static final int READ_PERCENT = 50;
    private static final int PERIODS = 4;

    private StartScenario() {}

    static void run(BenchmarkRun run) throws InterruptedException {
        NodeUsage.requireDiskSpace(3L * run.builds.size() * (run.dataBytes() + 3_000_000_000L));
        Map<MeasuredCluster, KeyRange> warmClusters = new LinkedHashMap<>();
        for (BenchmarkRun.Build build : run.builds) {
            MeasuredCluster cluster = run.cluster(build, 3).start();
            KeyRange keys = cluster.fill("key", run.intOption("keys"));
            keys.saturate(keys.skewedWorkload(READ_PERCENT), run.intOption("warm"));
            cluster.nodes.nodes().forEach(RealNode::stop);
            cluster.nodes.startAll();
            cluster.nodes.awaitReady();
            KeyRange reconnected = cluster.keys("key", run.intOption("keys"));
            measurePeriods(run, build, reconnected);
            warmClusters.put(cluster, reconnected);
            cluster.awaitIdle();
        }
        for (int round = 0; round < run.intOption("rounds"); round++) {
            compareWarmRates(run, warmClusters);
        }
    }

    private static void measurePeriods(BenchmarkRun run, BenchmarkRun.Build build, KeyRange keys)
            throws InterruptedException {
        double[] rates = new double[PERIODS];
        try (Load load = Load.closedLoop(KeyRange.CONCURRENCY, keys.skewedWorkload(READ_PERCENT))) {
            load.start();
            for (int period = 0; period < PERIODS; period++) {
                KeyRange.Throughput result = keys.measureThroughput(1_000L * run.intOption("period"));
                rates[period] = result.perSecond();
                run.report.add(build, "period " + (period + 1) + ", op/s", rates[period]);
                run.report.addToTotal(build.name(), "failed requests", result.failed());
            }
        }
        run.report.add(build, "first / fourth period", rates[0] / rates[PERIODS - 1]);
    }

    private static void compareWarmRates(BenchmarkRun run, Map<MeasuredCluster, KeyRange> clusters)
            throws InterruptedException {
        double firstRate = 0;
        for (Map.Entry<MeasuredCluster, KeyRange> entry : clusters.entrySet()) {
            MeasuredCluster cluster = entry.getKey();
            KeyRange keys = entry.getValue();
            long cpuBefore = cluster.cpuNanos();
            KeyRange.Throughput result = keys.saturate(keys.skewedWorkload(READ_PERCENT), run.intOption("seconds"));
            run.report.add(cluster.build, "warm, op/s", result.perSecond());
            run.report.add(
                    cluster.build,
                    "warm, CPU time of all nodes per operation, us",
                    (cluster.cpuNanos() - cpuBefore) / 1e3 / result.succeeded());
            if (firstRate == 0) {
                firstRate = result.perSecond();
            } else {
                run.report.add(cluster.build, "warm rate / that of beside", result.perSecond() / firstRate);
            }
            cluster.awaitIdle();
        }
    }
}
