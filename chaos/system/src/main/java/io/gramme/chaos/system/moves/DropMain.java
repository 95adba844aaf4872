package io.gramme.chaos.system.moves;

import static io.gramme.chaos.system.SystemCheck.log;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.chaos.system.SystemCheck;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.measure.CommandOptions;
import io.gramme.testkit.measure.NodeUsage;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * The entry point of {@code ./chaos/run drop}, which needs root. Two nodes store a large bucket, and their volumes then
 * shrink until they refuse new values. The bucket is dropped, and one node goes back to an earlier copy of its disk.
 */
public final class DropMain {
    private static final int BATCH_KEYS = 1_000;
    private static final int KEPT_BATCHES = 5;
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    private final RealCluster cluster;
    private final int batches;

    private DropMain(RealCluster cluster, int keys) {
        this.cluster = cluster;
        this.batches = keys / BATCH_KEYS;
    }

    public static void main(String[] arguments) {
        SystemCheck.runAndExit(
                "usage: ./chaos/run drop [--keys N] [--build DIR]",
                () -> new CommandOptions("keys=5000000 build=dist/target/gramme", List.of(arguments)),
                options -> {
                    try (RealCluster cluster = RealCluster.builder()
                            .nodes(2)
                            .set("replication.n", "2")
                            .set("node.shards", "1")
                            .create()) {
                        new DropMain(cluster, options.number("keys")).runOnVolumes(options.distribution("build"));
                    }
                    return true;
                });
    }

    private void runOnVolumes(Path build) throws IOException, InterruptedException {
        List<String> mounts = new ArrayList<>();
        try {
            for (RealNode node : cluster.nodes()) {
                String directory = Files.createDirectories(
                                NodeUsage.prepare(node, build).dataDirectory())
                        .toString();
                NodeUsage.run("mount", "-t", "tmpfs", "-o", "size=" + volumeMib() + "m", "tmpfs", directory);
                mounts.add(directory);
            }
            cluster.startAll();
            cluster.awaitReady();
            fill("kept", KEPT_BATCHES);
            fill("old", batches);
            Path copy = copyDisk(cluster.node(2));
            shrinkVolumes();
            drop();
            restore(cluster.node(2), copy);
        } finally {
            cluster.killAll();
            for (String mount : mounts) {
                NodeUsage.run("umount", mount);
            }
        }
    }

    /** Not much more than the keys need, because a node sizes its segments by its volume. */
    private int volumeMib() {
        return 100 + batches / 2;
    }

    private RawAnswer send(RealNode node, String method, String target, String body) {
        return cluster.exchange(
                node,
                new RawRequest(
                        method,
                        target,
                        Map.of("Content-Type", "application/json"),
                        body.getBytes(StandardCharsets.UTF_8)));
    }

    private void fill(String bucket, int count) {
        assertThat(send(cluster.node(1), "PATCH", "/v1/buckets/" + bucket, "{\"siblings\":\"lww\"}")
                        .status())
                .isEqualTo(201);
        BulkRunner.fill(count, 8, batch -> sendBatch(bucket, batch));
        for (RealNode node : cluster.nodes()) {
            assertThat(records(node, bucket)).isEqualTo((long) count * BATCH_KEYS);
        }
    }

    private CompletableFuture<?> sendBatch(String bucket, int batch) {
        SplittableRandom random = new SplittableRandom(batch);
        StringBuilder lines = new StringBuilder();
        byte[] value = new byte[75];
        for (int key = batch * BATCH_KEYS; key < (batch + 1) * BATCH_KEYS; key++) {
            random.nextBytes(value);
            lines.append("{\"op\":\"put\",\"bucket\":\"" + bucket + "\",\"key\":\"k" + key + "\",\"text\":\""
                    + Base64.getEncoder().encodeToString(value) + "\"}\n");
        }
        RawRequest request = new RawRequest(
                "POST",
                "/v1/batch?timeout=30s",
                Map.of("Content-Type", "application/x-ndjson"),
                lines.toString().getBytes(StandardCharsets.UTF_8));
        return cluster.client()
                .exchange(cluster.node(1 + batch % 2).data(), request, Duration.ofMinutes(1))
                .thenAccept(response -> assertThat(new String(response.body(), StandardCharsets.UTF_8))
                        .doesNotContain("\"detail\""));
    }

    private long records(RealNode node, String bucket) {
        JsonNode usage = cluster.adminJson(node, "/v1/admin/usage?bucket=" + bucket)
                .path("buckets")
                .path(0);
        return usage.path("keys").asLong() + usage.path("tombstones").asLong();
    }

