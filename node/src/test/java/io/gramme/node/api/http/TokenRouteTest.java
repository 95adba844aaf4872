package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.node.store.storage.engine.Restore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Access tokens that are created and revoked while two nodes run, their rate limits, and the audit log. */
class TokenRouteTest {
    private static final String TOKENS = "/v1/admin/tokens";

    private final SimHttpCluster cluster = SimHttpCluster.start(2, Map.of("replication.n", "2"));
    private String rootToken = "";

    private static Map<String, String> with(String token) {
        return token.isEmpty() ? Map.of() : Map.of("Authorization", "Bearer " + token);
    }

    private Response admin(int node, String token, String method, String target, String body) {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        return cluster.admin(node).request(method, target, with(token), bytes);
    }

    private Response data(int node, String token, String method, String target) {
        return cluster.data(node).request(method, target, with(token), "x".getBytes(StandardCharsets.UTF_8));
    }

    private String createToken(String body) {
        Response created = admin(0, rootToken, "POST", TOKENS, body);
        assertThat(created.status()).as(created.text()).isEqualTo(201);
        assertThat(created.json().path("pendingNodes")).isEmpty();
        return created.json().path("token").asText();
    }

    /** Creates the first token, after which every request needs one. */
    private void createRoot() {
        rootToken = createToken("{\"name\": \"root\", \"allow\": \"admin\"}");
    }

    /** Starts a watch on an absent key and checks that it is waiting. */
    private SimRequest beginWatch(String token, String key) {
        Map<String, String> headers = new HashMap<>(with(token));
        Response absent = cluster.data(1).request("GET", "/v1/kv/b/" + key, headers, new byte[0]);
        headers.put("If-None-Match", String.valueOf(absent.header("ETag")));
        headers.put("Prefer", "wait=30");
        SimRequest watch = cluster.data(1).begin("GET", "/v1/kv/b/" + key, headers, new byte[0]);
        cluster.run(Duration.ofMillis(500));
        assertThat(watch.isDone()).isFalse();
        return watch;
    }

    /** Returns the response of a watch that must end long before its 30 seconds are over. */
    private Response assertEndsEarly(SimRequest watch) {
        cluster.run(Duration.ofSeconds(5));
        assertThat(watch.isDone()).isTrue();
        return watch.response();
    }

    private List<JsonNode> auditEvents(int node) {
        List<JsonNode> events = new ArrayList<>();
        admin(node, rootToken, "GET", "/v1/admin/audit?since=1h", "")
                .json()
                .path("events")
                .forEach(events::add);
        return events;
    }

    private JsonNode lastEvent(int node, String prefix) {
        List<JsonNode> events = auditEvents(node);
        for (int i = events.size() - 1; i >= 0; i--) {
            if (events.get(i).path("what").asText().startsWith(prefix)) {
                return events.get(i);
            }
        }
        throw new AssertionError("no event " + prefix + " among " + events);
    }

    @Test
    void aPutThatReturnsTheSiblingsNeedsTheReadPermission() {
        createRoot();
        String writer = createToken("{\"name\": \"writer\", \"allow\": \"write\"}");
        String readWriter = createToken("{\"name\": \"both\", \"allow\": [\"read\", \"write\"]}");

        for (String target : List.of("/v1/kv/b/k", "/v1/items/b/k/1")) {
            assertThat(data(0, writer, "PUT", target).status()).isEqualTo(204);
            Response refused = data(0, writer, "PUT", target + "?returnbody=true");
            assertThat(refused.status()).as(refused.text()).isEqualTo(403);
            assertThat(refused.text()).contains("no permission to read");
            assertThat(data(0, readWriter, "PUT", target + "?returnbody=true")
                            .json()
                            .path("siblings"))
                    .as("the refused put stored nothing")
                    .hasSize(2);
        }
    }

    @Test
    void theFirstTokenEnablesAuthenticationAndMustBeAnAdminToken() {
        Response refused = admin(0, "", "POST", TOKENS, "{\"name\": \"app\", \"allow\": [\"read\", \"write\"]}");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.problemType()).isEqualTo("no-admin-left");
        Response bucketScoped =
                admin(0, "", "POST", TOKENS, "{\"name\": \"app\", \"allow\": \"admin\", \"buckets\": \"cart\"}");
        assertThat(bucketScoped.problemType()).isEqualTo("no-admin-left");

