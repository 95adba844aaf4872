package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The routes for a single value: headers, representations and conditions. */
class KvRouteTest {
    private static final String SIBLINGS_TYPE = "application/vnd.gramme.siblings+json";

    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    private Response send(String method, String key, Map<String, String> headers, String body) {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        return cluster.data(0).request(method, "/v1/kv/values/" + key, headers, bytes);
    }

    private Response put(String key, String body) {
        return send("PUT", key, Map.of("Content-Type", "text/plain"), body);
    }

    private Response get(String key, Map<String, String> headers) {
        return send("GET", key, headers, "");
    }

    @Test
    void reportsDurabilityAndVersionInHeaders() {
        Response put = put("told", "v");
        assertThat(put.status()).isEqualTo(204);
        assertThat(put.header("Gramme-Durable")).matches("[23]; owners=[23]; hinted=0");
        assertThat(put.header("Gramme-Replies")).matches("[23]/3");
        assertThat(put.header("Gramme-Context")).isNotEmpty();
        assertThat(put.header("ETag")).matches("\"[0-9a-f]{16}\"");
        Response response = get("told", Map.of());
        assertThat(response.text()).isEqualTo("v");
        assertThat(response.header("Content-Type")).isEqualTo("text/plain");
        assertThat(response.header("ETag")).isEqualTo(put.header("ETag"));
        assertThat(response.header("Gramme-Siblings")).isEqualTo("1");
        assertThat(response.header("Gramme-Ring-Epoch")).isEqualTo("1");
        assertThat(response.header("Gramme-Request-Id")).matches("[0-9a-f]{16}");
        assertThat(response.header("Last-Modified")).endsWith("GMT");
        assertThat(response.header("Vary")).isEqualTo("Accept");
        Response head = send("HEAD", "told", Map.of(), "");
        assertThat(head.status()).isEqualTo(200);
        assertThat(head.header("Content-Length")).isEqualTo("1");
        assertThat(head.header("Gramme-Context")).isEqualTo(response.header("Gramme-Context"));
    }

    @Test
    void preservesMetadataTypesAndUnusualKeys() {
        for (String key : new String[] {".", "..", "%2F", "a%2Fb", "%FF%00", "%", "%C3%A9"}) {
            if (key.equals("%")) {
                assertThat(send("PUT", key, Map.of(), "x").problemType()).isEqualTo("invalid-parameter");
                continue;
            }
            Map<String, String> headers = Map.of("Content-Type", "image/x-odd", "Gramme-Meta-Colour", "red, blue");
            assertThat(send("PUT", key, headers, "v " + key).status()).isEqualTo(204);
            Response response = get(key, Map.of());
            assertThat(response.text()).isEqualTo("v " + key);
            assertThat(response.header("Content-Type")).isEqualTo("image/x-odd");
            assertThat(response.header("Gramme-Meta-Colour")).isEqualTo("red, blue");
        }
    }

    @Test
    void showsConcurrentWritesAsSiblingsAndResolvesThemByContext() {
        put("twice", "one");
        send("PUT", "twice", Map.of("Content-Type", "application/json"), "{\"n\":2}");
        Response both = get("twice", Map.of());
        assertThat(both.status()).isEqualTo(300);
        assertThat(both.header("Content-Type")).isEqualTo(SIBLINGS_TYPE);
        assertThat(both.header("Gramme-Siblings")).isEqualTo("2");
        JsonNode siblings = both.json().path("siblings");
        assertThat(siblings.findValuesAsText("text")).containsExactly("one");
        assertThat(siblings.findValues("value").get(0).path("n").asInt()).isEqualTo(2);
        assertThat(get("twice", Map.of("Accept", SIBLINGS_TYPE)).status()).isEqualTo(200);
        assertThat(get("twice", Map.of("Accept", "text/plain")).status()).isEqualTo(300);
        String tag = siblings.get(0).path("tag").asText();
        Response selected = get("twice?sibling=" + tag, Map.of());
        assertThat(selected.status()).isEqualTo(200);
        assertThat(selected.header("ETag")).isEqualTo('"' + tag + '"');
        assertThat(get("twice?sibling=" + tag, Map.of("Accept", "image/png")).status())
                .isEqualTo(406);
        assertThat(get("twice?sibling=none", Map.of()).problemType()).isEqualTo("invalid-parameter");
        send("PUT", "twice", Map.of("Gramme-Context", selected.header("Gramme-Context")), "third");
        assertThat(get("twice", Map.of()).header("Gramme-Siblings"))
                .as("one replaced, one kept")
                .isEqualTo("2");
        assertThat(get("twice?sibling=" + tag, Map.of()).problemType()).isEqualTo("key-not-found");
        String context = get("twice", Map.of()).header("Gramme-Context");
        Response merged = send("PUT", "twice?returnbody=true", Map.of("Gramme-Context", context), "merged");
        assertThat(merged.status()).isEqualTo(200);
        assertThat(merged.text()).isEqualTo("merged");
        assertThat(get("twice", Map.of()).text()).isEqualTo("merged");
    }

