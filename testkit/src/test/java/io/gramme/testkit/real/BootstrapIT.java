package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests changed addresses, emptied or copied data directories, conflicting settings and contact between clusters. */
@Tag("slow")
class BootstrapIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @RegisterExtension
    final FreshCluster freshCluster = new FreshCluster(3);

    private static void awaitLog(RealNode node, String regex) {
        Await.until(
                node.name() + " did not log " + regex,
                TIMEOUT,
                () -> node.lastLines(400).stream().anyMatch(line -> line.matches(".*" + regex + ".*"))
                        ? ""
                        : "its last lines are " + node.lastLines(3));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }

    @Test
    void findsANodeThatRestartsAtAnotherAddress(RealCluster cluster) {
        KvClient kv = new KvClient(cluster, "moved");
        kv.put(cluster.node(3), "k", "before", "w=3", null);
        RealNode moved = cluster.node(3);
        String oldAddress = moved.peer();
        moved.kill();
        moved.moveToOtherPorts().start();
        assertThat(moved.peer()).isNotEqualTo(oldAddress);
        cluster.awaitReady();
        assertThat(kv.values(moved, "k", "r=3")).containsExactly("before");
        assertThat(kv.put(moved, "k2", "after", "w=3", null).status()).isEqualTo(204);
    }

    @Test
    void aNodeWithAnEmptiedDirectoryLogsTheReplaceCommand(RealCluster cluster) throws IOException {
        RealNode node = cluster.node(2);
        node.kill();
        Files.move(node.dataDirectory(), node.dataDirectory().resolveSibling("aside"));
        node.start();
        awaitLog(node, "gramme plan replace n2 n2~[0-9a-f]{4}");
        assertThat(new KvClient(cluster, "emptied")
                        .put(cluster.node(1), "k", "v", "w=2", null)
                        .status())
                .isEqualTo(204);
    }

    @Test
    void refusesACopiedDirectoryWhileTheOriginalKeepsRunning(RealCluster cluster) throws IOException {
        RealNode original = cluster.node(3);
        original.kill();
        RealNode copied = cluster.more("n3");
        copy(original.dataDirectory(), copied.dataDirectory());
        original.start();
        cluster.awaitReady();
        assertThat(copied.start().awaitExit(TIMEOUT)).isNotZero();
        assertThat(copied.lastLines(20)).anyMatch(line -> line.contains("copy"));
        assertThat(cluster.running()).hasSize(3);
        cluster.awaitReady();
    }

    @Test
    void refusesToStartWithADifferentPartitionCountAndLogsBothValues(RealCluster cluster) {
        RealNode node = cluster.node(1);
        node.kill();
        assertRefusesToStart(node, "replication.partitions", "512", "256");
    }

    private static void assertRefusesToStart(RealNode node, String key, String wrongValue, String bootstrapValue) {
        node.set(key, wrongValue).start();
        try {
            assertThat(node.awaitExit(TIMEOUT)).isOne();
            assertThat(node.lastLines(5))
                    .anyMatch(line -> line.contains(key + " is " + wrongValue)
                            && line.contains("bootstrapped with " + bootstrapValue));
        } finally {
            node.set(key, bootstrapValue);
        }
    }

    @Test
    void staysSeparateAndLogsItWhenASeedIsInAnotherCluster(RealCluster cluster) {
        RealNode singleNode =
                cluster.more("m1").set("cluster.bootstrapExpect", "1").set("replication.n", "1");
        singleNode.set("cluster.seeds", "[\"" + singleNode.peer() + "\"]").start();
        awaitLog(singleNode, "m1 is ready");
        singleNode.kill();
        singleNode
                .set("cluster.bootstrapExpect", "all")
                .set(
                        "cluster.seeds",
                        "[\"" + singleNode.peer() + "\", \"" + cluster.node(1).peer() + "\"]")
                .start();
        awaitLog(singleNode, "(other_cluster|another cluster|other cluster)");
        assertThat(cluster.adminJson(cluster.node(1), "/v1/admin/members").path("members"))
                .hasSize(3);
        assertThat(cluster.adminJson(singleNode, "/v1/admin/members").path("members"))
                .hasSize(1);
        assertThat(new KvClient(cluster, "two")
                        .put(singleNode, "k", "v", "timeout=10s", null)
                        .status())
                .isEqualTo(204);
    }
}
