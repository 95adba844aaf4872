package io.gramme.node.api.http;

import static io.gramme.node.api.http.StatusTableTest.assertProblem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.node.api.http.data.ExportFormatter;
import io.gramme.node.replication.snapshot.SnapshotMerger;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Strong keys and locks in the features that all routes share: tokens, client streams, diagnostics and snapshots. */
@Tag("full")
class StrongSurfaceTest {
    private static final String KEY = "/v1/strong/shop/lamp";
    private static final String[] RETRY_HEADERS = {"Idempotency-Key", "a", "Gramme-Since", "0", "Gramme-Repeat", "true"
    };

    private static final List<String> READS =
            List.of("GET " + KEY, "GET /v1/strong/shop", "GET /v1/locks/shop/job", "GET /v1/locks/shop");
    private static final List<String> CHANGES = List.of(
            "PUT " + KEY + " 1",
            "POST " + KEY + "?add=1",
            "DELETE " + KEY,
            "POST /v1/locks/shop/job",
            "PUT /v1/locks/shop/job?token=1",
            "DELETE /v1/locks/shop/job?token=1");

    private final SimHttpCluster cluster = SimHttpCluster.start(
                    2, Map.of("replication.n", "2", "listen.allowedOrigins", "*"))
            .withStrongKeys();
    private final SimHttpClient data = new SimHttpClient(cluster.data(0));
    private final SimHttpClient admin = new SimHttpClient(cluster.admin(0));
    private String rootAuthorization = "";

    /** Creates an access token and returns its {@code Authorization} header. */
    private String createToken(String name, String fields) {
        if (rootAuthorization.isEmpty() && !name.equals("root")) {
            rootAuthorization = createToken("root", "'allow':'admin'");
        }
        String body = ("{'name':'" + name + "'," + fields + "}").replace('\'', '"');
        return "Bearer "
                + admin.expect(201, "POST /v1/admin/tokens " + body, "Authorization", rootAuthorization)
                        .json()
                        .path("token")
                        .asText();
    }

    @Test
    void errorsNameALocksHolderOnlyToATokenThatMayRead() {
        String writer = createToken("writer", "'allow':'write'");
        String both = createToken("both", "'allow':['read','write']");
        data.expect(201, "POST /v1/locks/shop/job?owner=worker-7", "Authorization", both);
        String batch = "POST /v1/batch [{'op':'put','strong':true,'bucket':'shop','key':'job','text':'x'}]";

        for (String line : List.of("POST /v1/locks/shop/job", "PUT /v1/strong/shop/job x", batch.replace('\'', '"'))) {
            assertThat(data.send(line, "Authorization", writer).text())
                    .contains("is held;")
                    .doesNotContain("worker-7");
            assertThat(data.send(line, "Authorization", both).text()).contains("is held by worker-7");
        }
    }

    private boolean isForbidden(String line, String token) {
        return data.send(line, "Authorization", token).status() == 403;
    }

    @Test
    void eachRouteNeedsItsPermissionForItsBucket() {
        String reader = createToken("reader", "'allow':'read','buckets':['shop']");
        String writer = createToken("writer", "'allow':'write','buckets':['shop']");
        String otherBuckets = createToken("foreign", "'allow':['read','write'],'buckets':['lamp','job']");
        String readWriter = createToken("both", "'allow':['read','write']");

        Stream.concat(READS.stream(), CHANGES.stream()).forEach(line -> {
            data.expectRejected(401, "unauthorized", line);
            assertThat(isForbidden(line, otherBuckets)).as(line).isTrue();
            assertThat(isForbidden(line, reader)).as(line).isEqualTo(CHANGES.contains(line));
            assertThat(isForbidden(line, writer)).as(line).isEqualTo(READS.contains(line));
        });
        assertThat(Stream.of(reader, writer, readWriter)
                        .map(token -> isForbidden("GET " + KEY + "?settle=true", token)))
                .containsExactly(true, true, false);
        String add = "{'op':'add','strong':true,'bucket':'shop','key':'lamp','amount':1}";
        assertThat(data.batch("", List.of(add), "Authorization", reader)
                        .at("/0/status")
                        .asInt())
                .isEqualTo(403);
    }