    @Test
    void returnbodyIncludesTheRemainingSiblings() {
        put("body", "one");
        Response both = send("PUT", "body?returnbody=true", Map.of(), "two");
        assertThat(both.status()).isEqualTo(300);
        assertThat(both.json().path("siblings")).hasSize(2);
        Response document = send("PUT", "body?returnbody=true", Map.of("Accept", SIBLINGS_TYPE), "three");
        assertThat(document.status()).isEqualTo(200);
        assertThat(document.json().path("siblings")).hasSize(3);
    }

    @Test
    void evaluatesConditionsOnReadsAndWrites() {
        Response first = put("if", "one");
        String etag = first.header("ETag");
        assertThat(get("if", Map.of("If-None-Match", etag)).status()).isEqualTo(304);
        Response unchanged = get("if", Map.of("If-None-Match", "\"x\", W/" + etag));
        assertThat(unchanged.status()).isEqualTo(304);
        assertThat(unchanged.header("ETag")).isEqualTo(etag);
        assertThat(unchanged.header("Gramme-Context")).isNotEmpty();
        assertThat(get("if", Map.of("If-Match", "\"0000000000000000\"")).problemType())
                .isEqualTo("precondition-failed");
        assertThat(get("if", Map.of("If-Match", etag)).status()).isEqualTo(200);
        Response alreadyExists = send("PUT", "if", Map.of("If-None-Match", "*"), "two");
        assertThat(alreadyExists.status()).isEqualTo(412);
        assertThat(alreadyExists.header("ETag")).isEqualTo(etag);
        assertThat(alreadyExists.header("Gramme-Context")).isNotEmpty();
        assertThat(alreadyExists.json().path("outcome").asText()).isEqualTo("none");
        Map<String, String> match = Map.of("If-Match", etag, "Gramme-Context", first.header("Gramme-Context"));
        assertThat(send("PUT", "if", match, "two").status()).isEqualTo(204);
        assertThat(send("PUT", "if", match, "three").status()).isEqualTo(412);
        assertThat(send("PUT", "never", Map.of("If-Match", "*"), "v").status()).isEqualTo(412);
        assertThat(send("PUT", "new", Map.of("If-None-Match", "*"), "v").status())
                .isEqualTo(204);
        assertThat(send("PUT", "if", Map.of("If-None-Match", etag), "v").problemType())
                .isEqualTo("invalid-parameter");
        assertThat(send("PUT", "if", Map.of("If-Match", ""), "v").problemType()).isEqualTo("invalid-parameter");
        assertThat(send("PUT", "if", Map.of("If-Match", "\"" + "t".repeat(300) + "\""), "v")
                        .status())
                .isEqualTo(412);
        assertThat(send("DELETE", "if?force=true", Map.of("If-Match", "\"x\""), "")
                        .status())
                .isEqualTo(412);
    }

    @Test
    void conflictsAndTombstonesReturnAContext() {
        put("reject", "one");
        Response conflict = send("PUT", "reject?siblings=reject", Map.of(), "two");
        assertThat(conflict.status()).isEqualTo(409);
        assertThat(conflict.problemType()).isEqualTo("conflict");
        String context = conflict.header("Gramme-Context");
        assertThat(send("PUT", "reject?siblings=reject", Map.of("Gramme-Context", context), "two")
                        .status())
                .isEqualTo(204);
        assertThat(send("DELETE", "reject", Map.of(), "").problemType()).isEqualTo("context-required");
        assertThat(send("DELETE", "reject", Map.of(), "").status()).isEqualTo(428);
        String readContext = get("reject", Map.of()).header("Gramme-Context");
        assertThat(send("DELETE", "reject", Map.of("Gramme-Context", readContext), "")
                        .status())
                .isEqualTo(204);
        Response deleted = get("reject", Map.of());
        assertThat(deleted.problemType()).isEqualTo("key-not-found");
        assertThat(deleted.header("Gramme-Context"))
                .as("the tombstone's context")
                .isNotEmpty();
    }

    @Test
    void aReadAcceptsAListOfContextsAndChecksEachOfThem() {
        String first = put("listed", "a").header("Gramme-Context");
        String second = put("listed", "b").header("Gramme-Context");
        String foreign = put("other", "v").header("Gramme-Context");
        assertThat(get("listed", Map.of("Gramme-Read-After", first + ", " + second))
                        .status())
                .isEqualTo(300);
        for (String list : List.of(foreign + "," + first, first + "," + foreign, (first + ",").repeat(100) + first)) {
            assertThat(get("listed", Map.of("Gramme-Read-After", list)).problemType())
                    .isEqualTo("invalid-context");
        }
    }

