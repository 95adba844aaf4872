package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that address each other by host name, as in containers, whose addresses change on restart. */
@Tag("slow")
class HostNamesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The last name is a container ID that consists only of digits. */
    private static final Map<String, String> HOSTS = Map.of("n1", "n1.test", "n2", "n2.test", "n3", "123456789012");

    @TempDir
    Path directory;

    private void writeHostsFile(String n2Address) throws IOException {
        // Replace the file atomically, because a node may be reading it.
        Path temporary = directory.resolve("fresh");
        Files.writeString(
                temporary,
                "127.0.0.1 localhost n1.test 123456789012%n%s n2.test%n"
                        .formatted(n2Address)
                        .replace("\r", ""));
        Files.move(
                temporary,
                directory.resolve("hosts"),
                java.nio.file.StandardCopyOption.REPLACE_EXISTING,
                java.nio.file.StandardCopyOption.ATOMIC_MOVE);
    }

    private static String peerPort(RealNode node) {
        return node.peer().substring(node.peer().lastIndexOf(':') + 1);
    }

    @Test
    void reconnectsToANodeWhoseHostNameHasANewAddress() throws IOException {
        writeHostsFile("127.0.0.1");
        RealCluster.Builder builder = RealCluster.builder()
                .jvm(List.of(
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + directory.resolve("hosts")));
        try (RealCluster cluster = builder.create()) {
            List<String> seeds = cluster.nodes().stream()
                    .map(node -> '"' + HOSTS.get(node.name()) + ":" + peerPort(node) + '"')
                    .toList();
            cluster.nodes()
                    .forEach(node -> node.set("cluster.seeds", '[' + String.join(", ", seeds) + ']')
                            .set("listen.advertise", HOSTS.get(node.name())));
            cluster.startAll();
            cluster.awaitReady();
            KvClient kv = new KvClient(cluster, "named");
            assertThat(kv.put(cluster.node(1), "k", "before", "w=3", null).status())
                    .isEqualTo(204);

            RealNode moved = cluster.node(2);
            moved.kill();
            writeHostsFile("127.0.0.2");
            moved.set("listen.peer", "127.0.0.2:" + peerPort(moved)).start();
            cluster.awaitReady();
            Await.until(
                    "n2 does not acknowledge writes",
                    TIMEOUT,
                    () -> kv.put(cluster.node(1), "k2", "after", "w=3", null).status() == 204 ? "" : "w=3 fails");
            for (int i = 0; i < 50; i++) {
                assertThat(kv.put(cluster.node(1 + 2 * (i % 2)), "k" + i, "after", "w=3", null)
                                .status())
                        .isEqualTo(204);
            }
        }
    }
}
