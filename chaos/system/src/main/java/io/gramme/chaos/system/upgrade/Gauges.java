package io.gramme.chaos.system.upgrade;

import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

/** Reads the metrics of a node. */
final class Gauges {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private Gauges() {}

    /** Returns the sum of a metric's series, of which there must be at least one. */
    static int sum(RealCluster cluster, RealNode node, String name) {
        byte[] metrics = cluster.client()
                .exchange(node.admin(), RawRequest.of("GET", "/metrics", Map.of()), TIMEOUT)
                .join()
                .body();
        return new String(metrics, StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToInt(line -> (int) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Integer::sum)
                .orElseThrow(() -> new AssertionError(node.name() + " has no metric " + name));
    }
}
