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

    private static String token(String name, String allow, String more) throws Exception {
        return "  - {name: " + name + ", hash: \"sha256:" + hash(name) + "\", allow: " + allow + more + "}\n";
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

    private static int data(String tokenName, String method, String target) throws IOException {
        return status(cluster.dataPort(0), tokenName, method, target);
    }

    private static int admin(String tokenName, String method, String target) throws IOException {
        return status(cluster.adminPort(0), tokenName, method, target);
    }

    @Test
    void aMissingOrWrongTokenGets401WithAChallenge() throws IOException {
        Response none = send(cluster.dataPort(0), "", "GET", "/v1/kv/cart/k");
        assertThat(none.status()).isEqualTo(401);
        assertThat(none.header("WWW-Authenticate")).isEqualTo("Bearer realm=\"gramme\"");
        assertThat(none.problem()).isEqualTo("unauthorized");
        assertThat(none.json().path("outcome").asText()).isEqualTo("none");
        Response wrong = send(cluster.dataPort(0), "stranger", "PUT", "/v1/kv/cart/k");
        assertThat(wrong.status()).isEqualTo(401);
        assertThat(wrong.header("WWW-Authenticate")).contains("invalid_token");
        assertThat(admin("", "GET", "/v1/admin/cluster")).isEqualTo(401);
        assertThat(admin("", "GET", "/metrics")).isEqualTo(401);
        assertThat(data("", "GET", "/v1/ring")).isEqualTo(401);
        Map<String, String> basic = Map.of("Authorization", "Basic YXBwOmFwcA==");
        assertThat(RawHttp.once(cluster.dataPort(0), "GET", "/v1/kv/cart/k", basic, new byte[0])
                        .status())
                .isEqualTo(401);
    }

    @Test
    void logsAndThreadsNeedTheAdminPermission() throws IOException {
        for (String inside : new String[] {"/v1/admin/log", "/v1/admin/threads", "/v1/admin/threads?node=n1"}) {
            assertThat(admin("", "GET", inside)).isEqualTo(401);
            assertThat(admin("reader", "GET", inside)).isEqualTo(403);
            assertThat(admin("root", "GET", inside)).isEqualTo(200);
        }
    }

    /** {@code gramme debug bundle} collects these responses, except for those whose purpose is to list keys. */
    @Test
    void adminResponsesLeakNoSecretsOrKeys() throws Exception {
        assertThat(data("app", "PUT", "/v1/kv/cart/marked-key")).isLessThan(300);
        assertThat(data("app", "GET", "/v1/kv/cart/marked-key")).isEqualTo(200);
        assertThat(admin("stranger", "GET", "/v1/admin/log")).isEqualTo(401);
        int good = 0;
        Set<String> naming = Set.of("/v1/admin/slow", "/v1/admin/top/keys");
        assertThat(cluster.adminPaths(0)).containsAll(naming);
        for (String path : cluster.adminPaths(0)) {
            Response response = send(cluster.adminPort(0), "root", "GET", path);
            good += response.status() == 200 ? 1 : 0;
            assertThat(response.text())
                    .as(path)
                    .doesNotContain(CLUSTER_SECRET, "root-secret", "stranger-secret", hash("root"))
                    .matches(text -> naming.contains(path) || !text.contains("marked-key"), "names no key");
        }
        assertThat(good).isGreaterThan(15);
    }

    @Test
    void probesNeedNoTokenAndMetricsAcceptAny() throws IOException {
        assertThat(admin("", "GET", "/health/live")).isEqualTo(200);
        assertThat(admin("", "GET", "/health/ready")).isEqualTo(200);
        assertThat(admin("", "GET", "/version")).isEqualTo(200);
        assertThat(admin("app", "GET", "/metrics")).isEqualTo(200);
    }

    /** Any token may read metrics, also through another node. */
    @Test
    void metricsNameBucketsOnlyForTokensThatReadAllBuckets() throws IOException {
        assertThat(data("app", "PUT", "/v1/kv/cart/counted")).isEqualTo(204);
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
        assertThat(data("app", "PUT", "/v1/kv/cart/k")).isEqualTo(204);
        assertThat(data("app", "GET", "/v1/kv/cart/k")).isEqualTo(200);
        assertThat(data("app", "GET", "/v1/kv/c%61rt/k"))
                .as("decoded before it is compared")
                .isEqualTo(200);
        assertThat(data("app", "PUT", "/v1/kv/other/k")).isEqualTo(403);
        assertThat(data("app", "GET", "/v1/kv/other/k")).isEqualTo(403);
        assertThat(data("app", "POST", "/v1/kv/other")).isEqualTo(403);
        assertThat(data("app", "GET", "/v1/locate/other/k")).isEqualTo(403);
        assertThat(data("app", "GET", "/v1/locate/cart/k")).isEqualTo(200);
        assertThat(data("app", "GET", "/v1/ring")).isEqualTo(200);
    }

    @Test
    void writeAndAdminPermissionsAreSeparate() throws IOException {
        assertThat(data("reader", "PUT", "/v1/kv/cart/k")).isEqualTo(403);
        assertThat(data("reader", "DELETE", "/v1/kv/cart/k?force=true")).isEqualTo(403);
        assertThat(data("reader", "GET", "/v1/kv/any/k")).isEqualTo(404);
        assertThat(data("app", "PUT", "/v1/buckets/cart")).isEqualTo(403);
        assertThat(data("root", "PUT", "/v1/kv/cart/k"))
                .as("administration is no writing")
                .isEqualTo(403);
        assertThat(data("root", "GET", "/v1/kv/any/k")).isEqualTo(404);
    }

    @Test
    void clusterAdministrationNeedsATokenForAllBuckets() throws IOException {
        assertThat(admin("reader", "GET", "/v1/admin/cluster")).isEqualTo(200);
        assertThat(admin("root", "GET", "/v1/admin/cluster")).isEqualTo(200);
        for (String path : new String[] {"cluster", "slow", "top/keys", "top/buckets", "objectives"}) {
            assertThat(admin("app", "GET", "/v1/admin/" + path)).as(path).isEqualTo(403);
        }
        assertThat(admin("keeper", "GET", "/v1/admin/explain/cart/k")).isEqualTo(403);
        assertThat(admin("reader", "DELETE", "/v1/admin/tasks/none")).isEqualTo(403);
        assertThat(admin("root", "DELETE", "/v1/admin/tasks/none")).isEqualTo(404);
        assertThat(data("keeper", "PUT", "/v1/buckets/cart")).isIn(200, 201);
        assertThat(data("keeper", "PUT", "/v1/buckets/other")).isEqualTo(403);
        assertThat(send(cluster.dataPort(0), "app", "GET", "/v1/buckets").json().path("buckets"))
                .hasSizeLessThanOrEqualTo(1);
    }

    /** The receiving node checks the token. The node that it forwards the request to does not see it. */
    @Test
    void aForwardedRequestNeedsTheSameToken() throws IOException {
        assertThat(admin("", "POST", "/v1/admin/drain?node=n2")).isEqualTo(401);
        assertThat(admin("reader", "POST", "/v1/admin/drain?node=n2")).isEqualTo(403);
        assertThat(admin("app", "GET", "/v1/admin/cluster?node=n2")).isEqualTo(403);
        assertThat(admin("root", "POST", "/v1/admin/drain?node=n2")).isEqualTo(404);
        assertThat(admin("", "GET", "/metrics?node=n2")).isEqualTo(401);
        assertThat(send(cluster.adminPort(0), "app", "GET", "/v1/whoami?node=n2")
                        .text())
                .as("only the node that is asked knows the token")
                .contains("\"buckets\":[\"cart\"]");
    }

    @Test
    void aRefusedBodyLeavesTheConnectionUsable() throws IOException {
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
