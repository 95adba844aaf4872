package io.gramme.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that the harness cleans up after itself and reports the cause of a failure. */
class RealClusterIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    /** Starts one node, prints its process ID and directory, and waits to be killed. */
    static final class ParentProcess {
        private ParentProcess() {}

        public static void main(String[] arguments) throws InterruptedException {
            RealCluster cluster = RealCluster.builder().nodes(1).create();
            cluster.startAll();
            ProcessHandle node = ProcessHandle.current().children().findFirst().orElseThrow();
            System.out.println(node.pid() + " " + cluster.directory());
            new java.util.concurrent.CountDownLatch(1).await();
        }
    }

    @Test
    void nodesHaltWhenTheTestThatStartedThemIsKilled() throws IOException {
        Process parent = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        ClassPath.text(),
                        ParentProcess.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(parent.getInputStream(), StandardCharsets.UTF_8))) {
            String[] fields = output.readLine().split(" ", 2);
            Optional<ProcessHandle> node = ProcessHandle.of(Long.parseLong(fields[0]));
            assertThat(node).isPresent();
            parent.destroyForcibly();
            Await.until("the node outlives its test", TIMEOUT, () -> node.get().isAlive() ? "still running" : "");
            deleteRecursively(Path.of(fields[1]));
        } finally {
            parent.destroyForcibly();
        }
    }

    private static void deleteRecursively(Path directory) throws IOException {
        try (var paths = Files.walk(directory)) {
            for (Path path : paths.sorted(java.util.Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }

    @Test
    void closeKillsPausedNodesAndDeletesTheDirectory() {
        RealCluster cluster = RealCluster.builder().nodes(1).create();
        RealNode node = cluster.node(1).start();
        node.pause();
        cluster.close();
        assertThat(node.isRunning()).isFalse();
        assertThat(cluster.directory()).doesNotExist();
    }

    @Test
    void reportsAFailedStartWithItsLogAndKeepsTheDirectory() throws IOException {
        RealCluster cluster =
                RealCluster.builder().nodes(1).set("node.colour", "blue").create();
        try {
            cluster.startAll();
            assertThatThrownBy(cluster::awaitReady)
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("n1 exited")
                    .hasMessageContaining("node.colour");
            assertThat(cluster.node(1).awaitExit(TIMEOUT)).isOne();
            cluster.keep();
        } finally {
            cluster.close();
        }
        assertThat(cluster.node(1).log()).exists();
        deleteRecursively(cluster.directory());
    }

    @Test
    void awaitReportsTheUnmetConditionOnTimeout() {
        assertThatThrownBy(() -> Await.until("no luck", Duration.ofMillis(50), () -> "the tide is out"))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("no luck after 50 ms: the tide is out");
    }

    @Test
    void groupsSettingsIntoYamlSections() {
        assertThat(NodeYaml.render(Map.of("node.name", "n1", "node.zone", "a", "cluster.seeds", "[\"h:1\"]")))
                .isEqualTo("cluster:\n  seeds: [\"h:1\"]\nnode:\n  name: n1\n  zone: a\n");
        assertThat(NodeYaml.render(Map.of("listen.data", "127.0.0.1:1"))).contains("data: \"127.0.0.1:1\"");
    }

    @Test
    void allocatesEachPortOnce() {
        FreePorts ports = new FreePorts(1);
        assertThat(List.of(ports.allocate(), ports.allocate(), ports.allocate()))
                .doesNotHaveDuplicates();
    }
}
