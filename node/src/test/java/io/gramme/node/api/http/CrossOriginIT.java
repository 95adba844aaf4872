package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.LiveCluster;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node as a browser meets it on behalf of a page (Fetch standard). */
class CrossOriginIT {
    private static final String PAGE = "https://app.example.org";
    private static final byte[] NOTHING = {};

    @RegisterExtension
    static final SharedCluster CLOSED = new SharedCluster();

    private static RawHttp.Answer preflight(int port, String origin) throws Exception {
        Map<String, String> headers = Map.of(
                "Origin",
                origin,
                "Access-Control-Request-Method",
                "PUT",
                "Access-Control-Request-Headers",
                "authorization,gramme-context,gramme-meta-colour");
        return RawHttp.once(port, "OPTIONS", "/v1/kv/pages/k", headers, NOTHING);
    }

    @Test
    void allowedPagesMayAskSendAndRead() throws Exception {
        Map<String, String> settings = Map.of("listen.allowedOrigins", PAGE + "/, http://LOCALHOST:5173");
        try (LiveCluster cluster = LiveCluster.start(1, settings)) {
            for (int port : new int[] {cluster.dataPort(0), cluster.adminPort(0)}) {
                RawHttp.Answer may = preflight(port, PAGE);
                assertThat(may.status()).isEqualTo(204);
                assertThat(may.header("Access-Control-Allow-Origin")).isEqualTo(PAGE);
                assertThat(may.header("Access-Control-Allow-Methods")).contains("PUT");
                assertThat(may.header("Access-Control-Allow-Headers")).contains("authorization", "gramme-context");
                assertThat(may.header("Access-Control-Allow-Credentials")).isNull();
                assertThat(preflight(port, "http://localhost:5173").header("Access-Control-Allow-Origin"))
                        .isEqualTo("http://localhost:5173");
                assertThat(preflight(port, "https://evil.example").headers())
                        .doesNotContainKey("access-control-allow-origin");
            }
            Map<String, String> page = Map.of("Origin", PAGE);
            int port = cluster.dataPort(0);
            RawHttp.Answer put = RawHttp.once(port, "PUT", "/v1/kv/pages/k", page, "v".getBytes());
            assertThat(put.status()).isEqualTo(204);
            RawHttp.Answer got = RawHttp.once(port, "GET", "/v1/kv/pages/k", page, NOTHING);
            assertThat(got.header("Access-Control-Allow-Origin")).isEqualTo(PAGE);
            assertThat(got.header("Access-Control-Expose-Headers")).isEqualTo("*");
            assertThat(got.header("Vary")).isEqualToIgnoringCase("Origin");
            RawHttp.Answer other =
                    RawHttp.once(port, "GET", "/v1/kv/pages/k", Map.of("Origin", "https://evil.example"), NOTHING);
            assertThat(other.headers()).doesNotContainKey("access-control-allow-origin");
            assertThat(RawHttp.once(port, "GET", "/v1/kv/pages/none", page, NOTHING)
                            .header("Access-Control-Allow-Origin"))
                    .as("a page sees why it failed")
                    .isEqualTo(PAGE);
        }
    }

    @Test
    void noPageIsAllowedByDefault() throws Exception {
        RawHttp.Answer asked = preflight(CLOSED.data(), PAGE);
        assertThat(asked.headers()).doesNotContainKey("access-control-allow-origin");
        assertThat(RawHttp.once(CLOSED.data(), "GET", "/v1/ring", Map.of("Origin", PAGE), NOTHING)
                        .headers())
                .doesNotContainKey("access-control-allow-origin");
    }
}
