package io.gramme.bench.scale;

import io.gramme.client.WriteOptions;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The command {@code bench/run regions}: local latency, lag and wide-area traffic of two regions. */
final class RegionsScenario {
    static final String DEFAULTS =
            "workloads=latency,traffic,catch-up keys=100000 value-bytes=1000 round-trip=200 rate=600 warm=120 rounds=8 cuts=3 seconds=5";

    private static final int EACH_REGION_RATE = 50;

    private final BenchmarkRun run;
    private final BenchmarkRun.Build build;
    private final TwoRegions regions;
    private final KeyRange keys;
    private final KeyRange eachRegionKeys;
    private final int wanRoundTripMillis;

    /** The latencies of one trial. */
    private record TrialLatencies(PhaseStats reads, PhaseStats writes) {}

    private RegionsScenario(BenchmarkRun run, BenchmarkRun.Build build) throws IOException, InterruptedException {
        this.run = run;
        this.build = build;
        this.regions = new TwoRegions(run, build);
        this.keys = regions.keys("eu", MeasuredCluster.BUCKET, "k", run.intOption("keys"));
        this.eachRegionKeys = regions.keys("eu", TwoRegions.EACH_BUCKET, "k", run.intOption("keys"));
        this.wanRoundTripMillis = run.intOption("round-trip");
    }

    static void run(BenchmarkRun run) throws IOException, InterruptedException {
        List<String> workloads = run.names("workloads", List.of("latency", "traffic", "catch-up"));
        for (BenchmarkRun.Build build : run.builds) {
            RegionsScenario scenario = new RegionsScenario(run, build);
            scenario.warmUp();
            if (workloads.contains("latency")) {
                scenario.measureLatency();
            }
            if (workloads.contains("traffic")) {
                scenario.measureTraffic();
            }
            if (workloads.contains("catch-up")) {
                scenario.measureCatchUp();
            }
            scenario.regions.cluster.close();
        }
    }

    /** Delayed relays and paced requests take other paths, which the JIT compilers must also compile. */
    private void warmUp() throws IOException, InterruptedException {
        keys.fill(WriteOptions.defaults());
        KeyRange.runAtRate(eachRegionKeys.uniformWorkload(0), EACH_REGION_RATE, 2);
        regions.configureWan(wanRoundTripMillis, false);
        keys.saturate(keys.uniformWorkload(50), run.intOption("warm"));
        turn(wanRoundTripMillis, false);
        turn(0, false);
    }

    /** The cuts come last, so that catching up cannot disturb the other comparison. */
    private void measureLatency() throws IOException, InterruptedException {
        for (int round = 0; round < run.intOption("rounds"); round++) {
            boolean baselineFirst = round % 2 == 0;
            TrialLatencies first = turn(baselineFirst ? 0 : wanRoundTripMillis, false);
            TrialLatencies second = turn(baselineFirst ? wanRoundTripMillis : 0, false);
            TrialLatencies baseline = baselineFirst ? first : second;
            report("no delay", baseline, baseline);
            report(wanRoundTripMillis + " ms", baselineFirst ? second : first, baseline);
        }
        for (int round = 0; round < run.intOption("cuts"); round++) {
            measureLag();
            TrialLatencies baseline = turn(0, false);
            report("cut", turn(wanRoundTripMillis, true), baseline);
        }
    }

    /**
     * Requests arrive at random. Both regions share the cores, so at even intervals the delay would decide whether
     * every relay or none competes with a later request.
     */
    private TrialLatencies turn(int roundTripMillis, boolean cut) throws IOException, InterruptedException {
        settle(roundTripMillis);
        if (cut) {
            regions.configureWan(roundTripMillis, true);
        }
        int rate = Math.max(1, run.intOption("rate") / 2);
        try (Load reads = Load.atMeanRate(rate, keys.uniformWorkload(100)).start();
                Load writes = Load.atMeanRate(rate, keys.uniformWorkload(0)).start()) {
            TimeUnit.SECONDS.sleep(run.intOption("seconds"));
            return new TrialLatencies(reads.phase(), writes.phase());
        }
    }

    private void settle(int roundTripMillis) throws IOException, InterruptedException {
        regions.configureWan(roundTripMillis, false);
        regions.awaitCaughtUp();
        regions.cluster.awaitIdle();
        System.gc();
    }

