package io.gramme.node.cluster.transport.vertx;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.TransportMetrics;
import io.gramme.node.cluster.transport.PeerAddress;
import io.vertx.core.Vertx;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClosedSocketsIT {
    /** A link's timer may dial while a node stops: an exception there would end the process. */
    @Test
    void dialNobody() throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            VertxSockets sockets = new VertxSockets(vertx, TestNode.QUICK, new TransportMetrics() {});
            sockets.close().toCompletableFuture().get(10, TimeUnit.SECONDS);
            CompletableFuture<Boolean> connected = new CompletableFuture<>();
            sockets.network().dial(new PeerAddress("127.0.0.1", 1), false, pipe -> connected.complete(pipe != null));
            assertThat(connected.get(10, TimeUnit.SECONDS)).isFalse();
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
        }
    }
}
