package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What RFC 9110 and RFC 9112 say of requests, tried byte by byte on a node. */
class HttpSemanticsIT {
    private static final String DOCUMENT = "application/vnd.gramme.siblings+json";

    @RegisterExtension
    static final SharedCluster NODES = new SharedCluster();

    /** Sends lines as they are, in UTF-8, with an empty line after them. */
    private static RawHttp.Answer raw(String... lines) throws IOException {
        try (RawHttp http = new RawHttp(NODES.data())) {
            http.write((String.join("\r\n", lines) + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return http.read(lines[0].startsWith("HEAD"));
        }
    }

    private static RawHttp.Answer put(String path, String value, String... lines) throws IOException {
        try (RawHttp http = new RawHttp(NODES.data())) {
            String head = "PUT " + path + " HTTP/1.1\r\nHost: n1\r\n" + String.join("\r\n", lines)
                    + (lines.length == 0 ? "" : "\r\n") + "Content-Length: " + value.length() + "\r\n\r\n" + value;
            http.write(head.getBytes(StandardCharsets.UTF_8));
            return http.read(false);
        }
    }

    private static void assertRefused(RawHttp.Answer answer, int status, String type, String names) {
        assertThat(answer.status()).as(answer.text()).isEqualTo(status);
        assertThat(answer.problem()).isEqualTo(type);
        assertThat(answer.json().path("detail").asText()).contains(names);
    }

    @Test
    void rawBytesInAPathAreTheKeyTheyLookLike() throws Exception {
        assertThat(put("/v1/kv/semantics/café", "v").status()).isEqualTo(204);
        assertThat(RawHttp.get(NODES.data(), "/v1/kv/semantics/caf%C3%A9").text())
                .isEqualTo("v");
        assertThat(raw("GET /v1/kv/semantics?prefix=café HTTP/1.1", "Host: n1").text())
                .contains("\"café\"");
    }

    @Test
    void aRequestNamesOneHost() throws Exception {
        String line = "GET /v1/ring HTTP/1.1";
        assertRefused(raw(line, "Host: a", "Host: b"), 400, "malformed-request", "Host is given twice");
        assertRefused(raw(line, "Accept: */*"), 400, "malformed-request", "Host");
        assertRefused(raw(line, "Host: a b/c"), 400, "malformed-request", "Host");
        assertThat(raw(line, "Host: my_node-1.local:7070").status()).isEqualTo(200);
        assertThat(raw(line, "Host: [::1]:7070").status()).isEqualTo(200);
        assertThat(raw(line, "Host:").status()).isEqualTo(200);
        assertThat(raw("GET /v1/ring HTTP/1.0").status()).isEqualTo(200);
    }

    @Test
    void aBodyHasOneLengthAndOneCoding() throws Exception {
        String line = "PUT /v1/kv/semantics/framing HTTP/1.1";
        assertThat(raw(line, "Host: a", "Content-Length: 2", "Content-Length: 2")
                        .status())
                .isEqualTo(400);
        assertThat(raw(line, "Host: a", "Content-Length: 0", "Transfer-Encoding: chunked")
                        .status())
                .isEqualTo(400);
        assertRefused(
                raw(line, "Host: a", "Transfer-Encoding: gzip, chunked", "", "1", "a", "0"),
                501,
                "unsupported-header",
                "Transfer-Encoding");
        assertThat(raw(line, "Host: a", "Transfer-Encoding: Chunked", "", "1", "a", "0")
                        .status())
                .isEqualTo(204);
    }

    @Test
    void headersThatChangeWhatAWriteMeansAreRefusedByName() throws Exception {
        String path = "/v1/kv/semantics/meaning";
        String type = "unsupported-header";
        assertRefused(put(path, "tail", "Content-Range: bytes 5-8/9"), 400, type, "Content-Range");
        RawHttp.Answer packed = put(path, "v", "Content-Encoding: gzip");
        assertRefused(packed, 415, type, "Content-Encoding");
        assertThat(packed.header("Accept-Encoding")).isEqualTo("identity");
        assertRefused(put(path, "v", "X-HTTP-Method-Override: DELETE"), 400, type, "X-HTTP-Method-Override");
        assertRefused(
                put(path, "v", "If-Unmodified-Since: Thu, 01 Jan 2026 00:00:00 GMT"), 400, type, "If-Unmodified-Since");
        assertRefused(put(path, "v", "Trailer: Gramme-Meta-Sum"), 400, type, "Trailer");
        assertRefused(put(path, "v", "Expect: a-miracle"), 417, type, "Expect");
        assertThat(RawHttp.get(NODES.data(), path).status()).isEqualTo(404);
        assertThat(put(path, "v", "Content-Encoding: identity", "X-HTTP-Method-Override: put")
                        .status())
                .isEqualTo(204);
    }

    @Test
    void aDeleteWithAConditionThatIsNotFollowedDeletesNothing() throws Exception {
        String path = "/v1/kv/semantics/kept";
        put(path, "v");
        String line = "DELETE " + path + "?force=true HTTP/1.1";
        String since = "If-Unmodified-Since: Thu, 01 Jan 2026 00:00:00 GMT";
        assertRefused(raw(line, "Host: a", since), 400, "unsupported-header", "If-Unmodified-Since");
        assertRefused(raw(line, "Host: a", "X-HTTP-Method: GET"), 400, "unsupported-header", "X-HTTP-Method");
        assertThat(RawHttp.get(NODES.data(), path).text()).isEqualTo("v");
    }

    @Test
    void linesOfOneNameAreReadTogether() throws Exception {
        String path = "/v1/kv/semantics/lines";
        String tag = put(path, "v", "Gramme-Meta-Colour: red", "gramme-meta-colour: blue")
                .header("ETag");
        RawHttp.Answer read = raw("GET " + path + " HTTP/1.1", "Host: a", "Accept: image/png", "Accept: text/*, */*");
        assertThat(read.status()).isEqualTo(200);
        assertThat(read.header("Gramme-Meta-Colour")).isEqualTo("red, blue");
        assertThat(raw("GET " + path + " HTTP/1.1", "Host: a", "If-None-Match: \"x\"", "If-None-Match: " + tag)
                        .status())
                .isEqualTo(304);
        assertRefused(
                put(path, "v", "Content-Type: text/plain", "Content-Type: text/html"),
                400,
                "malformed-request",
                "Content-Type is given twice");
        assertRefused(
                put(path, "v", "Gramme-Context: a", "Gramme-Context: b"),
                400,
                "malformed-request",
                "Gramme-Context is given twice");
        assertThat(put(path, "w", "If-Match: \"x\"", "If-Match: " + tag).status())
                .isEqualTo(204);
    }

    @Test
    void conditionsCompareAsTheGrammarHasIt() throws Exception {
        String path = "/v1/kv/semantics/conditions";
        String tag = put(path, "v").header("ETag");
        assertThat(put(path, "w", "If-Match: W/" + tag).status()).as("weak").isEqualTo(412);
        assertThat(put(path, "w", "If-Match: \"*\"").status())
                .as("a tag that is an asterisk")
                .isEqualTo(412);
        assertThat(put(path, "w", "If-Match: *, " + tag).status()).isEqualTo(400);
        assertThat(put(path, "w", "If-None-Match: \"*\"").status()).isEqualTo(400);
        Map<String, String> weak = Map.of("If-None-Match", "W/" + tag);
        assertThat(RawHttp.once(NODES.data(), "GET", path, weak, new byte[0]).status())
                .as("reads compare weakly")
                .isEqualTo(304);
        Map<String, String> both = Map.of("If-None-Match", tag, "If-Match", "\"other\"");
        assertThat(RawHttp.once(NODES.data(), "GET", path, both, new byte[0]).status())
                .as("If-Match comes first")
                .isEqualTo(412);
    }

    @Test
    void theDocumentAndTheValueHaveValidatorsOfTheirOwn() throws Exception {
        String path = "/v1/kv/semantics/representations";
        put(path, "v");
        RawHttp.Answer document = RawHttp.once(NODES.data(), "GET", path, Map.of("Accept", DOCUMENT), new byte[0]);
        Map<String, String> known = Map.of("If-None-Match", document.header("ETag"));
        assertThat(RawHttp.once(NODES.data(), "GET", path, known, new byte[0]).text())
                .isEqualTo("v");
        Map<String, String> same = Map.of("Accept", DOCUMENT, "If-None-Match", document.header("ETag"));
        RawHttp.Answer unchanged = RawHttp.once(NODES.data(), "GET", path, same, new byte[0]);
        assertThat(unchanged.status()).isEqualTo(304);
        assertThat(unchanged.header("ETag")).isEqualTo(document.header("ETag"));
        assertThat(unchanged.header("Vary")).contains("Accept");
    }

    @Test
    void everyAnswerHasADateAndSaysWhatCachesMayDo() throws Exception {
        put("/v1/kv/semantics/cached", "v");
        for (String path : new String[] {"/v1/kv/semantics/cached", "/v1/kv/semantics/none", "/v1/ring", "/nowhere"}) {
            RawHttp.Answer answer = RawHttp.get(NODES.data(), path);
            assertThat(answer.header("Date")).as(path).matches("[A-Z][a-z]{2}, \\d\\d [A-Z][a-z]{2} \\d{4} .* GMT");
            assertThat(answer.header("Cache-Control")).as(path).isEqualTo("no-cache");
        }
        for (String path : new String[] {"/v1/admin/cluster", "/health/ready", "/metrics", "/nowhere"}) {
            assertThat(RawHttp.get(NODES.admin(), path).header("Cache-Control"))
                    .as(path)
                    .isEqualTo("no-store");
        }
        assertThat(put("/v1/kv/semantics/cached", "v").header("Date")).isNotNull();
        assertThat(raw("GET / HTTP/1.1", "Host: a", "Host: b").header("Date")).isNotNull();
    }

    @Test
    void whoAsksBeforeSendingIsToldAtOnce() throws Exception {
        String[] lines = {"PUT /v1/kv/semantics/asked HTTP/1.1", "Host: a", "Expect: 100-continue", "Content-Length: "};
        try (RawHttp http = new RawHttp(NODES.data())) {
            http.write((String.join("\r\n", lines) + "30000000\r\n\r\n").getBytes());
            RawHttp.Answer refused = http.read(false);
            assertThat(refused.status()).isEqualTo(413);
            assertThat(refused.header("Connection")).isEqualTo("close");
        }
        try (RawHttp http = new RawHttp(NODES.data())) {
            http.write((String.join("\r\n", lines) + "1\r\n\r\n").getBytes());
            assertThat(http.isWaitedFor()).isTrue();
            http.write(new byte[] {'v'});
            assertThat(http.read(false).status()).isEqualTo(204);
        }
    }

    /** The body that was announced may never come: the next request would be taken for it. */
    @Test
    void whoIsRefusedBeforeSendingGetsANewConnection() throws Exception {
        String lines = "PUT /nowhere HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\n";
        for (String body : new String[] {"Content-Length: 5", "Transfer-Encoding: chunked"}) {
            try (RawHttp http = new RawHttp(NODES.data())) {
                http.write((lines + body + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
                RawHttp.Answer refused = http.read(false);
                assertThat(refused.status()).isEqualTo(404);
                assertThat(refused.header("Connection")).isEqualTo("close");
                assertThat(http.isClosed()).isTrue();
            }
        }
        try (RawHttp http = new RawHttp(NODES.data())) {
            http.write((lines + "Content-Length: 0\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            assertThat(http.read(false).header("Connection")).isNull();
            assertThat(http.request("GET", "/v1/ring", Map.of(), new byte[0]).status())
                    .isEqualTo(200);
        }
    }

    /** Clients of HTTP/1.0 know no answer before the answer (RFC 9110 §10.1.1). */
    @Test
    void anExpectationOfHttpOneDotZeroIsPassedOver() throws Exception {
        String[] lines = {"PUT /v1/kv/semantics/older HTTP/1.0", "Expect: 100-continue", "Content-Length: 1", "", "v"};
        try (RawHttp http = new RawHttp(NODES.data())) {
            http.write(String.join("\r\n", lines).getBytes(StandardCharsets.US_ASCII));
            assertThat(http.isWaitedFor()).isFalse();
        }
    }

    /** A letter beyond ASCII takes two bytes where it is stored. */
    @Test
    void whatIsAcceptedCanBeReadAgain() throws Exception {
        String path = "/v1/kv/semantics/bounds";
        String tooLong = "Content-Type: text/" + "\u00e9".repeat(100);
        assertRefused(put(path, "v", tooLong), 431, "headers-too-large", "Content-Type");
        String[] most = new String[680];
        for (int i = 0; i < most.length; i++) {
            most[i] = "Gramme-Meta-" + (1000 + i) + ": " + "x".repeat(8);
        }
        assertThat(put(path, "v", most).status()).isEqualTo(204);
        for (int node = 0; node < 3; node++) {
            RawHttp.Answer read = RawHttp.get(NODES.cluster().dataPort(node), path);
            assertThat(read.status()).isEqualTo(200);
            assertThat(read.header("Gramme-Meta-1679")).isEqualTo("xxxxxxxx");
        }
    }

    @Test
    void theRingIsValidatedAsAValueIs() throws Exception {
        String line = "GET /v1/ring HTTP/1.1";
        String tag = raw(line, "Host: a").header("ETag");
        assertThat(raw(line, "Host: a", "If-None-Match: \"x\", W/" + tag).status())
                .isEqualTo(304);
    }

    @Test
    void optionsTellsWhatIsPossible() throws Exception {
        RawHttp.Answer key = raw("OPTIONS /v1/kv/semantics/k HTTP/1.1", "Host: a");
        assertThat(key.status()).isEqualTo(204);
        assertThat(key.header("Allow")).isEqualTo("GET, HEAD, PUT, DELETE");
        RawHttp.Answer server = raw("OPTIONS * HTTP/1.1", "Host: a");
        assertThat(server.status()).isEqualTo(204);
        assertThat(server.header("Allow")).contains("PUT");
    }

    @Test
    void aConnectionEndsWhenAnyOptionSaysSo() throws Exception {
        try (RawHttp http = new RawHttp(NODES.data())) {
            http.write("GET /v1/ring HTTP/1.1\r\nHost: a\r\nConnection: TE, Close\r\nTE: trailers\r\n\r\n".getBytes());
            assertThat(http.read(false).status()).isEqualTo(200);
            assertThat(http.isClosed()).isTrue();
        }
    }

    @Test
    void linesOfJsonEndForHttpOneDotZeroToo() throws Exception {
        put("/v1/kv/semantics/old", "v");
        RawHttp.Answer lines = raw(
                "GET /v1/kv/semantics?prefix=old HTTP/1.0", "Accept: application/x-ndjson", "Connection: keep-alive");
        assertThat(lines.text()).contains("\"key\":\"old\"").endsWith("\"coverage\":\"full\"}\n");
    }

    @Test
    void aRefusalIsReadThoughItsBodyIsStillOnTheWay() throws Exception {
        try (RawHttp http = new RawHttp(NODES.data())) {
            http.write("PUT /v1/kv/semantics/late HTTP/1.1\r\nHost: a\r\nHost: b\r\nContent-Length: 9000000\r\n\r\n"
                    .getBytes());
            http.write(new byte[6_000_000]);
            assertThat(http.read(false).status()).isEqualTo(400);
        }
    }
}
