package io.gramme.chaos.system.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.GrammeClient;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LostWritesIT {
    @Test
    @Timeout(20)
    void theCheckTerminatesIfTheNodeNeverResponds() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            URI node = URI.create("http://127.0.0.1:" + silent.getLocalPort());
            try (GrammeClient client =
                    GrammeClient.builder().endpoint(node.toString()).build()) {
                KnownWrites writes = new KnownWrites("bucket", 500, 40);
                List<String> wrong = new LostWrites(client, writes, Map.of(), Duration.ofMillis(300)).findAt(node);
                assertThat(wrong).hasSizeLessThan(100).anyMatch(one -> one.contains("no key could be read"));
            }
        }
    }
}
