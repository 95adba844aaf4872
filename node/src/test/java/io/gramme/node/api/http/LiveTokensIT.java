package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.LiveCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Changes to access tokens also apply to connections that are already open. See {@link TokenRouteTest} for the rest.
 */
class LiveTokensIT {
    private static final String TOKENS = "/v1/admin/tokens";
    private static final String ROOT_TOKEN_JSON = "{\"name\": \"root\", \"allow\": \"admin\"}";
    private static final byte[] EMPTY_BODY = {};

    private static Map<String, String> bearer(String token) {
        return Map.of("Authorization", "Bearer " + token);
    }

    private static String createToken(LiveCluster cluster, Map<String, String> headers, String body)
            throws IOException {
        Response created =
                RawHttp.once(cluster.adminPort(0), "POST", TOKENS, headers, body.getBytes(StandardCharsets.UTF_8));
        assertThat(created.status()).as(created.text()).isEqualTo(201);
        return created.json().path("token").asText();
    }

    @Test
    void theFirstTokenEndsAnAnonymousEventStream() throws Exception {
        try (LiveCluster cluster = LiveCluster.start(1, Map.of());
                RawHttp events = new RawHttp(cluster.adminPort(0))) {
            events.write("GET /v1/admin/events HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII));
            Response head = events.read(true);
            assertThat(head.status()).isEqualTo(200);
            createToken(cluster, Map.of(), ROOT_TOKEN_JSON);
            assertThat(events.readBody(new HashMap<>(head.headers())))
                    .asString()
                    .contains("id: ");
        }
    }

    @Test
    void aRevokedTokenIsRejectedOnOpenConnections() throws Exception {
        try (LiveCluster cluster = LiveCluster.start(1, Map.of())) {
            Map<String, String> root = bearer(createToken(cluster, Map.of(), ROOT_TOKEN_JSON));
            String appToken = createToken(cluster, root, "{\"name\": \"app\", \"allow\": \"read\"}");
            int port = cluster.dataPort(0);
            try (RawHttp http = new RawHttp(port);
                    RawStream stream = new RawStream(
                            RawStream.connectPlain(port, 0),
                            "Authorization: Bearer " + appToken + "\r\n",
                            EMPTY_BODY)) {
                assertThat(http.request("GET", "/v1/kv/b/k", bearer(appToken), EMPTY_BODY)
                                .status())
                        .isEqualTo(404);
                assertThat(stream.call("GET", "/v1/kv/b/k", "").status()).isEqualTo(404);

                assertThat(RawHttp.once(cluster.adminPort(0), "DELETE", TOKENS + "/app", root, EMPTY_BODY)
                                .status())
                        .isEqualTo(200);
                assertThat(http.request("GET", "/v1/kv/b/k", bearer(appToken), EMPTY_BODY)
                                .status())
                        .isEqualTo(401);
                assertThat(stream.call("GET", "/v1/kv/b/k", "").status()).isEqualTo(401);
                assertThat(http.request("GET", "/v1/kv/b/k", root, EMPTY_BODY).status())
                        .isEqualTo(404);
            }
        }
    }
}
