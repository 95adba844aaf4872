package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.MemoryPool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PipelinedChangesIT {
    @RegisterExtension
    static final ClusterExtension NODES = new ClusterExtension(1);

    @Test
    void theWaitBehindAWatchCountsAgainstTheTimeout() throws IOException {
        String etag = RawHttp.send(NODES.dataPort(), "PUT", "/v1/kv/b/watched?timeout=1m", "v")
                .header("ETag");
        String watch =
                "GET /v1/kv/b/watched HTTP/1.1\r\nHost: h\r\nPrefer: wait=3\r\nIf-None-Match: " + etag + "\r\n\r\n";
        String put = "PUT /v1/kv/b/k?timeout=%s HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\n\r\n%d";
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            http.write(
                    (watch + put.formatted("2500ms", 1) + put.formatted("1m", 2)).getBytes(StandardCharsets.US_ASCII));

            assertThat(http.read(false).status()).isEqualTo(304);
            assertThat(http.read(false).status()).isEqualTo(504);
            assertThat(http.read(false).status()).isEqualTo(204);
        }
        assertThat(RawHttp.get(NODES.dataPort(), "/v1/kv/b/k").text()).isEqualTo("2");
    }

    @Test
    void theWaitBehindAnUploadWithoutMemoryCountsAgainstTheTimeout() throws Exception {
        MemoryBudget memory = NODES.cluster().memory(0);
        String put = "PUT /v1/kv/b/%s HTTP/1.1\r\nHost: h\r\nContent-Length: %d\r\n\r\n";
        String requests = put.formatted("upload?timeout=1m", 100_000) + "v".repeat(100_000)
                + put.formatted("late?timeout=1s", 1) + "v";
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            try (MemoryHold uploads = memory.hold(MemoryPool.UPLOADS);
                    MemoryHold small = memory.hold(MemoryPool.SMALL)) {
                uploads.add(memory.limitBytes(MemoryPool.UPLOADS));
                // The node then stops reading, and the second put stays in the socket.
                small.add(memory.limitBytes(MemoryPool.SMALL) / 3 * 2);
                http.write(requests.getBytes(StandardCharsets.US_ASCII));
                Thread.sleep(2_500);
            }

            assertThat(http.read(false).status()).isEqualTo(204);
            assertThat(http.read(false).status()).isEqualTo(504);
        }
        assertThat(RawHttp.get(NODES.dataPort(), "/v1/kv/b/late").status()).isEqualTo(404);
    }

    @Test
    void aSlowReaderThatHasClosedItsSendingSideGetsALargeResponse() throws Exception {
        int valueBytes = 1_000_000;
        RawHttp.send(NODES.dataPort(), "PUT", "/v1/kv/half/large?timeout=1m", "v".repeat(valueBytes));
        int gets = 12;
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), NODES.dataPort())) {
            socket.getOutputStream()
                    .write("GET /v1/kv/half/large?timeout=1m HTTP/1.1\r\nHost: h\r\n\r\n"
                            .repeat(gets)
                            .getBytes(StandardCharsets.US_ASCII));
            socket.shutdownOutput();
            long received = 0;
            for (int count = 1; count > 0; received += count) {
                Thread.sleep(10);
                count = socket.getInputStream().readNBytes(100_000).length;
            }

            assertThat(received).isGreaterThan((long) gets * valueBytes);
        }
    }

    /** The put is refused if the node needs more than a moment to start it, but the response must be true. */
    @Test
    void aClientThatHasClosedItsSendingSideGetsItsResponse() throws IOException {
        for (int key = 0; key < 10; key++) {
            try (RawHttp http = new RawHttp(NODES.dataPort())) {
                http.write("PUT /v1/kv/half/%d?timeout=1m HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\n\r\nv"
                        .formatted(key)
                        .getBytes(StandardCharsets.US_ASCII));
                http.endRequests();

                int status = http.read(false).status();
                int stored = RawHttp.get(NODES.dataPort(), "/v1/kv/half/" + key).status();
                assertThat(status + " " + stored).isIn("204 200", "504 404");
                assertThat(http.isClosed()).isTrue();
            }
        }
    }
}
