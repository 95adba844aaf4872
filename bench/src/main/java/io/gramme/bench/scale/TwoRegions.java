package io.gramme.bench.scale;

import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The regions eu and us with three nodes each, and the emulated network of {@code gramme local} between them. */
final class TwoRegions {
    /** A bucket whose writes wait for both regions. */
    static final String EACH_BUCKET = "each";

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(10);

    final MeasuredCluster cluster;
    final WanByteCounter wan = new WanByteCounter();

    private final Path emulationFile;
    private final int valueBytes;

    TwoRegions(BenchmarkRun run, BenchmarkRun.Build build) throws IOException, InterruptedException {
        this.cluster = run.cluster(build, 6);
        this.emulationFile = cluster.nodes.directory().resolve("wan.properties");
        this.valueBytes = run.intOption("value-bytes");
        cluster.nodes
                .nodes()
                .forEach(node ->
                        node.set("node.region", regionOf(node)).set("regions.emulation", emulationFile.toString()));
        configureWan(0, false);
        cluster.start();
        cluster.nodes.nodes().forEach(node -> wan.add(node.pid(), peerPort(node), regionOf(node)));
        cluster.createBucket(EACH_BUCKET, Map.of("siblings", "lww", "writeRegions", "each"));
    }

    private static String regionOf(RealNode node) {
        return node.number() <= 3 ? "eu" : "us";
    }

    private static int peerPort(RealNode node) {
        return Integer.parseInt(node.peer().substring(node.peer().lastIndexOf(':') + 1));
    }

    /** Changes the network, and waits until the nodes have read the change. */
    void configureWan(int roundTripMillis, boolean cut) throws IOException, InterruptedException {
        StringBuilder text =
                new StringBuilder("roundTripMillis=" + roundTripMillis + "\ncut=" + (cut ? "us" : "") + "\n");
        cluster.nodes.nodes().forEach(node -> text.append("region." + peerPort(node) + "=" + regionOf(node) + "\n"));
        Path temporaryFile = Files.writeString(emulationFile.resolveSibling("wan.new"), text, StandardCharsets.UTF_8);
        Files.move(temporaryFile, emulationFile, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        TimeUnit.MILLISECONDS.sleep(500);
    }

    /** Returns keys whose client uses only the nodes of one region. */
    KeyRange keys(String region, String bucket, String prefix, int count) {
        GrammeClient.Builder builder = GrammeClient.builder();
        cluster.nodes.nodes().stream()
                .filter(node -> regionOf(node).equals(region))
                .forEach(node -> builder.endpoint(node.data().toString()));
        return new KeyRange(
                cluster.client(builder)
                        .bucket(bucket, Codec.utf8(), Codec.bytes())
                        .async(),
                prefix,
                count,
                valueBytes);
    }

    void awaitCaughtUp() {
        Await.until("the regions have not caught up", CATCH_UP_TIMEOUT, 250, () -> {
            for (RealNode node : cluster.nodes.nodes()) {
                long duePartitions = cluster.metric(node, "gramme_region_partitions_due");
                long lagSeconds = cluster.metric(node, "gramme_region_lag_seconds");
                if (duePartitions > 0 || lagSeconds > 0) {
                    return node.name() + " has " + duePartitions + " partitions due and a lag of " + lagSeconds + " s";
                }
            }
            return "";
        });
    }
}
