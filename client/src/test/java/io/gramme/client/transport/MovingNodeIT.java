package io.gramme.client.transport;

import static io.gramme.client.transport.WireFixture.WAIT_LIMIT;
import static io.gramme.client.transport.WireFixture.awaitUntil;
import static io.gramme.client.transport.WireFixture.bodyText;
import static io.gramme.client.transport.WireFixture.send;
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
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node that the client addresses by a host name whose IP addresses change. */
class MovingNodeIT {
    private volatile List<String> dnsAddresses = List.of();
    private final AtomicInteger lookups = new AtomicInteger();
    private final SocketWire wire = WireFixture.wire(this::find);
    private HttpServer server;

    private InetAddress[] find(String host) throws UnknownHostException {
        lookups.incrementAndGet();
        if (dnsAddresses.isEmpty() || !host.equals("n1.example")) {
            throw new UnknownHostException(host);
        }
        InetAddress[] addresses = new InetAddress[dnsAddresses.size()];
        for (int i = 0; i < addresses.length; i++) {
            addresses[i] = InetAddress.getByName(dnsAddresses.get(i));
        }
        return addresses;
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
        RawAnswer response = wire.send(
                        URI.create("http://" + host + ":" + port), RawRequest.of("GET", "/", Map.of()), WAIT_LIMIT)
                .join();
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    @Test
    void isFoundAgainAtItsNewAddress() throws Exception {
        dnsAddresses = List.of("127.0.0.1");
        int port = serve("127.0.0.1", 0);
        assertThat(get("n1.example", port)).isEqualTo("n1.example:" + port + " at 127.0.0.1");
        assertThat(get("n1.example", port)).endsWith("127.0.0.1");
        assertThat(lookups).hasValue(1);

        server.stop(0);
        serve("127.0.0.2", port);
        dnsAddresses = List.of("127.0.0.2");
        long startNanos = System.nanoTime();
        // The first request goes to the old address and triggers a lookup; lookups are limited to one per second.
        awaitUntil(
                "a request reaches the new address",
                () -> send(wire, URI.create("http://n1.example:" + port), "/", WAIT_LIMIT)
                        .handle((response, failure) ->
                                failure == null && bodyText(response).endsWith("127.0.0.2"))
                        .join());
        long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
        assertThat(lookups.longValue()).isLessThanOrEqualTo(3 + seconds);
    }

    @Test
    void isReachedAtWhicheverOfItsAddressesResponds() throws Exception {
        int port = serve("127.0.0.3", 0);
        dnsAddresses = List.of("127.0.0.4", "127.0.0.3");
        assertThat(get("n1.example", port)).endsWith("127.0.0.3");
    }

    @Test
    void theErrorNamesAnUnresolvableHost() {
        assertThatThrownBy(() -> get("n9.example", 7070))
                .hasMessageContaining("n9.example")
                .hasMessageContaining("host name");
    }
}
