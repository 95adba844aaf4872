package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.LiveCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Authentication and permissions on one node with static tokens. */
class TokensIT {
    private static final String CLUSTER_SECRET = "what-peers-prove-to-know";

    private static LiveCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        String yaml = "auth:\n  tokens:\n"
                + token("app", "[read, write]", ", buckets: [cart]")
                + token("reader", "[read]", "")
                + token("root", "[admin]", "")
                + token("keeper", "[admin]", ", buckets: [cart]");
        cluster = LiveCluster.start(1, Map.of("yaml", yaml, "cluster.secret", CLUSTER_SECRET));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static String token(String name, String allow, String extraFields) throws Exception {
        return "  - {name: " + name + ", hash: \"sha256:" + hash(name) + "\", allow: " + allow + extraFields + "}\n";
    }

    private static String hash(String name) throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest((name + "-secret").getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(hash);
    }

    private static int status(int port, String tokenName, String method, String target) throws IOException {
        return send(port, tokenName, method, target).status();
    }

    private static Response send(int port, String tokenName, String method, String target) throws IOException {
        Map<String, String> headers =
                tokenName.isEmpty() ? Map.of() : Map.of("Authorization", "Bearer " + tokenName + "-secret");
        byte[] body = method.equals("PUT") || method.equals("PATCH") ? "{}".getBytes() : new byte[0];
        return RawHttp.once(port, method, target, headers, body);
    }

    private static int dataStatus(String tokenName, String method, String target) throws IOException {
        return status(cluster.dataPort(0), tokenName, method, target);
    }

    private static int adminStatus(String tokenName, String method, String target) throws IOException {
        return status(cluster.adminPort(0), tokenName, method, target);
    }

    @Test
    void aMissingOrWrongTokenGets401WithAChallenge() throws IOException {
        Response missing = send(cluster.dataPort(0), "", "GET", "/v1/kv/cart/k");
        assertThat(missing.status()).isEqualTo(401);
        assertThat(missing.header("WWW-Authenticate")).isEqualTo("Bearer realm=\"gramme\"");
        assertThat(missing.problemType()).isEqualTo("unauthorized");
        assertThat(missing.json().path("outcome").asText()).isEqualTo("none");
        Response wrong = send(cluster.dataPort(0), "stranger", "PUT", "/v1/kv/cart/k");
        assertThat(wrong.status()).isEqualTo(401);
        assertThat(wrong.header("WWW-Authenticate")).contains("invalid_token");
        assertThat(adminStatus("", "GET", "/v1/admin/cluster")).isEqualTo(401);
        assertThat(adminStatus("", "GET", "/metrics")).isEqualTo(401);
        assertThat(dataStatus("", "GET", "/v1/ring")).isEqualTo(401);
        Map<String, String> basic = Map.of("Authorization", "Basic YXBwOmFwcA==");
        assertThat(RawHttp.once(cluster.dataPort(0), "GET", "/v1/kv/cart/k", basic, new byte[0])
                        .status())
                .isEqualTo(401);
    }

    @Test
    void logsAndThreadsNeedTheAdminPermission() throws IOException {
        for (String diagnosticPath : new String[] {"/v1/admin/log", "/v1/admin/threads", "/v1/admin/threads?node=n1"}) {
            assertThat(adminStatus("", "GET", diagnosticPath)).isEqualTo(401);
            assertThat(adminStatus("reader", "GET", diagnosticPath)).isEqualTo(403);
            assertThat(adminStatus("root", "GET", diagnosticPath)).isEqualTo(200);
        }
    }

    /** {@code gramme debug bundle} collects these responses, except for those whose purpose is to list keys. */
    @Test
    void adminResponsesLeakNoSecretsOrKeys() throws Exception {
        assertThat(dataStatus("app", "PUT", "/v1/kv/cart/marked-key")).isLessThan(300);
        assertThat(dataStatus("app", "GET", "/v1/kv/cart/marked-key")).isEqualTo(200);
        assertThat(adminStatus("stranger", "GET", "/v1/admin/log")).isEqualTo(401);
        int okCount = 0;
        Set<String> pathsListingKeys = Set.of("/v1/admin/slow", "/v1/admin/top/keys");
        assertThat(cluster.adminPaths(0)).containsAll(pathsListingKeys);
        for (String path : cluster.adminPaths(0)) {
            Response response = send(cluster.adminPort(0), "root", "GET", path);
            okCount += response.status() == 200 ? 1 : 0;
            assertThat(response.text())
                    .as(path)
                    .doesNotContain(CLUSTER_SECRET, "root-secret", "stranger-secret", hash("root"))
                    .matches(text -> pathsListingKeys.contains(path) || !text.contains("marked-key"), "names no key");
        }
        assertThat(okCount).isGreaterThan(15);
    }

    @Test
    void probesNeedNoTokenAndMetricsAcceptAny() throws IOException {
        assertThat(adminStatus("", "GET", "/health/live")).isEqualTo(200);
        assertThat(adminStatus("", "GET", "/health/ready")).isEqualTo(200);
        assertThat(adminStatus("", "GET", "/version")).isEqualTo(200);
        assertThat(adminStatus("app", "GET", "/metrics")).isEqualTo(200);
    }

