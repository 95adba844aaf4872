package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.stream.Frame;
import io.gramme.node.app.LiveCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Upgrading a connection to a client stream, and ending it. */
class StreamRouteIT {
    @RegisterExtension
    static final ClusterExtension NODES = new ClusterExtension(1);

    @Test
    void servesFramesSentWithTheUpgradeRequest() throws IOException {
        byte[] put = RawStream.encode(RawStream.request(1, "PUT", "/v1/kv/streams/early", "bird"), new Frame.Ping(9));
        try (RawStream stream = new RawStream(RawStream.connectPlain(NODES.dataPort(), 0), "", put)) {
            assertThat(stream.next()).isInstanceOf(Frame.Limits.class);
            assertThat(stream.next()).isInstanceOf(Frame.RingChanged.class);
            assertThat(stream.next()).isEqualTo(new Frame.Pong(9));
            assertThat(stream.awaitResponse(1).status()).isEqualTo(204);
            assertThat(RawStream.text(stream.call("GET", "/v1/kv/streams/early", "")))
                    .isEqualTo("bird");
        }
    }

    @Test
    void rejectsAnInvalidUpgradeRequest() throws IOException {
        Response plain = RawHttp.get(NODES.dataPort(), "/v1/stream");
        assertThat(plain.status()).isEqualTo(426);
        assertThat(plain.header("Upgrade")).isEqualTo("gramme/1");
        assertThat(plain.problemType()).isEqualTo("upgrade-required");
        Response websocket = RawHttp.once(
                NODES.dataPort(),
                "GET",
                "/v1/stream",
                Map.of("Upgrade", "websocket", "Connection", "Upgrade"),
                new byte[0]);
        assertThat(websocket.status()).isEqualTo(426);
        assertThat(RawHttp.send(NODES.dataPort(), "POST", "/v1/stream", "").status())
                .isEqualTo(405);
        Map<String, String> withBody = Map.of("Upgrade", "gramme/1", "Connection", "Upgrade", "Content-Length", "3");
        assertThat(RawHttp.once(
                                NODES.dataPort(),
                                "GET",
                                "/v1/stream",
                                withBody,
                                "abc".getBytes(StandardCharsets.US_ASCII))
                        .status())
                .isEqualTo(400);
        try (RawStream stream = new RawStream(NODES.dataPort())) {
            assertThat(stream.call("GET", "/v1/stream", "").status()).isEqualTo(400);
        }
    }

    @Test
    void acceptsAPipelinedUpgrade() throws IOException {
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            // A write waits for its fsync, so it is still in flight when the upgrade arrives.
            String first = "PUT /v1/kv/streams/first HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\n\r\nv";
            String second = "GET /v1/stream HTTP/1.1\r\nHost: h\r\nConnection: Upgrade\r\nUpgrade: gramme/1\r\n\r\n";
            http.write((first + second).getBytes(StandardCharsets.US_ASCII));
            assertThat(http.read(false).status()).isEqualTo(204);
            assertThat(http.read(true).status()).isEqualTo(101);
        }
    }

    @Test
    void respondsToAMalformedFrameAndEndsTheStream() throws IOException {
        try (RawStream stream = new RawStream(NODES.dataPort())) {
            stream.write(new byte[] {0, 0, 0, 1, 1});
            Frame.Response response = stream.awaitResponse(0);
            assertThat(response.status()).isEqualTo(400);
            assertThat(RawStream.text(response)).contains("malformed-request").contains("ends before its id");
            // It may still be sending.
            stream.write(new byte[100]);
            assertThat(stream.next()).isNull();
        }
    }

    @Test
    void announcesDrainingAndEndsWhenTheNodeStops() throws Exception {
        try (LiveCluster cluster = LiveCluster.start(1, Map.of())) {
            CompletableFuture<Void> stopped;
            try (RawStream stream = new RawStream(cluster.dataPort(0))) {
                cluster.node(0).drain();
                stream.await(Frame.Draining.class::isInstance);
                stopped = CompletableFuture.runAsync(() -> cluster.stop(0));
                while (stream.next() != null) {
                    // The node may announce draining a second time.
                }
            }
            stopped.get(ClusterExtension.WAIT.toSeconds(), TimeUnit.SECONDS);
        }
    }
}
