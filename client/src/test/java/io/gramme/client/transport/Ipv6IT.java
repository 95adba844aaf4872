package io.gramme.client.transport;

import static io.gramme.client.transport.WireFixture.WAIT_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that has only an IPv6 address. */
class Ipv6IT {
    private HttpServer server;

    @BeforeEach
    void serve() throws IOException {
        InetAddress loopback = InetAddress.getByName("::1");
        try {
            server = HttpServer.create(new InetSocketAddress(loopback, 0), 0);
        } catch (IOException e) {
            assumeTrue(false, "this machine has no IPv6");
        }
        server.createContext("/", exchange -> {
            byte[] host = exchange.getRequestHeaders().getFirst("Host").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, host.length);
            exchange.getResponseBody().write(host);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.stop(0);
        }
    }

    private String get(SocketWire wire, String host) {
        URI node = URI.create("http://" + host + ":" + server.getAddress().getPort());
        RawAnswer response =
                wire.send(node, RawRequest.of("GET", "/", Map.of()), WAIT_LIMIT).join();
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    @Test
    void isReachedByItsAddress() {
        try (SocketWire wire = new SocketWire(8)) {
            assertThat(get(wire, "[::1]")).startsWith("[::1]:");
        }
    }

    @Test
    void isReachedByItsName() {
        try (SocketWire wire = WireFixture.wire(host -> new InetAddress[] {InetAddress.getByName("::1")})) {
            assertThat(get(wire, "n1.example")).startsWith("n1.example:");
        }
    }

    @Test
    void isReachedIfItsNameResolvesToALinkLocalAddressFirst() {
        try (SocketWire wire = WireFixture.wire(
                host -> new InetAddress[] {InetAddress.getByName("fe80::1%1"), InetAddress.getByName("::1")})) {
            assertThat(get(wire, "n1.example")).startsWith("n1.example:");
        }
    }
}