    private Path copyDisk(RealNode node) throws IOException, InterruptedException {
        Path copy = cluster.directory().resolve("copy");
        node.stop();
        NodeUsage.run("cp", "-a", node.dataDirectory().toString(), copy.toString());
        node.start();
        cluster.awaitReady(TIMEOUT);
        // Peers recognise an earlier copy by the writes that it lacks.
        assertThat(send(node, "PUT", "/v1/kv/other/before", "1").status()).isEqualTo(204);
        return copy;
    }

    private static long usedMib(RealNode node) {
        File directory = node.dataDirectory().toFile();
        return (directory.getTotalSpace() - directory.getUsableSpace()) >> 20;
    }

    private static void resize(RealNode node, long mib) throws IOException, InterruptedException {
        NodeUsage.run(
                "mount", "-o", "remount,size=" + mib + "m", node.dataDirectory().toString());
    }

    /** Packing may still free space, so this repeats until the nodes have refused values for ten seconds. */
    private void shrinkVolumes() throws IOException, InterruptedException {
        for (int refusals = 0, round = 0; refusals < 10; round++) {
            assertThat(round).as("the rounds until the disks are full").isLessThan(600);
            boolean isFull =
                    send(cluster.node(1), "PUT", "/v1/kv/other/k" + round, "1").status() == 507;
            refusals = isFull ? refusals + 1 : 0;
            for (RealNode node : cluster.nodes()) {
                resize(node, usedMib(node) * 1_000 / 905);
            }
            Thread.sleep(1_000);
        }
        log(
                "%d keys fill %d MiB, and both disks are above their watermark",
                batches * BATCH_KEYS, usedMib(cluster.node(1)));
    }

    private void drop() {
        long fullMib = usedMib(cluster.node(1));
        long startNanos = System.nanoTime();
        assertThat(send(cluster.node(1), "PATCH", "/v1/buckets/old", "{\"state\":\"closed\"}")
                        .status())
                .isEqualTo(200);
        assertThat(send(cluster.node(1), "PATCH", "/v1/buckets/old", "{\"state\":\"dropped\"}")
                        .status())
                .isEqualTo(200);
        long[] seconds = new long[3];
        Await.until("the space has not returned", TIMEOUT, 1_000, () -> {
            long used =
                    cluster.nodes().stream().mapToLong(DropMain::usedMib).max().orElse(0);
            long records = cluster.nodes().stream()
                    .mapToLong(node -> records(node, "old"))
                    .sum();
            boolean[] reached = {
                seconds[0] > 0
                        || send(cluster.node(1), "PUT", "/v1/kv/other/after", "1")
                                        .status()
                                == 204,
                records == 0,
                used < fullMib / 10 + 20
            };
            for (int i = 0; i < seconds.length; i++) {
                seconds[i] = seconds[i] == 0 && reached[i]
                        ? 1 + (System.nanoTime() - startNanos) / 1_000_000_000
                        : seconds[i];
            }
            return reached[0] && reached[1] && reached[2] ? "" : records + " records in " + used + " MiB";
        });
        log(
                "writes resumed after %d s, the keys were gone after %d s, and %d MiB were left after %d s",
                seconds[0], seconds[1], usedMib(cluster.node(1)), seconds[2]);
    }

    private void restore(RealNode node, Path copy) throws IOException, InterruptedException {
        node.kill();
        NodeUsage.run("find", node.dataDirectory().toString(), "-mindepth", "1", "-delete");
        resize(node, volumeMib());
        NodeUsage.run("cp", "-a", copy + "/.", node.dataDirectory().toString());
        node.start();
        cluster.awaitReady(TIMEOUT);
        SplittableRandom random = new SplittableRandom(1);
        Duration duration = Await.until("the restored node still has the keys", TIMEOUT, 200, () -> {
            for (RealNode each : cluster.nodes()) {
                assertThat(send(each, "GET", "/v1/kv/old/k" + random.nextInt(batches * BATCH_KEYS), "")
                                .status())
                        .isNotIn(200, 300);
            }
            assertThat(records(cluster.node(1), "old")).isZero();
            long records = records(node, "old");
            return records == 0 ? "" : records + " records";
        });
        for (RealNode each : cluster.nodes()) {
            assertThat(records(each, "kept")).isEqualTo(KEPT_BATCHES * BATCH_KEYS);
        }
        log("no key came back, and the restored node removed its copies in %d s", duration.toSeconds());
    }
}
