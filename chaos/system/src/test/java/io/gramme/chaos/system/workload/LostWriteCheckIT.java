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

class LostWriteCheckIT {
    @Test
    @Timeout(20)
    void theCheckTerminatesIfTheNodeNeverResponds() throws Exception {
        try (ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            URI node = URI.create("http://127.0.0.1:" + unresponsive.getLocalPort());
            try (GrammeClient client =
                    GrammeClient.builder().endpoint(node.toString()).build()) {
                WriteTracker writes = new WriteTracker("bucket", 500, 40);
                List<String> violations =
                        new LostWriteCheck(client, writes, Map.of(), Duration.ofMillis(300)).findAt(node);
                assertThat(violations)
                        .hasSizeLessThan(100)
                        .anyMatch(violation -> violation.contains("no key could be read"));
            }
        }
    }
}
