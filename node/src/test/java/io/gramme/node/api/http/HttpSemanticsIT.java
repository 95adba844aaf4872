package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The rules of RFC 9110 and RFC 9112 that depend on the HTTP parser or the connection. */
class HttpSemanticsIT {
    @RegisterExtension
    static final ClusterExtension NODES = new ClusterExtension(1);

    /** Sends the lines verbatim in UTF-8, followed by an empty line. */
    private static Response sendLines(String... lines) throws IOException {
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            http.write((String.join("\r\n", lines) + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return http.read(lines[0].startsWith("HEAD"));
        }
    }

    private static Response put(String path, String value, String... lines) throws IOException {
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            String head = "PUT " + path + " HTTP/1.1\r\nHost: n1\r\n" + String.join("\r\n", lines)
                    + (lines.length == 0 ? "" : "\r\n") + "Content-Length: " + value.length() + "\r\n\r\n" + value;
            http.write(head.getBytes(StandardCharsets.UTF_8));
            return http.read(false);
        }
    }

    private static void assertRefused(Response response, int status, String type, String expectedDetail) {
        assertThat(response.status()).as(response.text()).isEqualTo(status);
        assertThat(response.problemType()).isEqualTo(type);
        assertThat(response.json().path("detail").asText()).contains(expectedDetail);
    }

    @Test
    void acceptsUnescapedUtf8InAPath() throws Exception {
        assertThat(put("/v1/kv/semantics/café", "v").status()).isEqualTo(204);
        assertThat(RawHttp.get(NODES.dataPort(), "/v1/kv/semantics/caf%C3%A9").text())
                .isEqualTo("v");
        assertThat(sendLines("GET /v1/kv/semantics?prefix=café HTTP/1.1", "Host: n1")
                        .text())
                .contains("\"café\"");
    }

    @Test
    void doesNotEchoTheTokenOfAMalformedHeader() throws Exception {
        Response refused = sendLines("GET /v1/ring HTTP/1.1", "Host: a", "Authorization Bearer canary: x");
        assertRefused(refused, 400, "malformed-request", "Authorization");
        assertThat(refused.text()).doesNotContain("canary");
    }

