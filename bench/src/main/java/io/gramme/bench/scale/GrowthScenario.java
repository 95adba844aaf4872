package io.gramme.bench.scale;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Context;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.measure.NodeUsage;
import io.gramme.testkit.real.Operator;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Takes one node with the heap of a 1 GiB machine through the life of a large bucket, at several sizes. An operation
 * whose time per million keys rises with the size grows faster than the data. The second node's volume needs root.
 */
final class GrowthScenario {
    static final String DEFAULTS = "keys=2000000,20000000 value-bytes=200 headroom-mb=256";

    private static final int HEAP_MIB = 512;
    private static final String JVM = "-Xms128m -Xmx" + HEAP_MIB + "m -XX:MaxDirectMemorySize=208m -XX:+UseG1GC"
            + " -XX:MaxGCPauseMillis=20 -XX:+ExitOnOutOfMemoryError";
    private static final Duration TIMEOUT = Duration.ofHours(2);
    private static final List<String> WORDS =
            List.of("new", "paid", "packed", "shipped", "returned", "express", "gift", "store");

    /** Every key whose number is a multiple of this is overwritten. */
    private static final int OVERWRITE_STRIDE = 20;

    private final BenchmarkRun run;
    private final MeasuredCluster cluster;
    private final Operator operator;
    private final int keys;
    private boolean isOverwritten;

    private interface Step {
        void run() throws Exception;
    }

    private GrowthScenario(BenchmarkRun run, MeasuredCluster cluster, int keys) {
        this.run = run;
        this.cluster = cluster;
        this.operator = new Operator(cluster.nodes);
        this.keys = keys;
    }

    static void run(BenchmarkRun run) throws Exception {
        for (String size : run.options.list("keys")) {
            int keys = Integer.parseInt(size);
            NodeUsage.requireDiskSpace(3 * run.dataBytes(keys));
            for (BenchmarkRun.Build build : run.builds) {
                try (MeasuredCluster cluster = run.cluster(build, 1)) {
                    new GrowthScenario(run, cluster, keys).measure();
                }
            }
        }
    }

    private void measure() throws Exception {
        RealNode node = configure(cluster.first());
        cluster.start();
        Path file = writeFile();
        time("import", keys, node, () -> cluster.importFile(file, keys));
        Files.delete(file);

        read("read", node);
        AsyncBucket<String, byte[]> bucket = cluster.bucket().async();
        isOverwritten = true;
        int overwrites = (keys + OVERWRITE_STRIDE - 1) / OVERWRITE_STRIDE;
        time(
                "overwrite",
                overwrites,
                node,
                () -> BulkRunner.fill(
                        overwrites,
                        KeyRange.CONCURRENCY,
                        n -> bucket.put(key(n * OVERWRITE_STRIDE), value(n * OVERWRITE_STRIDE), Context.none())));
        node.kill();
        time("restart after kill -9", keys, node, () -> {
            node.start();
            cluster.nodes.awaitReady(TIMEOUT);
        });
        read("read after the restart", node);
        time("index", keys, node, () -> cluster.cli().run("index create " + MeasuredCluster.BUCKET + " by-city /city"));
        try (BackupAgent agent = new BackupAgent(cluster)) {
            time("back up", keys, node, () -> agent.beginCopy().awaitSeconds());
            agent.switchOff();
        }
        addNode(cluster.metric(node, "gramme_storage_logical_bytes")
                + cluster.metric(node, "gramme_storage_bytes{kind=\"index\"}"));
    }

    /** The default throttle would set the speed of most steps, and hide their growth. */
    private static RealNode configure(RealNode node) {
        return node.environment("_JAVA_OPTIONS", JVM).set("repair.throttle", "1GiB/s");
    }

    private static String key(int number) {
        return "k" + ValueGenerator.key(number);
    }