    @Test
    void aRateLimitLeavesTheOutcomeOfARetryUnknown() {
        String rateLimited = createToken("narrow", "'allow':['read','write'],'bytes':'64KiB/s'");
        data.expect(204, "PUT " + KEY + " " + "v".repeat(600_000), "Authorization", rateLimited);

        // A token in debt may still renew and release its leases.
        for (String line :
                CHANGES.stream().filter(change -> !change.contains("?token=")).toList()) {
            data.expectRejected(429, "rate-limited", line, "Authorization", rateLimited, "Gramme-Repeat", "false");
            assertProblem(
                    data.send(line, "Authorization", rateLimited, "Gramme-Repeat", "true"),
                    429,
                    "rate-limited",
                    "unknown");
        }
        READS.forEach(line ->
                data.expectRejected(429, "rate-limited", line, "Authorization", rateLimited, "Gramme-Repeat", "true"));
    }

    @Test
    void everyRejectionBeforePaxosLeavesTheOutcomeOfARetryUnknown() {
        assertProblem(
                data.send("PUT " + KEY + " " + "v".repeat(2 << 20), RETRY_HEADERS), 413, "value-too-large", "unknown");
        assertProblem(
                data.send("PUT " + KEY, "Expect", "more", "Gramme-Repeat", "true"),
                417,
                "unsupported-header",
                "unknown");

        admin.send("POST /v1/admin/drain");
        cluster.await("the node drains", () -> data.send("GET " + KEY).problemType(), "draining"::equals);
        for (String line : CHANGES) {
            data.expectRejected(503, "draining", line);
            assertProblem(data.send(line, RETRY_HEADERS), 503, "draining", "unknown");
        }
    }

    @Test
    void clientStreamsCarryTheNewHeadersAsLiterals() {
        SimStream stream = cluster.stream(0, null);
        Frame.Response added = call(stream, KEY + "?add=5", "false");
        Frame.Response again = call(stream, KEY + "?add=5", "true");

        assertThat(new String(again.body(), UTF_8)).isEqualTo("5");
        assertThat(again.fields().get("gramme-version"))
                .isEqualTo(added.fields().get("gramme-version"))
                .isEqualTo(data.send("GET " + KEY).header("Gramme-Version"));
        assertThat(stream.call("POST", "/v1/locks/shop/job", "").status()).isEqualTo(201);
        for (String line : READS) {
            assertThat(stream.call("GET", line.split(" ")[1], "").body())
                    .isEqualTo(data.expect(200, line).body());
        }
        assertThat(new String(call(stream, "no-slash", "true").body(), UTF_8))
                .contains("malformed-request", "\"outcome\":\"unknown\"");
    }

    private static Frame.Response call(SimStream stream, String target, String repeat) {
        Fields fields = new Fields()
                .add("idempotency-key", "a")
                .add("gramme-since", "0")
                .add("gramme-repeat", repeat);
        stream.send(new Frame.Request(1, "POST", target, fields, new byte[0]));
        return stream.awaitResponse(1);
    }

    @Test
    void browsersReachTheRoutesFromTheConsoleAndFromOtherOrigins() {
        admin.expect(204, "PUT " + KEY + " <script>", "Content-Type", "text/html");
        admin.expect(201, "POST /v1/locks/shop/job");
        for (String line : READS) {
            assertThat(admin.expect(200, line).header("Content-Security-Policy"))
                    .contains("sandbox");
        }

        String headerNames = "gramme-fence,gramme-repeat,gramme-since";
        Response preflight = data.expect(
                204,
                "OPTIONS " + KEY,
                "Origin",
                "https://shop.example",
                "Access-Control-Request-Method",
                "POST",
                "Access-Control-Request-Headers",
                headerNames);
        assertThat(preflight.header("Access-Control-Allow-Headers")).isEqualTo(headerNames);
    }

