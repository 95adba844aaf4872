package io.gramme.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node that the client knows by its host name, while the name comes to stand for other addresses. */
class MovingNodeIT {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private volatile List<String> known = List.of();
    private final AtomicInteger lookups = new AtomicInteger();
    private final SocketWire wire = SocketWireIT.wire(this::find);
    private HttpServer server;

    private InetAddress[] find(String host) throws UnknownHostException {
        lookups.incrementAndGet();
        if (known.isEmpty() || !host.equals("n1.example")) {
            throw new UnknownHostException(host);
        }
        InetAddress[] found = new InetAddress[known.size()];
        for (int i = 0; i < found.length; i++) {
            found[i] = InetAddress.getByName(known.get(i));
        }
        return found;
    }

    private int serve(String address, int port) throws Exception {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByName(address), port), 0);
        server.createContext("/", exchange -> {
            byte[] body =
                    (exchange.getRequestHeaders().getFirst("Host") + " at " + address).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        return server.getAddress().getPort();
    }

    @AfterEach
    void close() {
        wire.close();
        if (server != null) {
            server.stop(0);
        }
    }

    private String get(String host, int port) {
        RawAnswer answer = wire.send(
                        URI.create("http://" + host + ":" + port), RawRequest.of("GET", "/", Map.of()), PATIENCE)
                .join();
        return new String(answer.body(), StandardCharsets.UTF_8);
    }

    @Test
    void isFoundAgainAtItsNewAddress() throws Exception {
        known = List.of("127.0.0.1");
        int port = serve("127.0.0.1", 0);
        assertThat(get("n1.example", port)).isEqualTo("n1.example:" + port + " at 127.0.0.1");
        assertThat(get("n1.example", port)).endsWith("127.0.0.1");
        assertThat(lookups).hasValue(1);

        server.stop(0);
        serve("127.0.0.2", port);
        known = List.of("127.0.0.2");
        // The first one goes to the old address, and has the name looked up: not again within a second.
        String answer = "";
        for (int i = 0; i < 100 && !answer.endsWith("127.0.0.2"); i++) {
            answer = wire.send(URI.create("http://n1.example:" + port), RawRequest.of("GET", "/", Map.of()), PATIENCE)
                    .thenApply(one -> new String(one.body(), StandardCharsets.UTF_8))
                    .exceptionally(notYet -> "")
                    .join();
            pause();
        }
        assertThat(answer).endsWith("127.0.0.2");
        assertThat(lookups.get()).isLessThan(8);
    }

    private void pause() {
        CompletableFuture<Void> over = new CompletableFuture<>();
        wire.after(Duration.ofMillis(50), () -> over.complete(null));
        over.join();
    }

    @Test
    void isReachedAtTheAddressThatAnswersOfSeveral() throws Exception {
        int port = serve("127.0.0.3", 0);
        known = List.of("127.0.0.4", "127.0.0.3");
        assertThat(get("n1.example", port)).endsWith("127.0.0.3");
    }

    @Test
    void isNamedWhenNothingKnowsItsName() {
        assertThatThrownBy(() -> get("n9.example", 7070))
                .hasMessageContaining("n9.example")
                .hasMessageContaining("host name");
    }
}