    private byte[] value(int number) {
        SplittableRandom random =
                new SplittableRandom(isOverwritten && number % OVERWRITE_STRIDE == 0 ? ~number : number);
        StringBuilder json = new StringBuilder("{\"id\":\"").append(key(number));
        json.append("\",\"city\":\"c").append(random.nextInt(10_000)).append("\",\"history\":\"");
        int length = Math.max(json.length(), run.intOption("value-bytes") - 2);
        while (json.length() < length) {
            json.append(WORDS.get(random.nextInt(WORDS.size()))).append(' ');
        }
        return (json.substring(0, length) + "\"}").getBytes(StandardCharsets.UTF_8);
    }

    private Path writeFile() throws IOException {
        Path file = cluster.nodes.directory().resolve("records.jsonl");
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 16)) {
            for (int number = 0; number < keys; number++) {
                out.write(value(number));
                out.write('\n');
            }
        }
        return file;
    }

    /** Reads random keys, and fails unless each has its value. */
    private void read(String label, RealNode node) throws Exception {
        AsyncBucket<String, byte[]> bucket = cluster.bucket().async();
        int reads = Math.min(keys, 200_000);
        time(
                label,
                reads,
                node,
                () -> BulkRunner.run(reads, KeyRange.CONCURRENCY, _ -> {
                    int number = ThreadLocalRandom.current().nextInt(keys);
                    return bucket.get(key(number)).thenAccept(found -> {
                        if (found.isEmpty() || !Arrays.equals(found.get().value(), value(number))) {
                            throw new IllegalStateException("the read of " + key(number) + " did not return its value");
                        }
                    });
                }));
    }

    /** The second node receives half of the keys. Its volume is a tmpfs, with 0.7 of their uncompressed size. */
    private void addNode(long unpackedBytes) throws Exception {
        RealNode second = configure(NodeUsage.prepare(cluster.nodes.more("n2"), cluster.build.home()));
        long volumeBytes = unpackedBytes / 2 * 7 / 10 + ((long) run.intOption("headroom-mb") << 20);
        add("records and index without compression, MB", unpackedBytes / BenchmarkRun.MB);
        add("volume of the second node, MB", volumeBytes / BenchmarkRun.MB);
        String volume = Files.createDirectories(second.dataDirectory()).toString();
        NodeUsage.run("mount", "-t", "tmpfs", "-o", "size=" + volumeBytes, "tmpfs", volume);
        Thread unmount = new Thread(() -> {
            second.kill();
            try {
                NodeUsage.run("umount", volume);
            } catch (IOException | InterruptedException e) {
                System.err.println(e.getMessage());
            }
        });
        Runtime.getRuntime().addShutdownHook(unmount);
        try {
            operator.awaitJoinable(cluster.first(), second.start());
            time("move to a new node", keys / 2, second, () -> {
                operator.commit(
                        cluster.first(), operator.stage(cluster.first(), "join", Map.of("node", second.name())));
                operator.awaitNoMoves(cluster.first(), TIMEOUT);
            });
            read("read from both nodes", second);
            add("data directory of the second node, MB", NodeUsage.diskBytes(second) / BenchmarkRun.MB);
        } finally {
            Runtime.getRuntime().removeShutdownHook(unmount);
            unmount.start();
            unmount.join();
        }
    }

    private void time(String operation, int count, RealNode node, Step step) throws Exception {
        long cpuBefore = node.isRunning() ? NodeUsage.cpuNanos(node) : 0;
        long startNanos = System.nanoTime();
        step.run();
        add(operation + ", s per million keys", BenchmarkRun.secondsSince(startNanos) * 1e6 / count);
        add(operation + ", the node's CPU time, us per key", (NodeUsage.cpuNanos(node) - cpuBefore) / 1e3 / count);
        add(
                operation + ", live heap afterwards, %",
                100.0 * NodeUsage.collectGarbage(node).liveBytes() / (HEAP_MIB << 20));
    }

    private void add(String row, double value) {
        run.report.add(cluster.build.name() + ", " + keys + " keys", row, value);
    }
}