    /** Any token may read metrics, also through another node. */
    @Test
    void metricsNameBucketsOnlyForTokensThatReadAllBuckets() throws IOException {
        assertThat(dataStatus("app", "PUT", "/v1/kv/cart/counted")).isEqualTo(204);
        for (String path : new String[] {"/metrics", "/metrics?node=n1"}) {
            assertThat(send(cluster.adminPort(0), "reader", "GET", path).text()).contains("bucket=\"cart\"");
            assertThat(send(cluster.adminPort(0), "app", "GET", path).text())
                    .contains(
                            "gramme_build_info",
                            "gramme_objective_ratio{bucket=\"other\",objective=\"availability\"} 0.999")
                    .doesNotContain("cart");
        }
    }

    @Test
    void aTokenWorksOnItsBucketsOnly() throws IOException {
        assertThat(dataStatus("app", "PUT", "/v1/kv/cart/k")).isEqualTo(204);
        assertThat(dataStatus("app", "GET", "/v1/kv/cart/k")).isEqualTo(200);
        assertThat(dataStatus("app", "GET", "/v1/kv/c%61rt/k"))
                .as("decoded before it is compared")
                .isEqualTo(200);
        assertThat(dataStatus("app", "PUT", "/v1/kv/other/k")).isEqualTo(403);
        assertThat(dataStatus("app", "GET", "/v1/kv/other/k")).isEqualTo(403);
        assertThat(dataStatus("app", "POST", "/v1/kv/other")).isEqualTo(403);
        assertThat(dataStatus("app", "GET", "/v1/locate/other/k")).isEqualTo(403);
        assertThat(dataStatus("app", "GET", "/v1/locate/cart/k")).isEqualTo(200);
        assertThat(dataStatus("app", "GET", "/v1/ring")).isEqualTo(200);
    }

    @Test
    void writeAndAdminPermissionsAreSeparate() throws IOException {
        assertThat(dataStatus("reader", "PUT", "/v1/kv/cart/k")).isEqualTo(403);
        assertThat(dataStatus("reader", "DELETE", "/v1/kv/cart/k?force=true")).isEqualTo(403);
        assertThat(dataStatus("reader", "GET", "/v1/kv/any/k")).isEqualTo(404);
        assertThat(dataStatus("app", "PUT", "/v1/buckets/cart")).isEqualTo(403);
        assertThat(dataStatus("root", "PUT", "/v1/kv/cart/k"))
                .as("admin permission does not include write")
                .isEqualTo(403);
        assertThat(dataStatus("root", "GET", "/v1/kv/any/k")).isEqualTo(404);
    }

    @Test
    void clusterAdministrationNeedsATokenForAllBuckets() throws IOException {
        assertThat(adminStatus("reader", "GET", "/v1/admin/cluster")).isEqualTo(200);
        assertThat(adminStatus("root", "GET", "/v1/admin/cluster")).isEqualTo(200);
        for (String path : new String[] {"cluster", "slow", "top/keys", "top/buckets", "objectives"}) {
            assertThat(adminStatus("app", "GET", "/v1/admin/" + path)).as(path).isEqualTo(403);
        }
        assertThat(adminStatus("keeper", "GET", "/v1/admin/explain/cart/k")).isEqualTo(403);
        assertThat(adminStatus("reader", "DELETE", "/v1/admin/tasks/none")).isEqualTo(403);
        assertThat(adminStatus("root", "DELETE", "/v1/admin/tasks/none")).isEqualTo(404);
        assertThat(dataStatus("keeper", "PUT", "/v1/buckets/cart")).isIn(200, 201);
        assertThat(dataStatus("keeper", "PUT", "/v1/buckets/other")).isEqualTo(403);
        assertThat(send(cluster.dataPort(0), "app", "GET", "/v1/buckets").json().path("buckets"))
                .hasSizeLessThanOrEqualTo(1);
    }

    /** The receiving node checks the token. The node that it forwards the request to does not see it. */
    @Test
    void aForwardedRequestNeedsTheSameToken() throws IOException {
        assertThat(adminStatus("", "POST", "/v1/admin/drain?node=n2")).isEqualTo(401);
        assertThat(adminStatus("reader", "POST", "/v1/admin/drain?node=n2")).isEqualTo(403);
        assertThat(adminStatus("app", "GET", "/v1/admin/cluster?node=n2")).isEqualTo(403);
        assertThat(adminStatus("root", "POST", "/v1/admin/drain?node=n2")).isEqualTo(404);
        assertThat(adminStatus("", "GET", "/metrics?node=n2")).isEqualTo(401);
        assertThat(send(cluster.adminPort(0), "app", "GET", "/v1/whoami?node=n2")
                        .text())
                .as("only the receiving node has the token")
                .contains("\"buckets\":[\"cart\"]");
    }

    @Test
    void aRejectedBodyLeavesTheConnectionUsable() throws IOException {
        try (RawHttp http = new RawHttp(cluster.dataPort(0))) {
            assertThat(http.request("PUT", "/v1/kv/cart/big", Map.of(), new byte[300_000])
                            .status())
                    .isEqualTo(401);
            Map<String, String> token = Map.of("Authorization", "bearer app-secret");
            assertThat(http.request("PUT", "/v1/kv/cart/big", token, new byte[3_000])
                            .status())
                    .isEqualTo(204);
        }
    }
}
