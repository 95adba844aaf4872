package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.node.base.runtime.nio.SystemClock;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * A record may hold more versions than a last-writer-wins bucket returns. An export contains only what a read returns.
 */
class SnapshotOfLastWriterIT {
    private static String send(int port, String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return response.body();
    }

    @Test
    void anExportContainsTheValueThatAReadReturns() throws Exception {
        try (LiveCluster cluster = LiveCluster.start(1, Map.of())) {
            int dataPort = cluster.dataPort(0);
            send(dataPort, "PUT", "/v1/kv/flags/k?timeout=30s", "the older");
            send(dataPort, "PUT", "/v1/kv/flags/k?timeout=30s", "newer");
            send(dataPort, "PUT", "/v1/buckets/flags?discardSiblings=true", "{\"siblings\":\"lww\"}");
            assertThat(send(dataPort, "GET", "/v1/kv/flags/k?timeout=30s", "")).isEqualTo("newer");

            send(cluster.adminPort(0), "POST", "/v1/admin/snapshot", "{\"name\":\"one\"}");
            String directory = Await.until(
                            "a snapshot",
                            Duration.ofSeconds(30),
                            () -> new ObjectMapper()
                                    .readTree(send(cluster.adminPort(0), "GET", "/v1/admin/snapshot", ""))
                                    .path("snapshots")
                                    .path(0),
                            snapshot -> snapshot.path("complete").asBoolean())
                    .path("path")
                    .asText();
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            int exitCode = SnapshotCommand.run(
                    List.of("export", directory),
                    new SystemClock(),
                    new PrintStream(out, true),
                    new PrintStream(out, true));
            assertThat(exitCode).isZero();
            assertThat(new ObjectMapper()
                            .readTree(out.toString(StandardCharsets.UTF_8)
                                    .lines()
                                    .filter(line -> line.startsWith("{"))
                                    .findFirst()
                                    .orElseThrow())
                            .path("siblings")
                            .findValuesAsText("size"))
                    .containsExactly("5");
        }
    }
}
