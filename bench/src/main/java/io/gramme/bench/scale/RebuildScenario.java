package io.gramme.bench.scale;

import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Deletes a node's index, and restarts the node with a small heap. */
final class RebuildScenario {
    private RebuildScenario() {}

    static void run(BenchmarkRun run) throws IOException, InterruptedException {
        NodeUsage.requireDiskSpace(2 * run.dataBytes());
        for (BenchmarkRun.Build build : run.builds) {
            try (MeasuredCluster cluster = run.cluster(build, 1).start()) {
                cluster.fill("key", run.intOption("keys"));
                RealNode node = cluster.first();
                node.stop();
                NodeUsage.run("rm", "-r", node.dataDirectory().resolve("index").toString());
                // Unlike other variables, this one overrides the flags of the distribution's start script.
                node.environment("_JAVA_OPTIONS", "-Xms16m -Xmx" + run.intOption("heap-mb") + "m");
                if (awaitRebuild(run, cluster, node.start())) {
                    run.report.add(
                            build,
                            "sampled keys with their value, %",
                            cluster.keys("key", run.intOption("keys")).percentPresent());
                    run.report.add(build, "keys in the index", cluster.storedKeys(node));
                }
            }
        }
    }

    private static boolean awaitRebuild(BenchmarkRun run, MeasuredCluster cluster, RealNode node)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        long lastLiveNanos = startNanos;
        double longestGapSeconds = 0;
        boolean ready = false;
        while (!ready && node.isRunning() && BenchmarkRun.secondsSince(startNanos) < run.intOption("max-seconds")) {
            Thread.sleep(250);
            boolean live = succeeds(cluster, node, "/health/live");
            longestGapSeconds = Math.max(longestGapSeconds, BenchmarkRun.secondsSince(lastLiveNanos));
            lastLiveNanos = live ? System.nanoTime() : lastLiveNanos;
            ready = live && succeeds(cluster, node, "/health/ready");
        }
        String outcome =
                ready ? "ready" : node.isRunning() ? "not ready after --max-seconds" : "exited: " + exitCause(node);
        run.report.add(cluster.build, "outcome", outcome);
        run.report.add(cluster.build, "time until then, s", BenchmarkRun.secondsSince(startNanos));
        run.report.add(
                cluster.build,
                "longest time without a liveness response, including the JVM's start, s",
                longestGapSeconds);
        return ready;
    }

    private static String exitCause(RealNode node) {
        return node.lastLines(100).stream()
                .filter(line -> line.contains("OutOfMemoryError"))
                .findFirst()
                .orElse(String.join(" ", node.lastLines(3)));
    }

    private static boolean succeeds(MeasuredCluster cluster, RealNode node, String path) {
        return cluster.nodes
                .client()
                .exchange(node.admin(), RawRequest.of("GET", path, Map.of()), Duration.ofSeconds(1))
                .handle((response, failure) -> failure == null && response.status() == 200)
                .join();
    }
}