    @Test
    void theRingAndLocateDescribeStrongKeys() {
        assertThat(data.expect(200, "GET /v1/ring").text()).contains("\"strongKeys\":true");
        assertThat(SimHttpCluster.start(1).data(0).get("/v1/ring").text()).contains("\"strongKeys\":false");

        JsonNode plain =
                data.expect(200, "GET /v1/locate/shop/lamp?strong=false").json();
        JsonNode strong =
                data.expect(200, "GET /v1/locate/shop/lamp?strong=true").json();
        assertThat(strong.path("partition")).isEqualTo(plain.path("partition"));
        assertThat(strong.path("hash")).isNotEqualTo(plain.path("hash"));
        data.expectRejected(400, "invalid-parameter", "GET /v1/locate/shop/lamp?strong=true&sort=a");
        data.expectRejected(400, "invalid-parameter", "GET /v1/locate/shop/lamp?strong=perhaps");
    }

    @Test
    void diagnosticsDistinguishAStrongKeyFromThePlainOne() {
        cluster.nodes().addLatency(1, Duration.ofMillis(60));
        data.expect(204, "PUT /v1/kv/shop/lamp v");
        data.expect(200, "POST " + KEY + "?add=1");
        cluster.nodes().heal();
        data.expect(200, "POST " + KEY + "?add=1");

        assertThat(admin.send("GET /v1/admin/slow").json().path("requests"))
                .extracting(request -> request.path("operation").asText() + " " + request.has("strong"))
                .contains("put false", "add true");
        assertThat(admin.send("GET /v1/admin/top/keys").json().path("keys"))
                .extracting(key -> key.path("writes").asText() + " " + key.has("strong"))
                .containsExactlyInAnyOrder("1 false", "2 true");
        assertThat(admin.send("GET /metrics").text())
                .contains("gramme_http_requests_total{route=\"/v1/strong\",method=\"POST\",code=\"200\"} 2")
                .doesNotContain("lamp");
    }

    @Test
    void anOfflineExportHasStrongKeysButNoLocks() throws IOException {
        data.expect(204, "PUT /v1/kv/shop/lamp plain", "Content-Type", "text/plain");
        data.expect(204, "PUT " + KEY + " strong", "Content-Type", "text/plain");
        data.expect(204, "DELETE /v1/strong/shop/deleted");
        data.expect(201, "POST /v1/locks/shop/job?ttl=1h");

        List<String> lines = new ArrayList<>();
        try (SnapshotMerger snapshot = SnapshotMerger.open(
                List.of(cluster.nodes().snapshotPart(0), cluster.nodes().snapshotPart(1)), cluster.clock(0))) {
            ExportFormatter format = new ExportFormatter();
            snapshot.read((key, view) -> {
                if (ExportFormatter.includes(key, view)) {
                    lines.add(new String(
                                    format.line(key, view, snapshot.isDocument(key))
                                            .takeAll(),
                                    UTF_8)
                            .strip());
                }
            });
        }

        assertThat(lines)
                .extracting(line -> line.substring(line.indexOf("\"text\":")).replace('"', '\''))
                .containsExactlyInAnyOrder("'text':'plain'}]}", "'text':'strong'}],'type':'strong'}");
    }

    @Test
    void noReadPathReturnsAValueWithoutAMajority() {
        data.expect(204, "PUT " + KEY + " red");
        cluster.nodes().stop(1);

        data.expectRejected(503, "no-majority", "GET " + KEY);
        data.expect(503, "HEAD " + KEY);
        data.expectRejected(503, "no-majority", "GET " + KEY, "If-None-Match", "\"older\"", "Prefer", "wait=1");
        assertThat(cluster.stream(0, null).call("GET", KEY, "").status()).isEqualTo(503);
        assertThat(data.batch("", List.of("{'op':'get','bucket':'shop','key':'lamp','strong':true}"))
                        .toString())
                .contains("no-majority");
    }
}
