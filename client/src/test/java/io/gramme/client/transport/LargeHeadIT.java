package io.gramme.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LargeHeadIT {
    /** A response with as much metadata as fits in the head of a request. */
    @Test
    void readsAResponseWithThousandsOfMetadataHeaders() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            for (int i = 0; i < 3_000; i++) {
                exchange.getResponseHeaders().add("Gramme-Meta-" + i, "x");
            }
            exchange.getResponseHeaders().add("Gramme-Context", "c".repeat(4_096));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        try (SocketWire wire = new SocketWire(8)) {
            URI node = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
            RawAnswer response = wire.send(node, RawRequest.of("GET", "/", Map.of()), WireFixture.WAIT_LIMIT)
                    .join();
            assertThat(response.status()).isEqualTo(204);
            assertThat(response.header("gramme-meta-2999")).isEqualTo("x");
        } finally {
            server.stop(0);
        }
    }
}
