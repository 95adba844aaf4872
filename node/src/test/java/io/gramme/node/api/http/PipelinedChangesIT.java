package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.SocketBacklog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PipelinedChangesIT {
    private static final long SECOND = 1_000_000_000;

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
    void requestsThatAreReadSoonAfterALongStopCountAsOld() {
        SocketBacklog arrivals = new SocketBacklog(0);
        arrivals.setReading(false, SECOND);
        arrivals.setReading(true, 9 * SECOND);
        arrivals.setReading(false, 9 * SECOND + 1);
        arrivals.setReading(true, 9 * SECOND + 2);

        assertThat(arrivals.arrivalNanos(9 * SECOND + 3)).isEqualTo(SECOND);
        assertThat(arrivals.arrivalNanos(10 * SECOND)).isEqualTo(10 * SECOND);
    }
}
