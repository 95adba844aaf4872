package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Cross-origin requests from a browser (Fetch standard). */
class CrossOriginTest {
    private static final String PAGE = "https://app.example.org";
    private static final byte[] NOTHING = {};

    private static Response preflight(SimHttp.Port port, String origin) {
        Map<String, String> headers = Map.of(
                "Origin",
                origin,
                "Access-Control-Request-Method",
                "PUT",
                "Access-Control-Request-Headers",
                "authorization,gramme-context,gramme-meta-colour");
        return port.request("OPTIONS", "/v1/kv/pages/k", headers, NOTHING);
    }

    @Test
    void allowsConfiguredOrigins() {
        Map<String, String> settings = Map.of("listen.allowedOrigins", PAGE + "/, http://LOCALHOST:5173");
        SimHttp cluster = SimHttp.start(1, settings);
        for (SimHttp.Port port : List.of(cluster.data(0), cluster.admin(0))) {
            Response may = preflight(port, PAGE);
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
        SimHttp.Port port = cluster.data(0);
        Response put = port.request("PUT", "/v1/kv/pages/k", page, "v".getBytes());
        assertThat(put.status()).isEqualTo(204);
        Response response = port.request("GET", "/v1/kv/pages/k", page, NOTHING);
        assertThat(response.header("Access-Control-Allow-Origin")).isEqualTo(PAGE);
        assertThat(response.header("Access-Control-Expose-Headers")).isEqualTo("*");
        assertThat(response.header("Vary")).isEqualToIgnoringCase("Origin");
        Response other = port.request("GET", "/v1/kv/pages/k", Map.of("Origin", "https://evil.example"), NOTHING);
        assertThat(other.headers()).doesNotContainKey("access-control-allow-origin");
        assertThat(port.request("GET", "/v1/kv/pages/none", page, NOTHING).header("Access-Control-Allow-Origin"))
                .as("a page sees why it failed")
                .isEqualTo(PAGE);
    }

    @Test
    void allowsNoOriginByDefault() {
        SimHttp.Port port = SimHttp.start(1).data(0);
        Response preflight = preflight(port, PAGE);
        assertThat(preflight.headers()).doesNotContainKey("access-control-allow-origin");
        assertThat(port.request("GET", "/v1/ring", Map.of("Origin", PAGE), NOTHING)
                        .headers())
                .doesNotContainKey("access-control-allow-origin");
    }
}
