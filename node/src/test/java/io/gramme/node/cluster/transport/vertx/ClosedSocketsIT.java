package io.gramme.node.cluster.transport.vertx;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.TransportMetrics;
import io.gramme.node.cluster.transport.PeerAddress;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClosedSocketsIT {
    /** A link's timer may dial while a node stops: an exception there would end the process. */
    @Test
    void closedSocketsDoNotDial() throws Exception {
        Vertx vertx = Vertx.vertx();
        try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getByName(TestNode.HOST))) {
            VertxSockets sockets = new VertxSockets(vertx, TestNode.CONFIG, new TransportMetrics() {});
            sockets.close().toCompletableFuture().get(60, TimeUnit.SECONDS);
            CompletableFuture<Boolean> connected = new CompletableFuture<>();
            sockets.network()
                    .dial(
                            new PeerAddress(TestNode.HOST, peer.getLocalPort()),
                            false,
                            pipe -> connected.complete(pipe != null));
            assertThat(connected.get(60, TimeUnit.SECONDS)).isFalse();
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
        }
    }
}