    @Test
    void rejectsAForgedContextOrThatOfAnotherKey() {
        String context = put("mine", "v").header("Gramme-Context");
        assertThat(send("PUT", "yours", Map.of("Gramme-Context", context), "v").problemType())
                .isEqualTo("invalid-context");
        char[] forged = context.toCharArray();
        forged[forged.length / 2] = forged[forged.length / 2] == 'A' ? 'B' : 'A';
        Response response = send("PUT", "mine", Map.of("Gramme-Context", new String(forged)), "v");
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.problemType()).isEqualTo("invalid-context");
        assertThat(get("mine", Map.of("Gramme-Read-After", "!!")).problemType()).isEqualTo("invalid-context");
        assertThat(get("mine?r=3", Map.of("Gramme-Read-After", context)).status())
                .isEqualTo(200);
    }

    @Test
    void rejectsAnEmptyKey() {
        for (String method : new String[] {"PUT", "DELETE"}) {
            Response empty = cluster.data(0).send(method, "/v1/kv/values/", "");
            assertThat(empty.status()).as(method).isEqualTo(400);
            assertThat(empty.problemType()).isEqualTo("invalid-parameter");
            assertThat(empty.text()).contains("the key is empty; it must have 1 to 1024 bytes: /v1/kv/{bucket}/{key}");
        }
        assertThat(cluster.data(0).get("/v1/kv/values/").status()).isEqualTo(200);
    }

    @Test
    void showsCurlsDefaultContentTypeAsText() {
        Map<String, String> form = Map.of("Content-Type", "application/x-www-form-urlencoded");
        assertThat(send("PUT", "form", form, "apples").status()).isEqualTo(204);
        Response document = get("form", Map.of("Accept", SIBLINGS_TYPE));
        assertThat(document.json().path("siblings").get(0).path("text").asText())
                .isEqualTo("apples");
    }

    @Test
    void anExpiredValueIsNotFound() {
        assertThat(send("PUT", "short?ttl=1ms", Map.of(), "v").status()).isEqualTo(204);
        cluster.await("the value expires", () -> get("short", Map.of()).status(), status -> status == 404);
        assertThat(send("PUT", "short?ttl=0", Map.of(), "v").problemType()).isEqualTo("invalid-parameter");
        Response noUnit = send("PUT", "short?ttl=3600", Map.of(), "v");
        assertThat(noUnit.problemType()).isEqualTo("invalid-parameter");
        assertThat(noUnit.json().path("detail").asText()).contains("ttl=3600").contains("unit");
    }

    @Test
    void postGeneratesTheSameKeyForTheSameIdempotencyKey() {
        Map<String, String> idHeader = Map.of("Idempotency-Key", "order-1");
        Response first = cluster.data(0).request("POST", "/v1/kv/posted", idHeader, "v".getBytes());
        Response retry = cluster.data(0).request("POST", "/v1/kv/posted", idHeader, "v".getBytes());
        assertThat(first.status()).isEqualTo(201);
        assertThat(first.header("Location")).isEqualTo(retry.header("Location")).startsWith("/v1/kv/posted/");
        Response response = cluster.data(0).get(first.header("Location"));
        assertThat(response.header("Gramme-Siblings")).isEqualTo("1");
        assertThat(cluster.data(0).send("POST", "/v1/kv/posted", "v").header("Location"))
                .isNotEqualTo(first.header("Location"));
    }

    @Test
    void inlinesJsonVerbatimAndFallsBackToBase64() {
        Map<String, String> json = Map.of("Content-Type", "application/json");
        Map<String, String> acceptSiblings = Map.of("Accept", SIBLINGS_TYPE);
        send("PUT", "digits", json, "{\"a\": 0.12345678901234567890123,\n \"b\": 1e400, \"b\": 12345678901234567890}");
        assertThat(get("digits", acceptSiblings).text())
                .contains("\"value\":{\"a\": 0.12345678901234567890123,  \"b\": 1e400, \"b\": 12345678901234567890}");
        for (int depth : new int[] {400, 999, 5_000}) {
            String deep = "[".repeat(depth) + "]".repeat(depth);
            send("PUT", "deep" + depth, json, deep);
            Response document = get("deep" + depth, acceptSiblings);
            assertThat(document.status()).isEqualTo(200);
            assertThat(document.text()).contains(depth == 400 ? "\"value\":[[" : "\"base64\":");
            String batch = "{\"operations\":[{\"op\":\"get\",\"bucket\":\"values\",\"key\":\"deep" + depth + "\"}]}";
            assertThat(cluster.data(0).send("POST", "/v1/batch", batch).status())
                    .isEqualTo(200);
        }
        byte[] utf16 = "{\"a\":1}".getBytes(StandardCharsets.UTF_16BE);
        cluster.data(0).request("PUT", "/v1/kv/values/utf16", json, utf16);
        assertThat(get("utf16", acceptSiblings).json().path("siblings").get(0).has("base64"))
                .isTrue();
    }
}