    @Test
    void aMalformedBodyLeavesTheOutcomeOfARetryUnknown() throws Exception {
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            String request = "PUT /v1/strong/semantics/k HTTP/1.1\r\nHost: n1\r\nIdempotency-Key: a\r\n"
                    + "Gramme-Repeat: true\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n\r\n";
            http.write(request.getBytes(StandardCharsets.UTF_8));
            StatusTableTest.assertProblem(http.read(false), 400, "malformed-request", "unknown");
        }
    }

    @Test
    void requiresExactlyOneHost() throws Exception {
        String line = "GET /v1/ring HTTP/1.1";
        assertRefused(sendLines(line, "Host: a", "Host: b"), 400, "malformed-request", "Host is given twice");
        assertRefused(sendLines(line, "Accept: */*"), 400, "malformed-request", "Host");
        assertRefused(sendLines(line, "Host: a b/c"), 400, "malformed-request", "Host");
        assertThat(sendLines(line, "Host: my_node-1.local:7070").status()).isEqualTo(200);
        assertThat(sendLines(line, "Host: [::1]:7070").status()).isEqualTo(200);
        assertThat(sendLines(line, "Host:").status()).isEqualTo(200);
        assertThat(sendLines("GET /v1/ring HTTP/1.0").status()).isEqualTo(200);
    }

    @Test
    void requiresOneLengthOrOneTransferCoding() throws Exception {
        String line = "PUT /v1/kv/semantics/framing HTTP/1.1";
        assertThat(sendLines(line, "Host: a", "Content-Length: 2", "Content-Length: 2")
                        .status())
                .isEqualTo(400);
        assertThat(sendLines(line, "Host: a", "Content-Length: 0", "Transfer-Encoding: chunked")
                        .status())
                .isEqualTo(400);
        assertRefused(
                sendLines(line, "Host: a", "Transfer-Encoding: gzip, chunked", "", "1", "a", "0"),
                501,
                "unsupported-header",
                "Transfer-Encoding");
        assertThat(sendLines(line, "Host: a", "Transfer-Encoding: Chunked", "", "1", "a", "0")
                        .status())
                .isEqualTo(204);
    }

    @Test
    void combinesRepeatedHeaders() throws Exception {
        String path = "/v1/kv/semantics/lines";
        String etag = put(path, "v", "Gramme-Meta-Colour: red", "gramme-meta-colour: blue")
                .header("ETag");
        Response read = sendLines("GET " + path + " HTTP/1.1", "Host: a", "Accept: image/png", "Accept: text/*, */*");
        assertThat(read.status()).isEqualTo(200);
        assertThat(read.header("Gramme-Meta-Colour")).isEqualTo("red, blue");
        assertThat(sendLines("GET " + path + " HTTP/1.1", "Host: a", "If-None-Match: \"x\"", "If-None-Match: " + etag)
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
        assertThat(put(path, "w", "If-Match: \"x\"", "If-Match: " + etag).status())
                .isEqualTo(204);
    }

    @Test
    void setsDateAndCacheControl() throws Exception {
        put("/v1/kv/semantics/cached", "v");
        for (String path : new String[] {"/v1/kv/semantics/cached", "/v1/kv/semantics/none", "/v1/ring", "/nowhere"}) {
            Response response = RawHttp.get(NODES.dataPort(), path);
            assertThat(response.header("Date")).as(path).matches("[A-Z][a-z]{2}, \\d\\d [A-Z][a-z]{2} \\d{4} .* GMT");
            assertThat(response.header("Cache-Control")).as(path).isEqualTo("no-cache");
        }
        for (String path : new String[] {"/v1/admin/cluster", "/health/ready", "/metrics", "/nowhere"}) {
            assertThat(RawHttp.get(NODES.adminPort(), path).header("Cache-Control"))
                    .as(path)
                    .isEqualTo("no-store");
        }
        assertThat(put("/v1/kv/semantics/cached", "v").header("Date")).isNotNull();
        assertThat(sendLines("GET / HTTP/1.1", "Host: a", "Host: b").header("Date"))
                .isNotNull();
    }

    @Test
    void respondsToExpectContinueBeforeTheBody() throws Exception {
        String[] lines = {"PUT /v1/kv/semantics/asked HTTP/1.1", "Host: a", "Expect: 100-continue", "Content-Length: "};
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            http.write((String.join("\r\n", lines) + "30000000\r\n\r\n").getBytes());
            Response refused = http.read(false);
            assertThat(refused.status()).isEqualTo(413);
            assertThat(refused.header("Connection")).isEqualTo("close");
        }
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            http.write((String.join("\r\n", lines) + "1\r\n\r\n").getBytes());
            assertThat(http.readContinue()).isTrue();
            http.write(new byte[] {'v'});
            assertThat(http.read(false).status()).isEqualTo(204);
        }
    }

    /** The announced body may never arrive, so the next request could be mistaken for it. */
    @Test
    void closesTheConnectionAfterRejectingAnExpectedBody() throws Exception {
        String lines = "PUT /nowhere HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\n";
        for (String framingHeader : new String[] {"Content-Length: 5", "Transfer-Encoding: chunked"}) {
            try (RawHttp http = new RawHttp(NODES.dataPort())) {
                http.write((lines + framingHeader + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
                Response refused = http.read(false);
                assertThat(refused.status()).isEqualTo(404);
                assertThat(refused.header("Connection")).isEqualTo("close");
                assertThat(http.isClosed()).isTrue();
            }
        }
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            http.write((lines + "Content-Length: 0\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            assertThat(http.read(false).header("Connection")).isNull();
            assertThat(http.request("GET", "/v1/ring", Map.of(), new byte[0]).status())
                    .isEqualTo(200);
        }
    }

    /** HTTP/1.0 clients do not support interim responses (RFC 9110 §10.1.1). */
    @Test
    void ignoresExpectInHttp10() throws Exception {
        String[] lines = {"PUT /v1/kv/semantics/older HTTP/1.0", "Expect: 100-continue", "Content-Length: 1", "", "v"};
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            http.write(String.join("\r\n", lines).getBytes(StandardCharsets.US_ASCII));
            assertThat(http.readContinue()).isFalse();
        }
    }

    @Test
    void optionsListsTheAllowedMethods() throws Exception {
        Response keyOptions = sendLines("OPTIONS /v1/kv/semantics/k HTTP/1.1", "Host: a");
        assertThat(keyOptions.status()).isEqualTo(204);
        assertThat(keyOptions.header("Allow")).isEqualTo("GET, HEAD, PUT, PATCH, DELETE");
        Response serverOptions = sendLines("OPTIONS * HTTP/1.1", "Host: a");
        assertThat(serverOptions.status()).isEqualTo(204);
        assertThat(serverOptions.header("Allow")).contains("PUT");
    }

    @Test
    void closesIfAnyConnectionOptionIsClose() throws Exception {
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            http.write("GET /v1/ring HTTP/1.1\r\nHost: a\r\nConnection: TE, Close\r\nTE: trailers\r\n\r\n".getBytes());
            assertThat(http.read(false).status()).isEqualTo(200);
            assertThat(http.isClosed()).isTrue();
        }
    }

    @Test
    void endsJsonLinesByClosingInHttp10() throws Exception {
        put("/v1/kv/semantics/old", "v");
        Response lines = sendLines(
                "GET /v1/kv/semantics?prefix=old HTTP/1.0", "Accept: application/x-ndjson", "Connection: keep-alive");
        assertThat(lines.text()).contains("\"key\":\"old\"").endsWith("\"coverage\":\"full\"}\n");
    }

    @Test
    void deliversARejectionWhileTheBodyIsInFlight() throws Exception {
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            Response rejected =
                    ServerTimeout.runWithin(ProtocolGuard.ConnectionTimeouts.DEFAULTS.lingerMillis(), () -> {
                        http.write(
                                "PUT /v1/kv/semantics/late HTTP/1.1\r\nHost: a\r\nHost: b\r\nContent-Length: 9000000\r\n\r\n"
                                        .getBytes());
                        http.write(new byte[6_000_000]);
                        return http.read(false);
                    });
            assertThat(rejected.status()).isEqualTo(400);
        }
    }

    /** A non-ASCII character takes two bytes in storage. */
    @Test
    void parsesAndReturnsTheLargestAcceptedMetadata() throws Exception {
        String path = "/v1/kv/semantics/bounds";
        String tooLong = "Content-Type: text/" + "\u00e9".repeat(100);
        assertRefused(put(path, "v", tooLong), 431, "headers-too-large", "Content-Type");
        String[] maxHeaders = new String[680];
        for (int i = 0; i < maxHeaders.length; i++) {
            maxHeaders[i] = "Gramme-Meta-" + (1000 + i) + ": " + "x".repeat(8);
        }
        assertThat(put(path, "v", maxHeaders).status()).isEqualTo(204);

        Response read = RawHttp.get(NODES.dataPort(), path);
        assertThat(read.status()).isEqualTo(200);
        assertThat(read.header("Gramme-Meta-1679")).isEqualTo("xxxxxxxx");
    }

    @Test
    void rejectsOversizedRequestsAndKeepsTheConnectionIfPossible() throws IOException {
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            Response large = http.request("PUT", "/v1/kv/values/large", Map.of(), new byte[(1 << 20) + 1]);
            assertThat(large.status()).isEqualTo(413);
            assertThat(large.problemType()).isEqualTo("value-too-large");
            assertThat(http.request("PUT", "/v1/kv/values/large", Map.of(), new byte[1 << 20])
                            .status())
                    .isEqualTo(204);
            String longKey = "/v1/kv/values/" + "k".repeat(1025);
            assertThat(http.request("GET", longKey, Map.of(), new byte[0]).problemType())
                    .isEqualTo("key-too-long");
            Response wrongMethod = http.request("POST", "/v1/kv/values/large", Map.of(), "{}".getBytes());
            assertThat(wrongMethod.status()).isEqualTo(405);
            assertThat(wrongMethod.header("Allow")).isEqualTo("GET, HEAD, PUT, PATCH, DELETE");
            put("/v1/kv/values/plain", "v", "Content-Type: text/plain");
            Response png = http.request("GET", "/v1/kv/values/plain", Map.of("Accept", "image/png"), new byte[0]);
            assertThat(png.status()).isEqualTo(406);
            Response unknownRoute = http.request("GET", "/v1/nowhere", Map.of(), new byte[0]);
            assertThat(unknownRoute.problemType()).isEqualTo("no-such-route");
            assertThat(unknownRoute.header("Gramme-Ring-Epoch")).isEqualTo("1");
        }
        String head = "GET /v1/kv/b/" + "k".repeat(20_000) + " HTTP/1.1\r\nHost: x\r\n\r\n";
        assertThat(sendVerbatim(head).status()).isEqualTo(414);
        String headers = "GET /v1/kv/b/k HTTP/1.1\r\nHost: x\r\nX: " + "h".repeat(70_000) + "\r\n\r\n";
        assertThat(sendVerbatim(headers).status()).isEqualTo(431);
        assertThat(sendVerbatim("GET  HTTP/1.1 nonsense\r\n\r\n").status()).isEqualTo(400);
        assertThat(sendVerbatim("\0\1\2\3 / HTTP/1.1\r\n\r\n").status()).isEqualTo(400);
    }

    private static Response sendVerbatim(String request) throws IOException {
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            http.write(request.getBytes(StandardCharsets.ISO_8859_1));
            return http.read(false);
        }
    }

    @Test
    void discardsAHugeBodyAndKeepsTheConnection() throws IOException {
        try (RawHttp http = new RawHttp(NODES.dataPort())) {
            long length = 30L << 20;
            http.write(("PUT /v1/kv/values/huge HTTP/1.1\r\nHost: x\r\nContent-Length: " + length + "\r\n\r\n")
                    .getBytes());
            byte[] block = new byte[1 << 20];
            for (long sent = 0; sent < length; sent += block.length) {
                http.write(block);
            }
            assertThat(http.read(false).status()).isEqualTo(413);
            assertThat(http.request("GET", "/v1/kv/values/huge", Map.of(), new byte[0])
                            .status())
                    .isEqualTo(404);
        }
    }

    @Test
    void rejectsAnUnknownExpectationWithoutWriting() throws Exception {
        String path = "/v1/kv/semantics/expectation";
        assertRefused(put(path, "v", "Expect: a-miracle"), 417, "unsupported-header", "Expect");
        assertThat(RawHttp.get(NODES.dataPort(), path).status()).isEqualTo(404);
    }

    @Test
    void doesNotNormalisePaths() throws Exception {
        for (String key : new String[] {".", "..", "%2F", "a%2Fb", "%FF%00"}) {
            assertThat(put("/v1/kv/paths/" + key, "v " + key).status()).isEqualTo(204);
            assertThat(RawHttp.get(NODES.dataPort(), "/v1/kv/paths/" + key).text())
                    .isEqualTo("v " + key);
        }
        assertThat(put("/v1/kv/paths/%", "v").problemType()).isEqualTo("invalid-parameter");
        assertThat(RawHttp.get(NODES.adminPort(), "/ui/lib/../main.js").problemType())
                .isEqualTo("no-such-route");
    }

    @Test
    void sendsCoverageAsATrailerOfAChunkedList() throws Exception {
        put("/v1/kv/chunked/k", "v");
        Response lines = sendLines("GET /v1/kv/chunked HTTP/1.1", "Host: a", "Accept: application/x-ndjson");
        assertThat(lines.header("Transfer-Encoding")).isEqualTo("chunked");
        assertThat(lines.header("Gramme-Coverage")).isEqualTo("full");
        assertThat(lines.text().lines()).hasSize(2);
    }
}
