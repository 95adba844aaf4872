package io.gramme.bench.scale;

import io.gramme.testkit.measure.NodeUsage;
import java.util.List;

/** Measures what consumers of the change feed cost the writers, and how soon and how fast they receive changes. */
final class FeedScenario {
    private static final int NODES = 3;
    private static final List<String> WORKLOADS = List.of("copy", "catch-up", "consumer", "idle", "delay");

    /** The number of keys is close to the maximum that a feed retains. */
    static final String DEFAULTS = "workloads=" + String.join(",", WORKLOADS)
            + " clients=64 keys=80000 value-bytes=100 warm=80 rounds=5 millis=2000 feeds=50 heartbeat=1"
            + " delay-rate=1000 delay-millis=3000 rate=";

    /** With fewer keys, two overwrites of one key could be in flight together, and either could win. */
    private static final int MIN_KEYS = 5_000;

    private static final long DISK_BYTES = 5_000_000_000L;

    private FeedScenario() {}

    static void run(BenchmarkRun run) throws Exception {
        List<String> workloads = run.names("workloads", WORKLOADS);
        checkOptions(run);
        NodeUsage.requireDiskSpace(DISK_BYTES);
        MeasuredCluster cluster = run.cluster(run.builds.get(0), NODES).start();
        FeedCluster gramme = new FeedCluster(run, cluster);
        warmUp(gramme, workloads, BenchmarkRun.deadlineAfter(run.intOption("warm")));
        for (String workload : workloads) {
            Comparison comparison = gramme.prepare(workload);
            cluster.awaitIdle();
            comparison.measure(run);
        }
        System.out.println(gramme.takeReport().table());
    }

    private static void checkOptions(BenchmarkRun run) {
        ComparedStore.checkOptions(run);
        requireAtLeast(run, "keys", MIN_KEYS);
        requireAtLeast(run, "value-bytes", Long.BYTES);
        FeedCluster.idleOptions(run);
    }

    private static void requireAtLeast(BenchmarkRun run, String option, int min) {
        if (run.intOption(option) < min) {
            throw new IllegalArgumentException(
                    "--" + option + " must be at least " + min + ", not " + run.intOption(option));
        }
    }

    /** Runs both trials of each workload until the given time of {@link System#nanoTime}, and at least once. */
    private static void warmUp(FeedCluster gramme, List<String> workloads, long untilNanos)
            throws InterruptedException {
        for (int i = 0; i < workloads.size() || System.nanoTime() - untilNanos < 0; i++) {
            String workload = workloads.get(i % workloads.size());
            Comparison comparison = gramme.prepare(workload);
            System.err.printf(
                    "warm-up of %s, successes per second: %.0f, baseline %.0f%n",
                    workload,
                    comparison.workload().turn().run().perSecond(),
                    comparison.baseline().turn().run().perSecond());
        }
        gramme.takeReport();
    }
}
