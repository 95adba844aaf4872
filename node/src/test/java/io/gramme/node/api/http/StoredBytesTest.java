package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.exchange.Headers;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values keep their exact bytes, even inside JSON documents, and their expiry is visible. */
class StoredBytesTest {
    private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");
    private static final Map<String, String> JSON_LINES = Map.of("Content-Type", "application/x-ndjson");

    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    private Response send(String method, String target, Map<String, String> headers, byte[] body) {
        return cluster.data(0).request(method, target, headers, body);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private String value(String key) {
        return cluster.data(0).get("/v1/kv/bytes/" + key).text();
    }

    /** Returns the siblings document of a key. */
    private Response document(String key) {
        return send("GET", "/v1/kv/bytes/" + key, Map.of("Accept", Headers.SIBLINGS_JSON), new byte[0]);
    }

    private static JsonNode onlySibling(Response document) {
        assertThat(document.json().path("siblings")).hasSize(1);
        return document.json().path("siblings").get(0);
    }

    private void put(String key, String value) {
        send("DELETE", "/v1/kv/bytes/" + key + "?force=true", Map.of(), new byte[0]);
        assertThat(send("PUT", "/v1/kv/bytes/" + key, JSON, utf8(value)).status())
                .isEqualTo(204);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "12345678901234567.89",
                "1E400",
                "-0",
                "-0.0",
                "1.10",
                "{\"b\": 1, \"a\" : 2}",
                "{\"a\":1,\"a\":2}",
                "\"\\u00e9\\/\"",
                "null"
            })
    void inlinesASingleLineValueVerbatim(String value) {
        put("line", value);
        Response document = document("line");
        assertThat(document.text()).contains("\"value\":" + value + "}");
        assertThat(onlySibling(document).has("valueBase64")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\n  \"a\": 1.0\n}\n", " 7", "7 ", "[1,\r\n2]"})
    void addsBase64WhenAValueCannotBeInlinedVerbatim(String value) {
        put("spaced", value);
        JsonNode sibling = onlySibling(document("spaced"));
        assertThat(sibling.has("value")).as("for readers of JSON").isTrue();
        assertThat(new String(
                        Base64.getDecoder().decode(sibling.path("valueBase64").asText()), StandardCharsets.UTF_8))
                .isEqualTo(value);
    }

    @Test
    void everyRepresentationShowsTheExpiry() {
        Instant before = Instant.ofEpochMilli(cluster.clock(0).wallMillis());
        send("PUT", "/v1/kv/lives/k?ttl=1h", JSON, utf8("1"));
        Instant after = Instant.ofEpochMilli(cluster.clock(0).wallMillis());
        Response raw = cluster.data(0).get("/v1/kv/lives/k");
        Instant expires = Instant.parse(String.valueOf(raw.header("Gramme-Expires")));
        assertThat(expires).isBetween(before.plus(Duration.ofMinutes(59)), after.plus(Duration.ofMinutes(61)));
        String listed = cluster.data(0).get("/v1/kv/lives?values=true").text();
        Response document = send("GET", "/v1/kv/lives/k", Map.of("Accept", Headers.SIBLINGS_JSON), new byte[0]);
        assertThat(onlySibling(document).path("expires").asText()).isEqualTo(expires.toString());
        assertThat(listed).contains("\"expires\":\"" + expires + "\"");
        assertThat(send("HEAD", "/v1/kv/lives/k", Map.of(), new byte[0]).header("Gramme-Expires"))
                .isEqualTo(expires.toString());
        put("stays", "1");
        assertThat(cluster.data(0).get("/v1/kv/bytes/stays").header("Gramme-Expires"))
                .isNull();
        assertThat(onlySibling(document("stays")).has("expires")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "12345678901234567.89",
                "1E400",
                "-0",
                "{\"b\": 1, \"a\" : 2}",
                "{\"a\":1,\"a\":2}",
                "\"\\u00e9\\/\"",
                "{\"value\":{\"value\":1e3}}",
                "null"
            })
    void storesABatchValueVerbatim(String value) {
        send("DELETE", "/v1/kv/bytes/batch?force=true", Map.of(), new byte[0]);
        String operation = "{\"op\":\"put\",\"value\": " + value
                + " ,\"bucket\":\"bytes\",\"metadata\":{\"value\":\"m\"},\"key\":\"batch\"}";
        Response response = cluster.data(0).send("POST", "/v1/batch", "[" + operation + "]");
        assertThat(response.text()).contains("\"status\":204");
        assertThat(value("batch")).isEqualTo(value);
        assertThat(cluster.data(0).get("/v1/kv/bytes/batch").header("Gramme-Meta-Value"))
                .isEqualTo("m");
        send("DELETE", "/v1/kv/bytes/batch?force=true", Map.of(), new byte[0]);
        send("POST", "/v1/batch", JSON_LINES, utf8(operation + "\n"));
        assertThat(value("batch")).isEqualTo(value);
    }

    private static byte[] encodeWithBom(String bom, String text, Charset charset) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(bom.getBytes(charset));
        bytes.writeBytes(text.getBytes(charset));
        return bytes.toByteArray();
    }

    @Test
    void acceptsByteOrderMarksAndCrLfInABatch() {
        String operation = "{\"op\":\"put\",\"bucket\":\"saved\",\"key\":\"K\",\"text\":\"Äpfel 🍏\"}";
        String document = "{\r\n\"operations\": [" + operation + "]\r\n}\r\n";
        String lines = "\r\n" + operation + "\r\n\r\n" + operation.replace("K", "K2") + "\r\n";
        int number = 0;
        for (Charset charset : new Charset[] {
            StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE, StandardCharsets.UTF_8
        }) {
            String bom = number == 0 ? "" : "\ufeff";
            String name = "d" + number;
            Response response =
                    send("POST", "/v1/batch", JSON, encodeWithBom(bom, document.replace("K", name), charset));
            assertThat(response.text()).as(charset + bom).contains("\"status\":204");
            assertThat(cluster.data(0).get("/v1/kv/saved/" + name).text()).isEqualTo("Äpfel 🍏");
            response = send(
                    "POST", "/v1/batch", JSON_LINES, encodeWithBom(bom, lines.replace("K", "l" + number), charset));
            assertThat(response.text()).as(charset + bom).contains("\"status\":204");
            assertThat(cluster.data(0).get("/v1/kv/saved/l" + number).text()).isEqualTo("Äpfel 🍏");
            assertThat(cluster.data(0).get("/v1/kv/saved/l" + number + "2").text())
                    .isEqualTo("Äpfel 🍏");
            number++;
        }
    }

    @Test
    void rejectsABatchWithInvalidUtf8OrDuplicateFields() {
        String operation = "{\"op\":\"put\",\"bucket\":\"saved\",\"key\":\"no\",\"text\":\"Äpfel\"}";
        byte[] windows1252 = ("{\"op\":\"get\",\"bucket\":\"saved\",\"key\":\"no\"}\n" + operation)
                .getBytes(Charset.forName("windows-1252"));
        Response response = send("POST", "/v1/batch", JSON_LINES, windows1252);
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("detail").asText()).contains("line 2").contains("UTF-8");
        response = send("POST", "/v1/batch", JSON_LINES, utf8(operation + "\n" + operation + operation));
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("detail").asText()).contains("line 2");
        response = send("POST", "/v1/batch", JSON, utf8("[" + operation.replace("}", ",\"text\":\"b\"}") + "]"));
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("detail").asText()).contains("text").contains("twice");
        assertThat(cluster.data(0).get("/v1/kv/saved/no").status()).isEqualTo(404);
    }
}