        SimRequest watch = beginWatch("", "first");
        Response created = admin(0, "", "POST", TOKENS, "{\"name\": \"root\", \"allow\": \"Admin\"}");
        assertThat(created.status()).isEqualTo(201);
        assertThat(created.json().path("notes").get(0).asText()).contains("every request now needs one");
        rootToken = created.json().path("token").asText();
        assertThat(rootToken).matches("gt_[A-Za-z0-9_-]{43}");
        assertThat(assertEndsEarly(watch).status()).isEqualTo(401);
        for (int node = 0; node < 2; node++) {
            assertThat(data(node, "", "GET", "/v1/kv/b/k").status()).isEqualTo(401);
            assertThat(admin(node, "", "GET", "/v1/admin/cluster", "").status()).isEqualTo(401);
            assertThat(admin(node, rootToken, "GET", "/v1/admin/cluster", "").status())
                    .isEqualTo(200);
        }
    }

    @Test
    void revocationAppliesToWatchesAndStreamsButNotToOtherTokens() {
        createRoot();
        String app = createToken("{\"name\": \"app\", \"allow\": [\"read\", \"write\"]}");
        String other = createToken("{\"name\": \"other\", \"allow\": [\"read\", \"write\"], \"buckets\": [\"b\"]}");
        SimHttpCluster.Port port = cluster.data(1);
        assertThat(port.request("PUT", "/v1/kv/b/k", with(app), new byte[1]).status())
                .isEqualTo(204);
        assertThat(port.request("GET", "/v1/kv/b/k", with(other), new byte[0]).status())
                .isEqualTo(200);
        assertThat(port.request("GET", "/v1/kv/c/k", with(other), new byte[0]).status())
                .isEqualTo(403);
        SimRequest revokedWatch = beginWatch(app, "watched");
        SimRequest otherWatch = beginWatch(other, "watched");
        assertThat(data(1, app, "GET", "/v1/kv/b/watched").status()).isEqualTo(404);
        SimStream stream = cluster.stream(1, "Bearer " + app);
        assertThat(stream.call("GET", "/v1/kv/b/k", "").status()).isEqualTo(200);
        Response revoked = admin(0, rootToken, "DELETE", TOKENS + "/app", "");
        assertThat(stream.call("GET", "/v1/kv/b/k", "").status()).isEqualTo(401);
        Fields ownToken = new Fields().add("authorization", "Bearer " + other);
        stream.send(new Frame.Request(3, "GET", "/v1/kv/b/k", ownToken, new byte[0]));
        assertThat(stream.awaitResponse(3).status())
                .as("a request's own token counts")
                .isEqualTo(200);

        assertThat(revoked.status()).as(revoked.text()).isEqualTo(200);
        Response refused = port.request("GET", "/v1/kv/b/k", with(app), new byte[0]);
        assertThat(refused.status()).isEqualTo(401);
        assertThat(refused.json().path("detail").asText()).isEqualTo("the token app was revoked");
        assertThat(assertEndsEarly(revokedWatch).status()).isEqualTo(401);
        assertThat(port.request("GET", "/v1/kv/b/k", with(other), new byte[0]).status())
                .isEqualTo(200);
        assertThat(otherWatch.isDone()).isFalse();
        data(0, other, "PUT", "/v1/kv/b/watched");
        assertThat(assertEndsEarly(otherWatch).status()).isEqualTo(200);
        assertThat(admin(1, rootToken, "DELETE", TOKENS + "/app", "").status()).isEqualTo(404);
        Response lastAdmin = admin(1, rootToken, "DELETE", TOKENS + "/root", "");
        assertThat(lastAdmin.problemType()).isEqualTo("no-admin-left");
    }

    @Test
    void theAdminPortEnforcesAndReportsATokensPermissions() {
        createRoot();
        String guest = createToken("{\"name\": \"guest\", \"allow\": [\"read\"], \"buckets\": [\"shop\"]}");
        JsonNode permissions = admin(0, guest, "GET", "/v1/whoami", "").json();
        assertThat(permissions.toString())
                .isEqualTo("{\"name\":\"guest\",\"open\":false,\"allow\":[\"read\"],\"buckets\":[\"shop\"]}");
        assertThat(admin(0, "", "GET", "/v1/whoami", "").status()).isEqualTo(401);
        assertThat(admin(0, "", "GET", "/ui/", "").status()).isEqualTo(200);
        assertThat(admin(0, "", "GET", "/v1/kv/shop/k", "").status()).isEqualTo(401);
        assertThat(admin(0, guest, "GET", "/v1/kv/shop/k", "").status()).isEqualTo(404);
        assertThat(admin(0, guest, "GET", "/v1/kv/b/k", "").status()).isEqualTo(403);
        assertThat(admin(0, guest, "PUT", "/v1/kv/shop/k", "x").status()).isEqualTo(403);
        assertThat(admin(0, guest, "PATCH", "/v1/buckets/shop", "{}").status()).isEqualTo(403);
        assertThat(admin(0, rootToken, "PUT", "/v1/kv/shop/k", "x").status())
                .as("the admin permission does not allow writes")
                .isEqualTo(403);
    }

    @Test
    void listsTokensWithoutTheirSecrets() {
        createRoot();
        createToken("{\"name\": \"other\", \"allow\": \"read\"}");
        createToken("{\"name\": \"ci\", \"allow\": \"write\", \"expires\": \"90d\", \"requests\": \"100/s\","
                + " \"bytes\": \"10MB/s\"}");
        List<JsonNode> tokens = new ArrayList<>();
        admin(1, rootToken, "GET", TOKENS, "").json().path("tokens").forEach(tokens::add);
        assertThat(tokens.stream().map(token -> token.path("name").asText()))
                .containsSubsequence("ci", "other", "root");
        JsonNode ci = tokens.get(0);
        assertThat(ci.path("requests").asText()).isEqualTo("100/s");
        assertThat(ci.path("bytes").asText()).isEqualTo("10MiB/s");
        assertThat(ci.path("createdBy").asText()).isEqualTo("root");
        assertThat(ci.path("state").asText()).isEqualTo("active");
        assertThat(ci.has("token")).isFalse();
        assertThat(tokens.get(tokens.size() - 1).has("lastUsed")).isTrue();
    }

    @Test
    void rejectsInvalidTokenRequests() {
        createRoot();
        Map<String, String> invalidBodies = Map.of(
                "{\"name\": \"x\"}", "allow is missing",
                "{\"name\": \"x y\", \"allow\": \"read\"}", "name must be",
                "{\"name\": \"x\", \"allow\": \"reed\"}", "allow contains the unknown permission \"reed\"",
                "{\"name\": \"x\", \"allow\": \"read\", \"expires\": \"90\"}", "expires must be",
                "{\"name\": \"x\", \"allow\": \"read\", \"requests\": \"fast\"}", "requests must be",
                "{\"name\": \"x\", \"allow\": \"read\", \"bytes\": \"1/s\"}", "bytes must be",
                "{\"name\": \"x\", \"allow\": \"read\", \"bucket\": \"b\"}", "no field bucket");
        for (Map.Entry<String, String> entry : invalidBodies.entrySet()) {
            Response response = admin(0, rootToken, "POST", TOKENS, entry.getKey());
            assertThat(response.status()).isEqualTo(400);
            assertThat(response.json().path("detail").asText()).contains(entry.getValue());
        }
    }

    @Test
    void rejectsAnExpiredToken() {
        createRoot();
        String shortLived = createToken("{\"name\": \"brief\", \"allow\": \"read\", \"expires\": \"1s\"}");
        cluster.await(
                "it has expired",
                () -> data(1, shortLived, "GET", "/v1/kv/b/k"),
                response -> response.status() == 401
                        && response.json().path("detail").asText().equals("the token brief has expired"));
    }

    @Test
    void aRateLimitedTokenReceivesRetryAfter() {
        createRoot();
        String requestLimited =
                createToken("{\"name\": \"slow\", \"allow\": [\"read\", \"write\"], \"requests\": \"2/s\"}");
        Response limited = null;
        for (int i = 0; i < 100 && (limited == null || limited.status() != 429); i++) {
            limited = data(1, requestLimited, "GET", "/v1/kv/b/slow");
        }
        assertThat(limited.status()).isEqualTo(429);
        assertThat(limited.problemType()).isEqualTo("rate-limited");
        assertThat(limited.header("Retry-After")).isEqualTo("1");
        assertThat(limited.json().path("outcome").asText()).isEqualTo("none");
        assertThat(limited.json().path("retryable").asBoolean()).isTrue();
        assertThat(data(1, rootToken, "GET", "/v1/kv/b/slow").status()).isEqualTo(404);
        cluster.await(
                "the rate limit admits requests again",
                () -> data(1, requestLimited, "GET", "/v1/kv/b/slow").status(),
                status -> status == 404);

        String byteLimited =
                createToken("{\"name\": \"narrow\", \"allow\": [\"read\", \"write\"], \"bytes\": \"64KiB/s\"}");
        byte[] large = new byte[300 << 10];
        assertThat(cluster.data(1)
                        .request("PUT", "/v1/kv/b/large", with(byteLimited), large)
                        .status())
                .isEqualTo(204);
        Response overLimit = data(1, byteLimited, "GET", "/v1/kv/b/slow");
        assertThat(overLimit.status()).isEqualTo(429);
        assertThat(Integer.parseInt(String.valueOf(overLimit.header("Retry-After"))))
                .isBetween(2, 4);
    }

    @Test
    void theExecutingNodeAuditsEachChangeOnce() {
        createRoot();
        createToken("{\"name\": \"ci\", \"allow\": \"write\"}");
        admin(1, rootToken, "DELETE", TOKENS + "/root", "");
        Map<String, String> spoofed = new HashMap<>(with(rootToken));
        spoofed.put("X-Forwarded-For", "10.9.9.9");
        spoofed.put("Gramme-Asked-By", "another");
        byte[] emptyBody = new byte[0];
        assertThat(cluster.admin(0)
                        .request("POST", "/v1/admin/repair?node=n2", spoofed, emptyBody)
                        .status())
                .isEqualTo(202);
        JsonNode repair = lastEvent(1, "repair");
        assertThat(repair.path("who").asText()).isEqualTo("root");
        assertThat(repair.path("from").asText()).isEqualTo("127.0.0.1");
        assertThat(repair.path("node").asText()).isEqualTo("n2");
        assertThat(auditEvents(0))
                .noneMatch(event -> event.path("what").asText().startsWith("repair"));

        cluster.data(1)
                .request("PATCH", "/v1/buckets/b%20c", with(rootToken), "{\"r\": 1}".getBytes(StandardCharsets.UTF_8));
        assertThat(lastEvent(1, "bucket set").path("what").asText()).isEqualTo("bucket set b c r=1");
        admin(0, rootToken, "POST", "/v1/admin/plan/weight", "{\"node\": \"n2\", \"weight\": 2}");
        String planEtag =
                String.valueOf(admin(0, rootToken, "GET", "/v1/admin/plan", "").header("ETag"));
        Map<String, String> commitHeaders = new HashMap<>(with(rootToken));
        commitHeaders.put("If-Match", planEtag);
        cluster.admin(0).request("POST", "/v1/admin/plan/commit", commitHeaders, emptyBody);
        assertThat(lastEvent(0, "plan commit").path("what").asText())
                .startsWith("plan commit (")
                .contains("n2");
        assertThat(lastEvent(0, "token create ci").path("outcome").asText()).isEqualTo("done");
        assertThat(auditEvents(0).toString()).doesNotContain(rootToken).doesNotContain("gt_");
        JsonNode refused = lastEvent(1, "token revoke root");
        assertThat(refused.path("outcome").asText()).isEqualTo("failed");
        assertThat(refused.path("why").asText()).startsWith("no-admin-left: ");
    }

    @Test
    void auditsABoundedNumberOfRejectedAttempts() {
        createRoot();
        for (int i = 0; i < 40; i++) {
            assertThat(admin(1, "gt_guessed", "POST", "/v1/admin/drain", "").status())
                    .isEqualTo(401);
        }
        List<JsonNode> refused = auditEvents(1).stream()
                .filter(event -> event.path("what").asText().equals("node drain"))
                .toList();
        assertThat(refused).hasSizeBetween(1, 10);
        assertThat(refused.get(0).path("outcome").asText()).isEqualTo("refused");
        assertThat(refused.get(0).path("who").asText()).isEqualTo("anyone");
    }

    @Test
    void tokensAndAuditEventsSurviveARestart() {
        createRoot();
        admin(1, rootToken, "POST", "/v1/admin/repair", "");
        int countBefore = auditEvents(1).size();
        assertThat(countBefore).isPositive();
        cluster.nodes().stop(1);
        cluster.startNodes(1);
        cluster.await(
                "the node has loaded its tokens",
                () -> admin(1, rootToken, "GET", TOKENS, "").status(),
                status -> status == 200);
        assertThat(admin(1, "", "GET", TOKENS, "").status()).isEqualTo(401);
        assertThat(auditEvents(1)).hasSize(countBefore);
    }

    @Test
    void auditsARestoreFromASnapshot() throws IOException {
        createRoot();
        cluster.nodes().stop(1);
        Restore.markRestored(cluster.nodes().disk(1));
        cluster.startNodes(1);
        cluster.await(
                "the restore is audited",
                () -> admin(1, rootToken, "GET", "/v1/admin/audit", "").text(),
                text -> text.contains("\"what\":\"snapshot restore\""));
    }

    @Test
    void aTokenGivenInPlaceOfItsNameIsNotRecorded() {
        createRoot();
        Response refused = admin(0, rootToken, "DELETE", TOKENS + "/" + rootToken, "");
        assertThat(refused.json().path("detail").asText()).startsWith("there is no token *** on this node");
        assertThat(auditEvents(0).toString()).contains("no-such-token").doesNotContain(rootToken);
    }

    @Test
    void aTokenInAQueryIsNotRecorded() {
        createRoot();
        admin(0, "", "DELETE", "/v1/admin/plan?access_token=canary&cancel=true", "");
        assertThat(auditEvents(0).toString())
                .contains("access_token=*** cancel=true")
                .doesNotContain("canary");
    }
}
