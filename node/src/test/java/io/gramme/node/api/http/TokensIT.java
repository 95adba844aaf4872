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

/** Who may do what, on one node with three tokens. */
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

    private static int status(int port, String who, String method, String target) throws IOException {
        return answer(port, who, method, target).status();
    }

    private static Response answer(int port, String who, String method, String target) throws IOException {
        Map<String, String> headers = who.isEmpty() ? Map.of() : Map.of("Authorization", "Bearer " + who + "-secret");
        byte[] body = method.equals("PUT") || method.equals("PATCH") ? "{}".getBytes() : new byte[0];
        return RawHttp.once(port, method, target, headers, body);
    }

    private static int data(String who, String method, String target) throws IOException {
        return status(cluster.dataPort(0), who, method, target);
    }

    private static int admin(String who, String method, String target) throws IOException {
        return status(cluster.adminPort(0), who, method, target);
    }

    @Test
    void withoutATokenOrWithAWrongOneTheAnswerIs401AndSaysHow() throws IOException {
        Response none = answer(cluster.dataPort(0), "", "GET", "/v1/kv/cart/k");
        assertThat(none.status()).isEqualTo(401);
        assertThat(none.header("WWW-Authenticate")).isEqualTo("Bearer realm=\"gramme\"");
        assertThat(none.problem()).isEqualTo("unauthorized");
        assertThat(none.json().path("outcome").asText()).isEqualTo("none");
        Response wrong = answer(cluster.dataPort(0), "nobody", "PUT", "/v1/kv/cart/k");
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
    void whatAProcessDoesInsideIsForAdministrators() throws IOException {
        for (String inside : new String[] {"/v1/admin/log", "/v1/admin/threads", "/v1/admin/threads?node=n1"}) {
            assertThat(admin("", "GET", inside)).isEqualTo(401);
            assertThat(admin("reader", "GET", inside)).isEqualTo(403);
            assertThat(admin("root", "GET", inside)).isEqualTo(200);
        }
    }

    /** Of these answers gramme debug bundle is made, but for those that are asked for keys. */
    @Test
    void nothingThatOperatorsReadHoldsASecretOrAKey() throws Exception {
        assertThat(data("app", "PUT", "/v1/kv/cart/marked-key")).isLessThan(300);
        assertThat(data("app", "GET", "/v1/kv/cart/marked-key")).isEqualTo(200);
        assertThat(admin("nobody", "GET", "/v1/admin/log")).isEqualTo(401);
        int good = 0;
        Set<String> naming = Set.of("/v1/admin/slow", "/v1/admin/top/keys");
        assertThat(cluster.adminPaths(0)).containsAll(naming);
        for (String path : cluster.adminPaths(0)) {
            Response answer = answer(cluster.adminPort(0), "root", "GET", path);
            good += answer.status() == 200 ? 1 : 0;
            assertThat(answer.text())
                    .as(path)
                    .doesNotContain(CLUSTER_SECRET, "root-secret", "nobody-secret", hash("root"))
                    .matches(text -> naming.contains(path) || !text.contains("marked-key"), "names no key");
        }
        assertThat(good).isGreaterThan(15);
    }

    @Test
    void whatMonitorsNeedIsOpen() throws IOException {
        assertThat(admin("", "GET", "/health/live")).isEqualTo(200);
        assertThat(admin("", "GET", "/health/ready")).isEqualTo(200);
        assertThat(admin("", "GET", "/version")).isEqualTo(200);
        assertThat(admin("app", "GET", "/metrics")).isEqualTo(200);
    }

    /** Metrics take any token, also by way of another node. */
    @Test
    void metricsNameBucketsToThoseWhoMayReadAll() throws IOException {
        assertThat(data("app", "PUT", "/v1/kv/cart/counted")).isEqualTo(204);
        for (String path : new String[] {"/metrics", "/metrics?node=n1"}) {
            assertThat(answer(cluster.adminPort(0), "reader", "GET", path).text())
                    .contains("bucket=\"cart\"");
            assertThat(answer(cluster.adminPort(0), "app", "GET", path).text())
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
    void readingIsNotWritingAndWritingIsNotAdministering() throws IOException {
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
    void administrationOfTheClusterTakesATokenForAllBuckets() throws IOException {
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
        assertThat(answer(cluster.dataPort(0), "app", "GET", "/v1/buckets")
                        .json()
                        .path("buckets"))
                .hasSizeLessThanOrEqualTo(1);
    }

    /** The check is made where a request comes in: the node it is passed on to sees no token. */
    @Test
    void whatIsMeantForAnotherNodeTakesTheSameToken() throws IOException {
        assertThat(admin("", "POST", "/v1/admin/drain?node=n2")).isEqualTo(401);
        assertThat(admin("reader", "POST", "/v1/admin/drain?node=n2")).isEqualTo(403);
        assertThat(admin("app", "GET", "/v1/admin/cluster?node=n2")).isEqualTo(403);
        assertThat(admin("root", "POST", "/v1/admin/drain?node=n2")).isEqualTo(404);
        assertThat(admin("", "GET", "/metrics?node=n2")).isEqualTo(401);
        assertThat(answer(cluster.adminPort(0), "app", "GET", "/v1/whoami?node=n2")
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
