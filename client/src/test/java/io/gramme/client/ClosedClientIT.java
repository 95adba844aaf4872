package io.gramme.client;

import static io.gramme.client.transport.WireFixture.WAIT_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Closing the client before a node has responded fails the requests that callers are waiting for. */
class ClosedClientIT {
    @Test
    @Timeout(120)
    void closingFailsRequestsInFlight() throws Exception {
        try (ServerSocket silentServer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            GrammeClient client = GrammeClient.builder()
                    .endpoint("http://127.0.0.1:" + silentServer.getLocalPort())
                    .requestTimeout(WAIT_LIMIT.multipliedBy(2))
                    .maxInFlightPerNode(2)
                    .build();
            AsyncBucket<String, String> bucket =
                    client.bucket("cart", Codec.utf8(), Codec.utf8()).async();
            List<CompletableFuture<WriteResult>> puts = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                puts.add(bucket.put("k" + i, "x", Context.none()));
            }
            try (Socket accepted = silentServer.accept()) {
                assertThat(accepted.getInputStream().read()).isPositive();
                client.close();
                for (CompletableFuture<WriteResult> put : puts) {
                    assertThat(awaitFailure(put)).isInstanceOf(GrammeException.class);
                }
            }
        }
    }

    private static Throwable awaitFailure(CompletableFuture<?> future) throws Exception {
        try {
            return new AssertionError("answered: " + future.get(WAIT_LIMIT.toSeconds(), TimeUnit.SECONDS));
        } catch (ExecutionException e) {
            return e.getCause();
        }
    }
}
