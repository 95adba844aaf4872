package io.gramme.node.cluster.transport.vertx;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.TransportMetrics;
import io.gramme.node.cluster.transport.PeerAddress;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sockets never resolve a name, even a valid one, because a lookup would block their event loop. */
class AddressesOnlyIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    private static CompletableFuture<Boolean> tryConnect(VertxSockets sockets, String host, int port) {
        CompletableFuture<Boolean> connected = new CompletableFuture<>();
        sockets.network().dial(new PeerAddress(host, port), false, pipe -> connected.complete(pipe != null));
        return connected;
    }

    @Test
    void dialsOnlyIpAddresses() throws IOException {
        VertxSockets sockets = new VertxSockets(vertx, TestNode.CONFIG, TransportMetrics.NONE);
        try (ServerSocket peer = new ServerSocket(0, 2, LOOPBACK)) {
            assertThat(tryConnect(sockets, "localhost", peer.getLocalPort()))
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo(false);
            assertThat(tryConnect(sockets, LOOPBACK.getHostAddress(), peer.getLocalPort()))
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo(true);
        }
    }

    @Test
    void sendsDatagramsOnlyToIpAddresses() throws IOException {
        UdpDatagrams datagrams = new UdpDatagrams(TransportMetrics.NONE);
        try (DatagramSocket peer = new DatagramSocket(0, LOOPBACK)) {
            vertx.runOnContext(ignored -> datagrams
                    .listen(vertx, LOOPBACK.getHostAddress(), 0)
                    .onSuccess(bound -> {
                        datagrams.send(new PeerAddress("localhost", peer.getLocalPort()), new byte[] {1});
                        datagrams.send(new PeerAddress(LOOPBACK.getHostAddress(), peer.getLocalPort()), new byte[] {2});
                    }));
            DatagramPacket first = new DatagramPacket(new byte[1], 1);
            peer.setSoTimeout((int) TIMEOUT.toMillis());
            peer.receive(first);
            assertThat(first.getData()).containsExactly(2);
        }
    }

    @Test
    void aMistypedAddressIsInvalid() {
        assertThat(List.of("10.0.0.3", "::1", "0:0:0:0:0:0:0:1", "fe80::1%eth0", "::ffff:10.0.0.3"))
                .allMatch(IpAddresses::isValid);
        assertThat(List.of("10.0.0.300", "10.0.0.3.4", "10..0.3", "1:2", "n1")).noneMatch(IpAddresses::isValid);
    }
}
