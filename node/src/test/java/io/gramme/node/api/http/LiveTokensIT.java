package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.node.app.Awaiting;
import io.gramme.node.app.LiveCluster;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.nio.NioFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Tokens that are made and revoked while two nodes run, their limits, and who did what. The cluster is open at first. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LiveTokensIT {
    private static final String TOKENS = "/v1/admin/tokens";

    private static LiveCluster cluster;
    private static String root = "";

    @BeforeAll
    static void start() throws Exception {
        cluster = LiveCluster.start(2, Map.of("replication.n", "2"));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static Map<String, String> with(String token) {
        return token.isEmpty() ? Map.of() : Map.of("Authorization", "Bearer " + token);
    }

    private static Response admin(int node, String token, String method, String target, String body)
            throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        return RawHttp.once(cluster.adminPort(node), method, target, with(token), bytes);
    }

    private static Response data(int node, String token, String method, String target) throws IOException {
        return RawHttp.once(cluster.dataPort(node), method, target, with(token), "x".getBytes(StandardCharsets.UTF_8));
    }

    private static String create(String wish) throws IOException {
        Response made = admin(0, root, "POST", TOKENS, wish);
        assertThat(made.status()).as(made.text()).isEqualTo(201);
        assertThat(made.json().path("pendingNodes")).isEmpty();
        return made.json().path("token").asText();
    }

    private static List<JsonNode> audit(int node) throws IOException {
        List<JsonNode> events = new ArrayList<>();
        admin(node, root, "GET", "/v1/admin/audit?since=1h", "")
                .json()
                .path("events")
                .forEach(events::add);
        return events;
    }

    private static JsonNode last(int node, String what) throws IOException {
        List<JsonNode> events = audit(node);
        for (int i = events.size() - 1; i >= 0; i--) {
            if (events.get(i).path("what").asText().startsWith(what)) {
                return events.get(i);
            }
        }
        throw new AssertionError("no event " + what + " among " + events);
    }

    @Test
    @Order(1)
    void theFirstTokenClosesTheClusterSoItHasToAdminister() throws Exception {
        Response refused = admin(0, "", "POST", TOKENS, "{\"name\": \"app\", \"allow\": [\"read\", \"write\"]}");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.problem()).isEqualTo("no-admin-left");
        Response part =
                admin(0, "", "POST", TOKENS, "{\"name\": \"app\", \"allow\": \"admin\", \"buckets\": \"cart\"}");
        assertThat(part.problem()).isEqualTo("no-admin-left");

        CompletableFuture<Response> watch = watching("", "first");
        try (RawHttp events = new RawHttp(cluster.adminPort(1))) {
            events.write(("GET /v1/admin/events HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            Response made = admin(0, "", "POST", TOKENS, "{\"name\": \"root\", \"allow\": \"Admin\"}");
            assertThat(made.status()).isEqualTo(201);
            assertThat(made.json().path("notes").get(0).asText()).contains("every request now needs one");
            root = made.json().path("token").asText();
            assertThat(root).matches("gt_[A-Za-z0-9_-]{43}");
            assertThat(watch.get(5, TimeUnit.SECONDS).status()).isEqualTo(401);
            assertThat(events.read(false).text()).as("the stream ended").contains("id: ");
        }
        for (int node = 0; node < 2; node++) {
            assertThat(data(node, "", "GET", "/v1/kv/b/k").status()).isEqualTo(401);
            assertThat(admin(node, "", "GET", "/v1/admin/cluster", "").status()).isEqualTo(401);
            assertThat(admin(node, root, "GET", "/v1/admin/cluster", "").status())
                    .isEqualTo(200);
        }
    }

    private static CompletableFuture<Response> watching(String token, String key) {
        return CompletableFuture.supplyAsync(() -> {
            try (RawHttp http = new RawHttp(cluster.dataPort(1))) {
                Map<String, String> headers = new HashMap<>(with(token));
                Response absent = http.request("GET", "/v1/kv/b/" + key, headers, new byte[0]);
                headers.put("If-None-Match", String.valueOf(absent.header("ETag")));
                headers.put("Prefer", "wait=30");
                return http.request("GET", "/v1/kv/b/" + key, headers, new byte[0]);
            } catch (IOException fault) {
                throw new AssertionError(fault);
            }
        });
    }

    @Test
    @Order(2)
    void aRevokedTokenStopsEverywhereAlsoOnOpenConnectionsAndNoOtherDoes() throws Exception {
        String app = create("{\"name\": \"app\", \"allow\": [\"read\", \"write\"]}");
        String other = create("{\"name\": \"other\", \"allow\": [\"read\", \"write\"], \"buckets\": [\"b\"]}");
        try (RawHttp one = new RawHttp(cluster.dataPort(1));
                RawHttp two = new RawHttp(cluster.dataPort(1))) {
            assertThat(one.request("PUT", "/v1/kv/b/k", with(app), new byte[1]).status())
                    .isEqualTo(204);
            assertThat(two.request("GET", "/v1/kv/b/k", with(other), new byte[0])
                            .status())
                    .isEqualTo(200);
            assertThat(two.request("GET", "/v1/kv/c/k", with(other), new byte[0])
                            .status())
                    .isEqualTo(403);
            CompletableFuture<Response> ends = watching(app, "watched");
            CompletableFuture<Response> goesOn = watching(other, "watched");
            assertThat(data(1, app, "GET", "/v1/kv/b/watched").status()).isEqualTo(404);
            String header = "Authorization: Bearer " + app + "\r\n";
            RawStream stream = new RawStream(RawStream.plain(cluster.dataPort(1), 0), header, new byte[0]);
            assertThat(stream.ask("GET", "/v1/kv/b/k", "").status()).isEqualTo(200);
            Response revoked = admin(0, root, "DELETE", TOKENS + "/app", "");
            assertThat(stream.ask("GET", "/v1/kv/b/k", "").status()).isEqualTo(401);
            Fields own = new Fields().add("authorization", "Bearer " + other);
            stream.send(new Frame.Request(3, "GET", "/v1/kv/b/k", own, new byte[0]));
            assertThat(stream.answer(3).status())
                    .as("a request's own token counts")
                    .isEqualTo(200);
            stream.close();
            assertThat(revoked.status()).as(revoked.text()).isEqualTo(200);
            Response refused = one.request("GET", "/v1/kv/b/k", with(app), new byte[0]);
            assertThat(refused.status()).isEqualTo(401);
            assertThat(refused.json().path("detail").asText()).isEqualTo("the token app was revoked");
            assertThat(ends.get(5, TimeUnit.SECONDS).status()).isEqualTo(401);
            assertThat(two.request("GET", "/v1/kv/b/k", with(other), new byte[0])
                            .status())
                    .isEqualTo(200);
            assertThat(goesOn.isDone()).isFalse();
            data(0, other, "PUT", "/v1/kv/b/watched");
            assertThat(goesOn.get(5, TimeUnit.SECONDS).status()).isEqualTo(200);
        }
        assertThat(admin(1, root, "DELETE", TOKENS + "/app", "").status()).isEqualTo(404);
        Response last = admin(1, root, "DELETE", TOKENS + "/root", "");
        assertThat(last.problem()).isEqualTo("no-admin-left");
    }

    @Test
    @Order(2)
    void theConsolesPortGivesATokenItsOwnRightsToKeysAndTellsThem() throws Exception {
        String guest = create("{\"name\": \"guest\", \"allow\": [\"read\"], \"buckets\": [\"shop\"]}");
        JsonNode rights = admin(0, guest, "GET", "/v1/whoami", "").json();
        assertThat(rights.toString())
                .isEqualTo("{\"name\":\"guest\",\"open\":false,\"allow\":[\"read\"],\"buckets\":[\"shop\"]}");
        assertThat(admin(0, "", "GET", "/v1/whoami", "").status()).isEqualTo(401);
        assertThat(admin(0, "", "GET", "/ui/", "").status()).isEqualTo(200);
        assertThat(admin(0, "", "GET", "/v1/kv/shop/k", "").status()).isEqualTo(401);
        assertThat(admin(0, guest, "GET", "/v1/kv/shop/k", "").status()).isEqualTo(404);
        assertThat(admin(0, guest, "GET", "/v1/kv/b/k", "").status()).isEqualTo(403);
        assertThat(admin(0, guest, "PUT", "/v1/kv/shop/k", "x").status()).isEqualTo(403);
        assertThat(admin(0, guest, "PATCH", "/v1/buckets/shop", "{}").status()).isEqualTo(403);
        assertThat(admin(0, root, "PUT", "/v1/kv/shop/k", "x").status())
                .as("who administers writes no values")
                .isEqualTo(403);
    }

    @Test
    @Order(3)
    void aListSaysWhatEachIsGoodFor() throws Exception {
        create("{\"name\": \"ci\", \"allow\": \"write\", \"expires\": \"90d\", \"requests\": \"100/s\","
                + " \"bytes\": \"10MB/s\"}");
        List<JsonNode> tokens = new ArrayList<>();
        admin(1, root, "GET", TOKENS, "").json().path("tokens").forEach(tokens::add);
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
    @Order(4)
    void badWishesAreRefusedWithTheCause() throws Exception {
        Map<String, String> wrong = Map.of(
                "{\"name\": \"x\"}", "allow is missing",
                "{\"name\": \"x y\", \"allow\": \"read\"}", "name must be",
                "{\"name\": \"x\", \"allow\": \"reed\"}", "allow contains the unknown permission \"reed\"",
                "{\"name\": \"x\", \"allow\": \"read\", \"expires\": \"90\"}", "expires must be",
                "{\"name\": \"x\", \"allow\": \"read\", \"requests\": \"fast\"}", "requests must be",
                "{\"name\": \"x\", \"allow\": \"read\", \"bytes\": \"1/s\"}", "bytes must be",
                "{\"name\": \"x\", \"allow\": \"read\", \"bucket\": \"b\"}", "no field bucket");
        for (Map.Entry<String, String> one : wrong.entrySet()) {
            Response answer = admin(0, root, "POST", TOKENS, one.getKey());
            assertThat(answer.status()).isEqualTo(400);
            assertThat(answer.json().path("detail").asText()).contains(one.getValue());
        }
    }

    @Test
    @Order(5)
    void anExpiredTokenSaysSo() throws Exception {
        String brief = create("{\"name\": \"brief\", \"allow\": \"read\", \"expires\": \"1s\"}");
        Awaiting.until(
                "it has expired",
                Duration.ofSeconds(10),
                () -> data(1, brief, "GET", "/v1/kv/b/k"),
                answer -> answer.status() == 401
                        && answer.json().path("detail").asText().equals("the token brief has expired"));
    }

    @Test
    @Order(6)
    void beyondItsLimitsATokenIsToldWhenThereIsMore() throws Exception {
        String slow = create("{\"name\": \"slow\", \"allow\": [\"read\", \"write\"], \"requests\": \"2/s\"}");
        Response limited = null;
        for (int i = 0; i < 100 && (limited == null || limited.status() != 429); i++) {
            limited = data(1, slow, "GET", "/v1/kv/b/slow");
        }
        assertThat(limited.status()).isEqualTo(429);
        assertThat(limited.problem()).isEqualTo("rate-limited");
        assertThat(limited.header("Retry-After")).isEqualTo("1");
        assertThat(limited.json().path("outcome").asText()).isEqualTo("none");
        assertThat(limited.json().path("retryable").asBoolean()).isTrue();
        assertThat(data(1, root, "GET", "/v1/kv/b/slow").status()).isEqualTo(404);
        Awaiting.until(
                "there is more",
                Duration.ofSeconds(10),
                () -> data(1, slow, "GET", "/v1/kv/b/slow").status(),
                status -> status == 404);

        String narrow = create("{\"name\": \"narrow\", \"allow\": [\"read\", \"write\"], \"bytes\": \"64KiB/s\"}");
        byte[] large = new byte[300 << 10];
        assertThat(RawHttp.once(cluster.dataPort(1), "PUT", "/v1/kv/b/large", with(narrow), large)
                        .status())
                .isEqualTo(204);
        Response debt = data(1, narrow, "GET", "/v1/kv/b/slow");
        assertThat(debt.status()).isEqualTo(429);
        assertThat(Integer.parseInt(String.valueOf(debt.header("Retry-After")))).isBetween(2, 4);
    }

    @Test
    @Order(7)
    void whoChangedWhatIsToldOnceByTheNodeThatDidIt() throws Exception {
        Map<String, String> disguised = new HashMap<>(with(root));
        disguised.put("X-Forwarded-For", "10.9.9.9");
        disguised.put("Gramme-Asked-By", "somebody");
        byte[] none = new byte[0];
        assertThat(RawHttp.once(cluster.adminPort(0), "POST", "/v1/admin/repair?node=n2", disguised, none)
                        .status())
                .isEqualTo(202);
        JsonNode repair = last(1, "repair");
        assertThat(repair.path("who").asText()).isEqualTo("root");
        assertThat(repair.path("from").asText()).isEqualTo("127.0.0.1");
        assertThat(repair.path("node").asText()).isEqualTo("n2");
        assertThat(audit(0)).noneMatch(event -> event.path("what").asText().startsWith("repair"));

        RawHttp.once(
                cluster.dataPort(1),
                "PATCH",
                "/v1/buckets/b%20c",
                with(root),
                "{\"r\": 1}".getBytes(StandardCharsets.UTF_8));
        assertThat(last(1, "bucket set").path("what").asText()).isEqualTo("bucket set b c r=1");
        admin(0, root, "POST", "/v1/admin/plan/weight", "{\"node\": \"n2\", \"weight\": 2}");
        String plan = String.valueOf(admin(0, root, "GET", "/v1/admin/plan", "").header("ETag"));
        Map<String, String> committing = new HashMap<>(with(root));
        committing.put("If-Match", plan);
        RawHttp.once(cluster.adminPort(0), "POST", "/v1/admin/plan/commit", committing, none);
        assertThat(last(0, "plan commit").path("what").asText())
                .startsWith("plan commit (")
                .contains("n2");
        assertThat(last(0, "token create ci").path("outcome").asText()).isEqualTo("done");
        assertThat(audit(0).toString()).doesNotContain(root).doesNotContain("gt_");
        JsonNode refused = last(1, "token revoke root");
        assertThat(refused.path("outcome").asText()).isEqualTo("failed");
        assertThat(refused.path("why").asText()).startsWith("no-admin-left: ");
    }

    @Test
    @Order(8)
    void attemptsOfWhoMayNotAreToldWithABound() throws Exception {
        for (int i = 0; i < 40; i++) {
            assertThat(admin(1, "gt_guessed", "POST", "/v1/admin/drain", "").status())
                    .isEqualTo(401);
        }
        List<JsonNode> refused = audit(1).stream()
                .filter(event -> event.path("what").asText().equals("node drain"))
                .toList();
        assertThat(refused).hasSizeBetween(1, 10);
        assertThat(refused.get(0).path("outcome").asText()).isEqualTo("refused");
        assertThat(refused.get(0).path("who").asText()).isEqualTo("anyone");
    }

    @Test
    @Order(9)
    void tokensAndEventsOutliveARestart() throws Exception {
        int before = audit(1).size();
        cluster.stop(1);
        cluster.startAgain(1);
        Awaiting.until(
                "it knows its tokens",
                Duration.ofSeconds(10),
                () -> admin(1, root, "GET", TOKENS, "").status(),
                status -> status == 200);
        assertThat(admin(1, "", "GET", TOKENS, "").status()).isEqualTo(401);
        assertThat(audit(1)).hasSize(before);
    }

    @Test
    @Order(10)
    void aDirectoryThatWasMadeFromASnapshotSaysSo() throws Exception {
        String directory = "";
        for (JsonNode setting :
                admin(1, root, "GET", "/v1/admin/config", "").json().path("settings")) {
            directory = setting.path("key").asText().equals("node.dataDir")
                    ? setting.path("value").asText()
                    : directory;
        }
        cluster.stop(1);
        new DurableCell(new NioFiles(Path.of(directory)), "", "RESTORED").write(new byte[] {1});
        cluster.startAgain(1);
        Awaiting.until(
                "it is told",
                Duration.ofSeconds(10),
                () -> admin(1, root, "GET", "/v1/admin/audit", "").text(),
                text -> text.contains("\"what\":\"snapshot restore\""));
    }
}
