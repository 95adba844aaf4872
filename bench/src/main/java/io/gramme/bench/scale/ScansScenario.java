package io.gramme.bench.scale;

import io.gramme.client.Index;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.measure.NodeUsage;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** Times work that reads every key of a packed bucket, on one node. Each distribution gets a copy of the same data. */
final class ScansScenario {
    private static final List<String> SCENES = List.of("index", "backup");
    static final String DEFAULTS =
            "scenes=" + String.join(",", SCENES) + " keys=5000000 value-bytes=270 warm=20 rounds=3 data=";

    private ScansScenario() {}

    static void run(BenchmarkRun run) throws Exception {
        List<String> scenes = run.names("scenes", SCENES);
        NodeUsage.requireDiskSpace((2L + 2L * run.builds.size()) * run.dataBytes());
        Path data = run.options.text("data").isEmpty()
                ? Files.createTempDirectory("scans").resolve("data")
                : Path.of(run.options.text("data"));
        if (!Files.exists(data)) {
            load(run, data);
        }
        List<MeasuredCluster> clusters = new ArrayList<>();
        for (BenchmarkRun.Build build : run.builds) {
            MeasuredCluster cluster = run.cluster(build, 1);
            // The default throttle would set the speed.
            RealNode node = cluster.first().set("repair.throttle", "10GiB/s");
            NodeUsage.run("cp", "-R", data.toString(), node.dataDirectory().toString());
            cluster.start().awaitIdle();
            node.pause();
            clusters.add(cluster);
        }
        for (int round = 0; round < run.intOption("rounds"); round++) {
            for (String scene : scenes) {
                for (MeasuredCluster cluster : clusters) {
                    cluster.alone(() -> scene.equals("index") ? buildIndex(run, cluster) : copy(run, cluster));
                }
            }
        }
    }

    /** The first distribution loads the orders, because an older one cannot open the data of a newer one. */
    private static void load(BenchmarkRun run, Path data) throws IOException, InterruptedException {
        Path file = Files.createTempFile("orders", ".jsonl");
        OrderGenerator orders = new OrderGenerator(run.intOption("value-bytes"));
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            for (int number = 0; number < run.intOption("keys"); number++) {
                out.write(orders.of(number));
                out.write('\n');
            }
        }
        try (MeasuredCluster cluster = run.cluster(run.builds.get(0), 1).start()) {
            cluster.importFile(file, run.intOption("keys"));
            Files.delete(file);
            cluster.cli().run("node compact n1 -y");
            cluster.awaitIdle();
            cluster.first().stop();
            NodeUsage.run("mv", cluster.first().dataDirectory().toString(), data.toString());
        }
    }

    private static double buildIndex(BenchmarkRun run, MeasuredCluster cluster) throws Exception {
        Index<String, byte[]> index = cluster.bucket().index("by-email");
        double seconds = measure(run, cluster, "index build", () -> {
            long startNanos = System.nanoTime();
            index.create("/email");
            index.awaitReady(Duration.ofHours(2));
            return BenchmarkRun.secondsSince(startNanos);
        });
        index.drop();
        cluster.awaitIdle();
        return seconds;
    }

    private static double copy(BenchmarkRun run, MeasuredCluster cluster) throws Exception {
        try (BackupAgent agent = new BackupAgent(cluster)) {
            double seconds = measure(
                    run, cluster, "backup's copy", () -> agent.beginCopy().awaitSeconds());
            agent.switchOff();
            return seconds;
        }
    }

    private static double measure(BenchmarkRun run, MeasuredCluster cluster, String name, Callable<Double> work)
            throws Exception {
        long cpuBefore = cluster.cpuNanos();
        double seconds = work.call();
        int keys = run.intOption("keys");
        run.report.addPaired(cluster.build, name + ", keys/s", keys / seconds);
        run.report.addPaired(
                cluster.build,
                name + ", the node's CPU time per key, us",
                (cluster.cpuNanos() - cpuBefore) / 1e3 / keys);
        return seconds;
    }
}
