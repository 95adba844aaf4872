package io.gramme.chaos.system.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class DirectMemoryIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /**
     * Each event loop takes a chunk of 32 MiB for its first buffer, and there is room for only one. The loop of the
     * admin port gets it while the test waits for the node to be ready.
     */
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:MaxDirectMemorySize=60m",
            "-Dio.netty.allocator.type=pooled",
            "-Dio.netty.allocator.maxOrder=12",
            "-Dio.netty.allocator.numDirectArenas=16");

    @Test
    void aNodeLogsTheCauseAndExitsWhenAConnectionGetsNoDirectMemory() throws IOException {
        RealCluster.Builder builder = RealCluster.builder().nodes(1).withoutStrongKeys();
        try (RealCluster cluster =
                builder.set("node.shards", "2").jvm(JVM_OPTIONS).start()) {
            RealNode node = cluster.node(1);

            Await.until("the node has not exited", TIMEOUT, 200, () -> node.isRunning() ? request(node) : "");

            assertThat(node.awaitExit(TIMEOUT)).isEqualTo(1);
            assertThat(Files.readString(node.log()))
                    .contains("the memory for connections is exhausted", "bytes of direct buffer memory");
        }
    }

    /** New connections go to the event loops in turn. */
    private static String request(RealNode node) {
        try (Socket socket = new Socket(node.data().getHost(), node.data().getPort())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream()
                    .write("GET /v1/ring HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            return socket.getInputStream().read() < 0 ? "it closes connections" : "it responds";
        } catch (IOException e) {
            return e.toString();
        }
    }
}
