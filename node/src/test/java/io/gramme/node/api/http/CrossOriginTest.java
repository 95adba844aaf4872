package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Cross-origin requests from a browser (Fetch standard). */
class CrossOriginTest {
    private static final String PAGE_ORIGIN = "https://app.example.org";
    private static final byte[] EMPTY_BODY = {};

    private static Response preflight(SimHttpCluster.Port port, String origin) {
        Map<String, String> headers = Map.of(
                "Origin",
                origin,
                "Access-Control-Request-Method",
                "PUT",
                "Access-Control-Request-Headers",
                "authorization,gramme-context,gramme-meta-colour");
        return port.request("OPTIONS", "/v1/kv/pages/k", headers, EMPTY_BODY);
    }

    @Test
    void allowsConfiguredOrigins() {
        Map<String, String> settings = Map.of("listen.allowedOrigins", PAGE_ORIGIN + "/, http://LOCALHOST:5173");
        SimHttpCluster cluster = SimHttpCluster.start(1, settings);
        for (SimHttpCluster.Port port : List.of(cluster.data(0), cluster.admin(0))) {
            Response allowed = preflight(port, PAGE_ORIGIN);
            assertThat(allowed.status()).isEqualTo(204);
            assertThat(allowed.header("Access-Control-Allow-Origin")).isEqualTo(PAGE_ORIGIN);
            assertThat(allowed.header("Access-Control-Allow-Methods")).contains("PUT");
            assertThat(allowed.header("Access-Control-Allow-Headers")).contains("authorization", "gramme-context");
            assertThat(allowed.header("Access-Control-Allow-Credentials")).isNull();
            assertThat(preflight(port, "http://localhost:5173").header("Access-Control-Allow-Origin"))
                    .isEqualTo("http://localhost:5173");
            assertThat(preflight(port, "https://evil.example").headers())
                    .doesNotContainKey("access-control-allow-origin");
        }
        Map<String, String> originHeader = Map.of("Origin", PAGE_ORIGIN);
        SimHttpCluster.Port port = cluster.data(0);
        Response put = port.request("PUT", "/v1/kv/pages/k", originHeader, "v".getBytes());
        assertThat(put.status()).isEqualTo(204);
        Response response = port.request("GET", "/v1/kv/pages/k", originHeader, EMPTY_BODY);
        assertThat(response.header("Access-Control-Allow-Origin")).isEqualTo(PAGE_ORIGIN);
        assertThat(response.header("Access-Control-Expose-Headers")).isEqualTo("*");
        assertThat(response.header("Vary")).isEqualToIgnoringCase("Origin");
        Response otherOrigin =
                port.request("GET", "/v1/kv/pages/k", Map.of("Origin", "https://evil.example"), EMPTY_BODY);
        assertThat(otherOrigin.headers()).doesNotContainKey("access-control-allow-origin");
        assertThat(port.request("GET", "/v1/kv/pages/none", originHeader, EMPTY_BODY)
                        .header("Access-Control-Allow-Origin"))
                .as("a page can read an error response")
                .isEqualTo(PAGE_ORIGIN);
    }

    @Test
    void allowsNoOriginByDefault() {
        SimHttpCluster.Port port = SimHttpCluster.start(1).data(0);
        Response preflight = preflight(port, PAGE_ORIGIN);
        assertThat(preflight.headers()).doesNotContainKey("access-control-allow-origin");
        assertThat(port.request("GET", "/v1/ring", Map.of("Origin", PAGE_ORIGIN), EMPTY_BODY)
                        .headers())
                .doesNotContainKey("access-control-allow-origin");
    }
}
