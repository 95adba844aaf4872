package io.gramme.chaos.system.soak;

import io.gramme.chaos.system.workload.WriteTracker;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.measure.CommandOptions;
import io.gramme.testkit.measure.NodeUsage;
import io.gramme.testkit.measure.Trend;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The command {@code ./chaos/run soak}. It fails if an acknowledged write is lost or a node exits. */
public final class SoakMain {
    private static final String DEFAULTS =
            "seconds=1800 rate=1000 keys=50000 value-bytes=4000 ttl=60 build=dist/target/gramme";
    private static final int MAX_SAMPLES = 60;
    private static final int MIN_SAMPLES = 6;
    private static final long MIB = 1 << 20;
    private static final Resource HEAP = new Resource("heap after GC, MiB", 8);
    private static final Resource DISK = new Resource("disk use, MiB", 64);
    private static final Resource FILES = new Resource("open files", 8);

    private final CommandOptions options;
    private final RealCluster cluster;
    private final Map<Series, List<Long>> samples = new LinkedHashMap<>();

    /** @param allowance the growth beyond 10 % that still counts as level */
    private record Resource(String name, long allowance) {}

    private record Series(String node, Resource resource) {}

    private SoakMain(CommandOptions options, RealCluster cluster) {
        this.options = options;
        this.cluster = cluster;
    }

    public static void main(String[] arguments) {
        try {
            System.exit(soak(new CommandOptions(DEFAULTS, List.of(arguments))) ? 0 : 1);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(2);
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }

    private static boolean soak(CommandOptions options) throws IOException, InterruptedException {
        Path distribution = options.distribution("build");
        if (options.number("value-bytes") < 40) {
            throw new IllegalArgumentException("--value-bytes must be at least 40, not " + options.text("value-bytes"));
        }
        // Enough for three nodes that never compact.
        NodeUsage.requireDiskSpace(
                3L * options.number("seconds") * options.number("rate") * options.number("value-bytes"));
        System.out.printf(
                "./chaos/run soak %s%ncommit %s, %d cores, %s %s, Java %s%n",
                options,
                System.getProperty("gramme.commit", "unknown"),
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("os.name"),
                System.getProperty("os.version"),
                Runtime.version());
        // With the default of 24 hours, tombstones would accumulate for the whole run.
        RealCluster cluster = RealCluster.builder()
                .jvm(List.of())
                .set("repair.purgeAfter", "1m")
                .set("repair.ledgerKeep", "1m")
                .create();
        boolean passed = false;
        try {
            cluster.nodes().forEach(node -> NodeUsage.prepare(node, distribution));
            cluster.heal();
            passed = new SoakMain(options, cluster).run();
            return passed;
        } finally {
            if (!passed) {
                cluster.keep();
            }
            cluster.close();
        }
    }

    private boolean run() throws IOException, InterruptedException {
        try (GrammeClient writer =
                cluster.clientBuilder().maxAttempts(1).hedging(false).build()) {
            WriteTracker knownWrites = new WriteTracker("soak", options.number("keys"), options.number("value-bytes"));
            SoakWorkload workload =
                    new SoakWorkload(cluster.client(), writer, knownWrites, Duration.ofSeconds(options.number("ttl")));
            Load load = Load.atRate(options.number("rate"), workload).start();
            try (load) {
                sampleNodes(load);
            }
            reportTrends();
            cluster.awaitReady();
            workload.checkAll();
            List<String> violations = workload.violations();
            System.out.printf(
                    "%d operations; errors, without retries of writes: %s%n",
                    load.phase().requestCount(), load.phase().describeErrors());
            System.out.printf("%d reads checked, %d lost or wrong%n", workload.checkCount(), violations.size());
            violations.stream().limit(20).forEach(System.out::println);
            return violations.isEmpty();
        }
    }

    /** Samples the nodes. One is killed early, so that it has recovered before the samples that are compared. */
    private void sampleNodes(Load load) throws IOException, InterruptedException {
        int sampleCount = Math.max(MIN_SAMPLES, Math.min(MAX_SAMPLES, options.number("seconds") / 10));
        long intervalNanos = TimeUnit.SECONDS.toNanos(options.number("seconds")) / sampleCount;
        int killAtSample = sampleCount / 6;
        int restartAtSample = killAtSample + Math.max(1, sampleCount / 30);
        RealNode victim = cluster.node(3);
        long startNanos = System.nanoTime();
        for (int i = 1; i <= sampleCount; i++) {
            TimeUnit.NANOSECONDS.sleep(startNanos + i * intervalNanos - System.nanoTime());
            StringBuilder line =
                    new StringBuilder(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s:");
            for (RealNode node : cluster.nodes()) {
                boolean down = node == victim && i > killAtSample && i <= restartAtSample;
                line.append(String.format(
                        " %s heap %d MiB, disk %d MiB, %d files;",
                        node.name(),
                        add(
                                node,
                                HEAP,
                                down ? 0 : NodeUsage.collectGarbage(node).liveBytes() / MIB),
                        add(node, DISK, down ? 0 : NodeUsage.diskBytes(node) / MIB),
                        add(node, FILES, down ? 0 : NodeUsage.openFileCount(node))));
            }
            System.out.println(line + " errors: " + load.takeSample().describeErrors());
            if (i == killAtSample) {
                victim.kill();
                System.out.println(victim.name() + " killed");
            } else if (i == restartAtSample) {
                cluster.heal();
                System.out.println(victim.name() + " restarted");
            }
        }
    }

    private long add(RealNode node, Resource resource, long value) {
        samples.computeIfAbsent(new Series(node.name(), resource), series -> new ArrayList<>())
                .add(value);
        return value;
    }

    private void reportTrends() {
        System.out.println(
                "\n| node | resource | peak in the middle third | peak in the last third | level |\n|---|---|---|---|---|");
        samples.forEach((series, values) -> {
            Trend trend = Trend.of(values);
            System.out.printf(
                    "| %s | %s | %d | %d | %s |%n",
                    series.node,
                    series.resource.name,
                    trend.middlePeak(),
                    trend.lastPeak(),
                    trend.isStable(series.resource.allowance) ? "yes" : "no");
        });
    }
}
