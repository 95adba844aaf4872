package io.gramme.chaos.system.kafka;

import static java.util.Map.entry;

import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** A Kafka broker on loopback that is also its own KRaft controller. */
final class Broker implements AutoCloseable {
    private final int port;
    private final KafkaProcess process;

    Broker(RealCluster cluster) throws IOException {
        port = cluster.freePort();
        String controller = "127.0.0.1:" + cluster.freePort();
        Path directory = cluster.directory();
        process = new KafkaProcess(
                directory,
                "broker",
                Map.ofEntries(
                        entry("process.roles", "broker,controller"),
                        entry("node.id", "1"),
                        entry("listeners", "PLAINTEXT://" + address() + ",CONTROLLER://" + controller),
                        entry("controller.listener.names", "CONTROLLER"),
                        entry("controller.quorum.voters", "1@" + controller),
                        entry("log.dirs", directory.resolve("broker").toString()),
                        entry("auto.create.topics.enable", "false"),
                        entry("offsets.topic.replication.factor", "1"),
                        entry("offsets.topic.num.partitions", "1"),
                        entry("transaction.state.log.replication.factor", "1"),
                        entry("transaction.state.log.min.isr", "1"),
                        entry("transaction.state.log.num.partitions", "1"),
                        entry("group.initial.rebalance.delay.ms", "0"),
                        entry("log.cleaner.backoff.ms", "500"),
                        entry("log.cleaner.dedupe.buffer.size", "8388608")));
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    void start() throws IOException, InterruptedException {
        String clusterIdOption = "--cluster-id=" + Uuid.randomUuid();
        if (process.start("kafka.tools.StorageTool", "format", clusterIdOption, "--config")
                        .waitFor()
                != 0) {
            throw new AssertionError("cannot format the broker's directory; see broker.log");
        }
        process.start("kafka.Kafka");
        Await.until("the broker does not listen", Duration.ofMinutes(3), 250, () -> {
            process.requireRunning();
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return socket.isConnected() ? "" : "not connected";
            } catch (IOException e) {
                return e.toString();
            }
        });
    }

    @Override
    public void close() {
        process.close();
    }
}
