package io.gramme.bench.scale;

import io.gramme.client.WriteOptions;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.Phase;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The command {@code bench/run regions}: local latency, lag and wide-area traffic of two regions. */
final class RegionsScene {
    static final String DEFAULTS =
            "workloads=latency,traffic,catch-up keys=100000 value-bytes=1000 round-trip=200 rate=600 warm=120 rounds=8 cuts=3 seconds=5";

    private static final int EACH_RATE = 50;

    private final Run run;
    private final Run.Build build;
    private final TwoRegions regions;
    private final KeyRange keys;
    private final KeyRange everywhere;
    private final int roundTrip;

    /** The latencies of one turn. */
    private record Turn(Phase reads, Phase writes) {}

    private RegionsScene(Run run, Run.Build build) throws IOException, InterruptedException {
        this.run = run;
        this.build = build;
        this.regions = new TwoRegions(run, build);
        this.keys = regions.keys("eu", MeasuredCluster.BUCKET, "k", run.number("keys"));
        this.everywhere = regions.keys("eu", TwoRegions.EACH, "k", run.number("keys"));
        this.roundTrip = run.number("round-trip");
    }

    static void run(Run run) throws IOException, InterruptedException {
        List<String> workloads = run.names("workloads", List.of("latency", "traffic", "catch-up"));
        for (Run.Build build : run.builds) {
            RegionsScene scene = new RegionsScene(run, build);
            scene.warmUp();
            if (workloads.contains("latency")) {
                scene.latency();
            }
            if (workloads.contains("traffic")) {
                scene.traffic();
            }
            if (workloads.contains("catch-up")) {
                scene.catchUp();
            }
            scene.regions.cluster.close();
        }
    }

    /** Delayed relays and paced requests take other paths, which the JIT compilers must also have seen. */
    private void warmUp() throws IOException, InterruptedException {
        keys.fill(WriteOptions.defaults());
        KeyRange.pace(everywhere.uniform(0), EACH_RATE, 2);
        regions.link(roundTrip, false);
        keys.saturate(keys.uniform(50), run.number("warm"));
        turn(roundTrip, false);
        turn(0, false);
    }

    /** The cuts come last, so that catching up cannot disturb the other comparison. */
    private void latency() throws IOException, InterruptedException {
        for (int round = 0; round < run.number("rounds"); round++) {
            boolean baselineFirst = round % 2 == 0;
            Turn first = turn(baselineFirst ? 0 : roundTrip, false);
            Turn second = turn(baselineFirst ? roundTrip : 0, false);
            Turn baseline = baselineFirst ? first : second;
            report("no delay", baseline, baseline);
            report(roundTrip + " ms", baselineFirst ? second : first, baseline);
        }
        for (int round = 0; round < run.number("cuts"); round++) {
            lag();
            Turn baseline = turn(0, false);
            report("cut", turn(roundTrip, true), baseline);
        }
    }

    /**
     * Requests arrive at random. Both regions share the cores, so at even intervals the delay would decide whether
     * every relay or none competes with a later request.
     */
    private Turn turn(int roundTripMillis, boolean cut) throws IOException, InterruptedException {
        settle(roundTripMillis);
        if (cut) {
            regions.link(roundTripMillis, true);
        }
        int rate = Math.max(1, run.number("rate") / 2);
        try (Load reads = Load.atMeanRate(rate, keys.uniform(100)).start();
                Load writes = Load.atMeanRate(rate, keys.uniform(0)).start()) {
            TimeUnit.SECONDS.sleep(run.number("seconds"));
            return new Turn(reads.phase(), writes.phase());
        }
    }

    private void settle(int roundTripMillis) throws IOException, InterruptedException {
        regions.link(roundTripMillis, false);
        regions.awaitCaughtUp();
        regions.cluster.awaitQuiet();
        System.gc();
    }

    private void report(String link, Turn turn, Turn baseline) {
        for (int percentile : new int[] {50, 99}) {
            report(link, "reads, p" + percentile, turn.reads.millis(percentile), baseline.reads.millis(percentile));
            report(link, "writes, p" + percentile, turn.writes.millis(percentile), baseline.writes.millis(percentile));
        }
        run.report.sum(link, "failed requests", turn.reads.failures() + turn.writes.failures());
    }

    private void report(String link, String row, double millis, double baselineMillis) {
        run.report.add(link, "local " + row + ", ms", millis);
        run.report.add(link, "local " + row + ", ratio to no delay", millis / baselineMillis);
    }

    /** A write with {@code regions=each} returns when the coordinator knows that the other region has it on disk. */
    private void lag() throws IOException, InterruptedException {
        settle(roundTrip);
        Load others = Load.atRate(run.number("rate"), keys.uniform(50)).start();
        try (others) {
            Phase writes = KeyRange.pace(everywhere.uniform(0), EACH_RATE, run.number("seconds"));
            run.report.add(roundTrip + " ms", "lag (a write to each region), p50, ms", writes.millis(50));
            run.report.add(roundTrip + " ms", "lag (a write to each region), p99, ms", writes.millis(99));
            run.report.sum(roundTrip + " ms", "failed requests", writes.failures());
        }
    }

    private void traffic() throws IOException, InterruptedException {
        settle(roundTrip);
        long before = regions.wan.total();
        TimeUnit.SECONDS.sleep(run.number("seconds"));
        double idle = (regions.wan.total() - before) / (double) run.number("seconds");
        run.report.add(build, "wide-area bytes per second without requests", idle);
        run.report.add(build, "wide-area bytes per local read, above that", bytesPerRequest(keys.uniform(100), idle));
        run.report.add(build, "wide-area bytes per write, above that", bytesPerRequest(keys.uniform(0), idle));
        run.report.add(build, "bytes of a record", recordBytes());
    }

    private double bytesPerRequest(Load.Workload workload, double idlePerSecond)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        long before = regions.wan.total();
        Phase phase = KeyRange.pace(workload, run.number("rate"), run.number("seconds"));
        TimeUnit.SECONDS.sleep(1);
        return (regions.wan.total() - before - idlePerSecond * Run.secondsSince(startNanos)) / phase.requests();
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
    private void catchUp() throws IOException, InterruptedException {
        int changed = run.number("keys") / 10;
        settle(roundTrip);
        regions.link(roundTrip, true);
        regions.keys("eu", MeasuredCluster.BUCKET, "k", changed).fill(WriteOptions.defaults());
        TimeUnit.SECONDS.sleep(run.number("seconds"));
        long before = regions.wan.total();
        long startNanos = System.nanoTime();
        regions.link(roundTrip, false);
        regions.awaitCaughtUp();
        double ratio = (regions.wan.total() - before) / ((double) changed * run.number("value-bytes"));
        run.report.add(build, "catching up with " + changed + " changed keys, s", Run.secondsSince(startNanos));
        if (ratio < 1) {
            throw new IllegalStateException(
                    "the lag ended although only " + ratio + " of the changed bytes had crossed");
        }
        run.report.add(build, "catching up, wide-area bytes per changed byte", ratio);
    }
}
