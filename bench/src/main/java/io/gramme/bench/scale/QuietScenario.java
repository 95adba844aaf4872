package io.gramme.bench.scale;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Context;
import io.gramme.testkit.Await;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.CliRunner;
import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long a {@link QuietClient} waits inside one node, beside floods of requests in another bucket and beside
 * background work. Valkey, which fsyncs every write too, receives the same floods. See {@link Cores}.
 */
final class QuietScenario {
    private static final List<String> SCENES = List.of("idle", "gets", "puts", "large", "index", "export", "compact");
    static final String DEFAULTS = "scenes=" + String.join(",", SCENES)
            + " against=valkey keys=200000 value-bytes=1000 warm=60 rounds=3 seconds=12";
    private static final Map<String, Wrk> FLOODS = Map.of(
            "gets", new Wrk("GET", 1_000, 256),
            "puts", new Wrk("PUT", 1_000, 256),
            "large", new Wrk("PUT", 1_000_000, 16));
    private static final Map<String, String> COMMANDS = Map.of(
            "index", "index create orders by-email /email",
            "export", "export orders orders.jsonl -y",
            "compact", "node compact n1 -y");

    private final BenchmarkRun run;
    private final int seconds;

    private QuietScenario(BenchmarkRun run) {
        this.run = run;
        this.seconds = run.intOption("seconds");
    }

    static void run(BenchmarkRun run) throws Exception {
        List<String> scenes = run.names("scenes", SCENES);
        boolean hasValkey = !run.namesOrNone("against", List.of("valkey")).isEmpty();
        QuietScenario scenario = new QuietScenario(run);
        List<MeasuredCluster> clusters = new ArrayList<>();
        for (BenchmarkRun.Build build : run.builds) {
            clusters.add(scenario.startNode(build, scenes.stream().anyMatch(COMMANDS::containsKey)));
        }
        for (int round = 0; round < run.intOption("rounds"); round++) {
            for (MeasuredCluster cluster : clusters) {
                cluster.alone(() -> {
                    for (String scene : scenes) {
                        scenario.measureNode(cluster, scene);
                    }
                    return cluster;
                });
            }
            if (hasValkey) {
                scenario.measureValkey(clusters.get(0).nodes.freePort(), scenes);
            }
        }
    }

    private MeasuredCluster startNode(BenchmarkRun.Build build, boolean needsOrders) throws Exception {
        MeasuredCluster cluster = Cores.startServers(run.cluster(build, 1)::start);
        cluster.createBucket("quiet", "lww");
        cluster.bucket("quiet").put("k", "quiet".getBytes(StandardCharsets.US_ASCII), Context.none());
        cluster.fill("1000-", FLOODS.get("gets").keys() + 1);
        if (needsOrders) {
            OrderGenerator orders = new OrderGenerator(run.intOption("value-bytes"));
            AsyncBucket<String, byte[]> bucket = cluster.bucket("orders").async();
            BulkRunner.fill(
                    run.intOption("keys"),
                    KeyRange.FILL_CONCURRENCY,
                    n -> bucket.put(OrderGenerator.key(n), orders.of(n), Context.none()));
        }
        for (String method : List.of("PUT", "GET")) {
            new Wrk(method, 1_000, 32).run(cluster.first().data(), (run.intOption("warm") + 1) / 2);
        }
        cluster.first().pause();
        return cluster;
    }

    private void measureNode(MeasuredCluster cluster, String scene) throws Exception {
        QuietClient client = new QuietClient(
                cluster.first().data().getPort(), "GET /v1/kv/quiet/k HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n", "quiet");
        cluster.awaitIdle();
        if (COMMANDS.containsKey(scene)) {
            CliRunner.Command command = cluster.cli().start(COMMANDS.get(scene));
            measure(cluster.build.name(), scene, client, command.process());
            if (command.exitCode() != 0) {
                throw new AssertionError(command.line() + " failed: " + command.errors());
            } else if (scene.equals("index")) {
                cluster.bucket("orders").index("by-email").drop();
            }
        } else {
            Process flood = FLOODS.containsKey(scene)
                    ? FLOODS.get(scene).start(cluster.first().data(), seconds + 10)
                    : idle();
            measure(cluster.build.name(), scene, client, flood);
            flood.destroyForcibly().waitFor();
        }
    }

    private Process idle() throws IOException {
        return start("sleep " + (seconds + 10));
    }

    private void measureValkey(int port, List<String> scenes) throws Exception {
        Path directory = Files.createTempDirectory("valkey");
        Process server = Cores.startServers(() -> start("valkey-server --bind 127.0.0.1 --port " + port + " --dir "
                + directory + " --appendonly yes --appendfsync always --save 86400 1"));
        try {
            Await.until("Valkey did not start", Duration.ofSeconds(30), () -> setQuietKey(port));
            QuietClient client = new QuietClient(port, "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n", "quiet\r\n");
            floodValkey(port, FLOODS.get("puts"), 20_000).waitFor();
            for (String scene : scenes) {
                if (!COMMANDS.containsKey(scene)) {
                    Process flood = FLOODS.containsKey(scene)
                            ? floodValkey(port, FLOODS.get(scene), Integer.MAX_VALUE)
                            : idle();
                    measure("Valkey", scene, client, flood);
                    flood.destroyForcibly().waitFor();
                }
            }
        } finally {
            server.descendants().forEach(ProcessHandle::destroyForcibly);
            server.destroyForcibly().waitFor();
        }
    }

    /** Returns the reason for a failure, or an empty text. */
    private static String setQuietKey(int port) {
        try {
            return NodeUsage.run("valkey-cli", "-p", Integer.toString(port), "set", "k", "quiet")
                    .replace("OK", "");
        } catch (IOException | InterruptedException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static Process floodValkey(int port, Wrk like, int requests) throws IOException {
        return start("valkey-benchmark -q -p " + port + " -t " + (like.method().equals("PUT") ? "set" : "get") + " -d "
                + like.valueBytes() + " -c " + like.connections() + " -r " + like.keys() + " -n " + requests);
    }

    private static Process start(String command) throws IOException {
        return new ProcessBuilder(command.split(" ", -1))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private void measure(String column, String scene, QuietClient client, Process work) throws Exception {
        TimeUnit.MILLISECONDS.sleep(500);
        QuietClient.Result result = client.run(seconds, work::isAlive);
        if (!COMMANDS.containsKey(scene) && !work.isAlive()) {
            throw new AssertionError("the load of the scene " + scene + " ended too early");
        }
        run.report.add(column, scene + ": median, ms", result.percentileMillis(50));
        run.report.add(column, scene + ": p99, ms", result.percentileMillis(99));
        run.report.addToTotal(column, "failed requests", result.failures());
    }
}