    private void report(String link, TrialLatencies trial, TrialLatencies baseline) {
        for (int percentile : new int[] {50, 99}) {
            report(
                    link,
                    "reads, p" + percentile,
                    trial.reads.percentileMillis(percentile),
                    baseline.reads.percentileMillis(percentile));
            report(
                    link,
                    "writes, p" + percentile,
                    trial.writes.percentileMillis(percentile),
                    baseline.writes.percentileMillis(percentile));
        }
        run.report.addToTotal(link, "failed requests", trial.reads.failures() + trial.writes.failures());
    }

    private void report(String link, String row, double millis, double baselineMillis) {
        run.report.add(link, "local " + row + ", ms", millis);
        run.report.add(link, "local " + row + ", ratio to no delay", millis / baselineMillis);
    }

    /**
     * A write with {@code regions=each} returns when the coordinator has received confirmation that the other region
     * has it on disk.
     */
    private void measureLag() throws IOException, InterruptedException {
        settle(wanRoundTripMillis);
        Load backgroundLoad =
                Load.atRate(run.intOption("rate"), keys.uniformWorkload(50)).start();
        try (backgroundLoad) {
            PhaseStats writes =
                    KeyRange.runAtRate(eachRegionKeys.uniformWorkload(0), EACH_REGION_RATE, run.intOption("seconds"));
            run.report.add(
                    wanRoundTripMillis + " ms", "lag (a write to each region), p50, ms", writes.percentileMillis(50));
            run.report.add(
                    wanRoundTripMillis + " ms", "lag (a write to each region), p99, ms", writes.percentileMillis(99));
            run.report.addToTotal(wanRoundTripMillis + " ms", "failed requests", writes.failures());
        }
    }

    private void measureTraffic() throws IOException, InterruptedException {
        settle(wanRoundTripMillis);
        long bytesBefore = regions.wan.totalBytes();
        TimeUnit.SECONDS.sleep(run.intOption("seconds"));
        double idleBytesPerSecond = (regions.wan.totalBytes() - bytesBefore) / (double) run.intOption("seconds");
        run.report.add(build, "wide-area bytes per second without requests", idleBytesPerSecond);
        run.report.add(
                build,
                "wide-area bytes per local read, above that",
                bytesPerRequest(keys.uniformWorkload(100), idleBytesPerSecond));
        run.report.add(
                build,
                "wide-area bytes per write, above that",
                bytesPerRequest(keys.uniformWorkload(0), idleBytesPerSecond));
        run.report.add(build, "bytes of a record", recordBytes());
    }

    private double bytesPerRequest(Load.Workload workload, double idleBytesPerSecond)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        long bytesBefore = regions.wan.totalBytes();
        PhaseStats phase = KeyRange.runAtRate(workload, run.intOption("rate"), run.intOption("seconds"));
        TimeUnit.SECONDS.sleep(1);
        return (regions.wan.totalBytes() - bytesBefore - idleBytesPerSecond * BenchmarkRun.secondsSince(startNanos))
                / phase.requestCount();
    }

    private long recordBytes() {
        return regions
                .cluster
                .nodes
                .adminJson(regions.cluster.first(), "/v1/admin/explain/" + MeasuredCluster.BUCKET + "/k0")
                .findValues("record")
                .stream()
                .mapToLong(record -> record.path("bytes").asLong())
                .max()
                .orElseThrow();
    }

    /** Overwrites a tenth of the keys during a cut, each once. */
    private void measureCatchUp() throws IOException, InterruptedException {
        int changedKeys = run.intOption("keys") / 10;
        settle(wanRoundTripMillis);
        regions.configureWan(wanRoundTripMillis, true);
        regions.keys("eu", MeasuredCluster.BUCKET, "k", changedKeys).fill(WriteOptions.defaults());
        // The lag's gauge is updated once a second and read in whole seconds, so younger writes may not show in it.
        TimeUnit.SECONDS.sleep(Math.max(3, run.intOption("seconds")));
        long bytesBefore = regions.wan.totalBytes();
        long startNanos = System.nanoTime();
        regions.configureWan(wanRoundTripMillis, false);
        regions.awaitCaughtUp();
        double ratio = (regions.wan.totalBytes() - bytesBefore) / ((double) changedKeys * run.intOption("value-bytes"));
        run.report.add(
                build, "catching up with " + changedKeys + " changed keys, s", BenchmarkRun.secondsSince(startNanos));
        if (ratio < 1) {
            throw new IllegalStateException(
                    "the lag ended although only " + ratio + " of the changed bytes had crossed");
        }
        run.report.add(build, "catching up, wide-area bytes per changed byte", ratio);
    }
}
