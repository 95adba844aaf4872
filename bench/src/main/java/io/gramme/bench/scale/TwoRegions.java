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
    static final String EACH = "each";

    private static final Duration CATCHING_UP = Duration.ofMinutes(10);

    final MeasuredCluster cluster;
    final WanBytes wan = new WanBytes();

    private final Path file;
    private final int valueBytes;

    TwoRegions(Run run, Run.Build build) throws IOException, InterruptedException {
        this.cluster = run.cluster(build, 6);
        this.file = cluster.nodes.directory().resolve("wan.properties");
        this.valueBytes = run.number("value-bytes");
        cluster.nodes
                .nodes()
                .forEach(node -> node.set("node.region", regionOf(node)).set("regions.emulation", file.toString()));
        link(0, false);
        cluster.start();
        cluster.nodes.nodes().forEach(node -> wan.add(node.pid(), peerPort(node), regionOf(node)));
        cluster.createBucket(EACH, Map.of("siblings", "lww", "writeRegions", "each"));
    }

    private static String regionOf(RealNode node) {
        return node.number() <= 3 ? "eu" : "us";
    }

    private static int peerPort(RealNode node) {
        return Integer.parseInt(node.peer().substring(node.peer().lastIndexOf(':') + 1));
    }

    /** Changes the network, and waits until the nodes have read the change. */
    void link(int roundTripMillis, boolean cut) throws IOException, InterruptedException {
        StringBuilder text =
                new StringBuilder("roundTripMillis=" + roundTripMillis + "\ncut=" + (cut ? "us" : "") + "\n");
        cluster.nodes.nodes().forEach(node -> text.append("region." + peerPort(node) + "=" + regionOf(node) + "\n"));
        Path whole = Files.writeString(file.resolveSibling("wan.new"), text, StandardCharsets.UTF_8);
        Files.move(whole, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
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
        Await.until("the regions have not caught up", CATCHING_UP, 250, () -> {
            for (RealNode node : cluster.nodes.nodes()) {
                long due = cluster.metric(node, "gramme_region_partitions_due");
                long lag = cluster.metric(node, "gramme_region_lag_seconds");
                if (due > 0 || lag > 0) {
                    return node.name() + " has " + due + " partitions due and a lag of " + lag + " s";
                }
            }
            return "";
        });
    }
}
