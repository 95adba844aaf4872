package io.gramme.bench.scale;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Context;
import io.gramme.client.Index;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Measures index builds and a backup's first copy on idle and on serving nodes, and their cost to clients. */
final class SpareScenario implements AutoCloseable {
    static final String DEFAULTS = "keys=200000 value-bytes=1000 warm=60 rounds=3 seconds=8";

    /** The budget's charge for a small key, from which the rates are calculated. */
    private static final Map<String, Integer> BYTES_PER_KEY = Map.of("index", 3 * 4_096, "feed", 8_192);

    private final BenchmarkRun run;
    private final MeasuredCluster cluster;
    private final BackupAgent agent;
    private final KeyRange clientKeys;
    private final Index<String, byte[]> index;

    private SpareScenario(BenchmarkRun run, BenchmarkRun.Build build) throws IOException, InterruptedException {
        this.run = run;
        this.cluster = run.cluster(build, 3).start();
        this.agent = new BackupAgent(cluster);
        OrderGenerator orders = new OrderGenerator(run.intOption("value-bytes"));
        AsyncBucket<String, byte[]> bucket = cluster.bucket().async();
        BulkRunner.fill(
                run.intOption("keys"),
                KeyRange.FILL_CONCURRENCY,
                n -> bucket.put(OrderGenerator.key(n), orders.of(n), Context.none()));
        this.clientKeys = cluster.fill("key", Math.max(1, run.intOption("keys") / 20));
        this.index = cluster.bucket().index("by-customer");
        measure("index", "warm-up", null);
        measure("feed", "warm-up", null);
        clientKeys.saturate(clientKeys.uniformWorkload(50), run.intOption("warm"));
    }

    static void run(BenchmarkRun run) throws IOException, InterruptedException {
        NodeUsage.requireDiskSpace(8L * run.builds.size() * run.dataBytes());
        List<SpareScenario> sides = new ArrayList<>();
        try {
            double capacity = Double.MAX_VALUE;
            for (BenchmarkRun.Build build : run.builds) {
                SpareScenario side = new SpareScenario(run, build);
                sides.add(side);
                KeyRange keys = side.clientKeys;
                capacity = Math.min(
                        capacity,
                        keys.saturate(keys.uniformWorkload(50), run.intOption("seconds"))
                                .perSecond());
                side.cluster.nodes.nodes().forEach(RealNode::pause);
            }
            System.out.printf("capacity: %.0f op/s%n", capacity);
            for (int round = 0; round < run.intOption("rounds"); round++) {
                for (SpareScenario side : sides) {
                    side.cluster.nodes.heal();
                    // After a pause, a node refuses changes for up to two seconds.
                    TimeUnit.SECONDS.sleep(3);
                    side.round(capacity);
                    side.cluster.nodes.nodes().forEach(RealNode::pause);
                }
            }
        } finally {
            sides.forEach(SpareScenario::close);
        }
    }

    private void round(double capacity) throws IOException, InterruptedException {
        Map<String, Double> idleRates = Map.of(
                "index",
                measure("index", "idle", null).keysPerSecond,
                "feed",
                measure("feed", "idle", null).keysPerSecond);
        for (int divisor : List.of(20, 2)) {
            String label = "1/" + divisor + " of capacity";
            try (Load load = Load.atRate((int) Math.ceil(capacity / divisor), clientKeys.uniformWorkload(50))
                    .start()) {
                TimeUnit.SECONDS.sleep(1);
                PhaseStats alone = load.startPhase("alone");
                TimeUnit.SECONDS.sleep(run.intOption("seconds"));
                load.startPhase("between");
                for (String task : List.of("index", "feed")) {
                    Result result = measure(task, label, load);
                    String row = name(task) + ", " + label;
                    run.report.add(
                            cluster.build, row + ": speed / idle speed", result.keysPerSecond / idleRates.get(task));
                    run.report.add(cluster.build, row + ": p99, ms", result.requests.percentileMillis(99));
                    run.report.add(
                            cluster.build,
                            row + ": p99 / p99 alone",
                            result.requests.percentileMillis(99) / alone.percentileMillis(99));
                    run.report.addToTotal(cluster.build.name(), "failed requests", result.requests.failures());
                }
            }
        }
    }

    private record Result(double keysPerSecond, PhaseStats requests) {}

    /** Lets the work run for {@code --seconds}, or until most keys are done, and then undoes it. */
    private Result measure(String task, String label, Load load) throws IOException, InterruptedException {
        double beforeStart = keysDone(task);
        if (task.equals("index")) {
            index.create("/customerId");
        } else {
            agent.beginCopy();
        }
        Await.until(
                "the work has not begun", Duration.ofMinutes(2), 100, () -> keysDone(task) > beforeStart ? "" : task);
        PhaseStats requests = load == null ? new PhaseStats("idle") : load.startPhase(task);
        double before = keysDone(task);
        long startNanos = System.nanoTime();
        double done;
        do {
            TimeUnit.MILLISECONDS.sleep(500);
            done = keysDone(task);
        } while (BenchmarkRun.secondsSince(startNanos) < run.intOption("seconds")
                && done - beforeStart < 0.8 * run.intOption("keys"));
        double rate = (done - before) / BenchmarkRun.secondsSince(startNanos);
        run.report.add(cluster.build, name(task) + ", " + label + ": keys/s", rate);
        if (load != null) {
            load.startPhase("between");
        }
        if (task.equals("index")) {
            index.drop();
        } else {
            agent.switchOff();
        }
        for (double earlier = -1; keysDone(task) > earlier; TimeUnit.MILLISECONDS.sleep(500)) {
            earlier = keysDone(task);
        }
        return new Result(rate, requests);
    }

    private static String name(String task) {
        return task.equals("feed") ? "backup's copy" : "index build";
    }

    private double keysDone(String task) {
        String metric = "gramme_background_bytes_total{task=\"" + task + "\"}";
        return cluster.nodes.nodes().stream()
                        .mapToDouble(node -> cluster.metric(node, metric))
                        .sum()
                / BYTES_PER_KEY.get(task);
    }

    @Override
    public void close() {
        agent.close();
    }
}
