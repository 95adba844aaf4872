package io.gramme.node.api.http;

import static io.gramme.node.api.http.FindFixture.target;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.stream.Frame;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The errors of {@code /v1/find}, and its tokens, rate limits, client streams and metrics. */
class FindSurfaceTest {
    private final FindFixture finds = FindFixture.start(3);
    private final SimHttpCluster cluster = finds.cluster();
    private final SimHttpClient client = finds.client(0);

    private String detail(int status, String type, String target) {
        return client.expectRejected(status, type, "GET " + target)
                .json()
                .path("detail")
                .asText()
                .replace('"', '\'');
    }

    private String invalid(String index, String... parameters) {
        return detail(400, "invalid-parameter", target(index, parameters));
    }

    @Test
    void anInvalidParameterIsRejectedWithItsCorrectForm() {
        finds.create("v", "/v");

        assertThat(invalid("v", "eq=Ghent")).isEqualTo("eq=Ghent is not a JSON array; write eq=['Ghent']");
        assertThat(invalid("v", "eq='Ghent'")).endsWith("write eq=['Ghent']");
        assertThat(invalid("v", "eq=42")).endsWith("write eq=[42]");
        for (String array : List.of("[Ghent]", "[['a']]", "[1", "[1]2", "{'v':1}")) {
            assertThat(invalid("v", "eq=" + array)).contains("put strings in double quotes");
        }
        assertThat(invalid("v", "from=2026-03")).endsWith("write from='2026-03'");
        assertThat(invalid("v", "to=[1]")).endsWith("give one value, as in to='2026-03' or to=18");
        assertThat(invalid("v", "from=")).contains("give one value");
        assertThat(invalid("v", "from=2", "to=1", "reverse=true")).startsWith("from sorts after to");
        assertThat(invalid("v", "from=1", "to='2'")).contains("the same type");
        assertThat(invalid("v", "eq=[1,2]")).contains("the fields /v", "2 values");
        assertThat(invalid("v", "eq=[1]", "prefix=a")).contains("remove one of them");
        assertThat(invalid("v", "eq=[1]", "eq=[2]")).contains("twice");
        assertThat(invalid("v", "city=Ghent")).contains("unknown parameter city", "eq");
        for (String parameter : List.of("limit=0", "limit=1001", "r=0", "r=4", "timeout=x", "values=x", "reverse=x")) {
            assertThat(invalid("v", parameter)).startsWith(parameter);
        }
        assertThat(detail(400, "invalid-parameter", "/v1/find/b/v?prefix=%FF")).contains("UTF-8");
    }

    @Test
    void rejectsOtherPathsMethodsAndTypes() {
        finds.create("by-city", "/city");

        assertThat(detail(404, "no-such-index", "/v1/find/b/by-town")).contains("by-town");
        detail(404, "no-such-index", "/v1/find/other/by-city");
        assertThat(detail(400, "invalid-parameter", "/v1/find/b")).contains("the name of the index is missing");
        detail(414, "bucket-too-long", "/v1/find/" + "b".repeat(129) + "/by-city");
        client.expectRejected(405, "method-not-allowed", "POST /v1/find/b/by-city");
        client.expectRejected(406, "not-acceptable", "GET /v1/find/b/by-city", "Accept", "text/html");
        assertThat(client.expect(200, "HEAD /v1/find/b/by-city").body()).isEmpty();
        client.expect(200, "DELETE /v1/indexes/b/by-city");
        detail(404, "no-such-index", "/v1/find/b/by-city");
    }

    @Test
    void aCursorIsValidOnlyForItsIndexDirectionAndCondition() {
        List.of("a", "b", "c").forEach(key -> finds.put(key, "{'v':1,'w':1}"));
        finds.create("v", "/v");
        finds.create("w", "/w");
        String next = finds.page("v", "eq=[1]", "limit=1").json().path("next").asText();
        String cursor = "cursor=" + next;
        String ofList =
                client.expect(200, "GET /v1/kv/b?limit=1").json().path("cursor").asText();
        String altered = next.substring(0, 4) + (next.charAt(4) == 'A' ? 'B' : 'A') + next.substring(5);

        assertThat(finds.page("v", "eq=[1.0]", "values=false", cursor).json().findValuesAsText("key"))
                .containsExactly("b", "c");
        assertThat(List.of(
                        invalid("w", "eq=[1]", cursor),
                        invalid("v", "eq=[1]", "reverse=true", cursor),
                        invalid("v", "eq=[0]", cursor),
                        invalid("v", "eq=[1]", "cursor=" + altered),
                        invalid("v", "eq=[1]", "cursor=" + ofList),
                        invalid("v", "eq=[1]", "cursor=!"),
                        invalid("v", "eq=[1]", "cursor=")))
                .allMatch(detail -> detail.startsWith("cursor was not issued for this index"));
        client.expect(200, "DELETE /v1/indexes/b/v");
        finds.create("v", "/other");
        assertThat(invalid("v", "eq=[1]", cursor)).startsWith("cursor was not issued");
    }

    @Test
    void anUnfinishedIndexIsARetryableError() {
        finds.put("a", "{'v':1}");
        List.of(0, 1, 2).forEach(cluster.nodes()::stallBackground);
        finds.define("v", "/v");

        Response building = client.expectRejected(503, "index-building", "GET " + target("v"));

        assertThat(building.json().path("retryable").asBoolean()).isTrue();
        assertThat(building.header("Retry-After")).isEqualTo("1");
        List.of(0, 1, 2).forEach(cluster.nodes()::resumeBackground);
        finds.awaitReady("v");
        assertThat(finds.keys("v")).containsExactly("a");
    }

    @Test
    void failsWithoutROwnersInsteadOfReturningFewerRows() {
        finds.put("a", "{'v':1}");
        finds.create("v", "/v");
        cluster.nodes().stop(1);
        cluster.nodes().stop(2);
        cluster.run(Duration.ofSeconds(30));

        assertThat(client.expect(503, "GET " + target("v"))
                        .json()
                        .path("detail")
                        .asText())
                .startsWith("a find needs every partition");
        assertThat(finds.page("v", "r=1").json().findValuesAsText("key")).containsExactly("a");
    }

    @Test
    void namesTheKeysOnceTooManyCannotBeIndexed() {
        String elements = IntStream.range(0, 1_025).boxed().toList().toString();
        IntStream.range(0, 17).forEach(i -> finds.put("large" + i, "{'v':" + elements + "}"));
        finds.create("v", "/v");

        assertThat(detail(409, "index-overflow", target("v", "eq=[7]"))).contains("large0", "large16");
        assertThat(client.expect(200, "GET /v1/indexes/b/v").text()).contains("\"overflow\":true");
        client.expect(204, "DELETE /v1/kv/b/large0?force=true&w=3");
        assertThat(client.expect(200, "GET /v1/indexes/b/v").text()).contains("\"overflow\":false");
        assertThat(finds.keys("v", "eq=[7]")).hasSize(16);
    }

    private String token(String rootToken, String fields) {
        String line = "POST /v1/admin/tokens {" + fields.replace('\'', '"') + "}";
        return "Bearer "
                + new SimHttpClient(cluster.admin(0))
                        .expect(201, line, "Authorization", rootToken)
                        .json()
                        .path("token")
                        .asText();
    }

    @Test
    void needsTheReadPermissionForItsBucketAndChargesTheBytesOfAPage() {
        finds.put("a", "{'v':1,'text':'" + "x".repeat(600_000) + "'}");
        finds.create("v", "/v");
        String root = token("", "'name':'root','allow':'admin'");
        String writer = token(root, "'name':'writer','allow':'write'");
        String foreign = token(root, "'name':'foreign','allow':'read','buckets':['v','bb']");
        String narrow = token(root, "'name':'narrow','allow':'read','buckets':['b'],'bytes':'64KiB/s'");

        client.expectRejected(401, "unauthorized", "GET /v1/find/b/v");
        client.expectRejected(403, "forbidden", "GET /v1/find/b/v", "Authorization", writer);
        client.expectRejected(403, "forbidden", "GET /v1/find/b/v", "Authorization", foreign);
        client.expectRejected(403, "forbidden", "GET /v1/find/b/absent", "Authorization", foreign);
        assertThat(cluster.stream(0, foreign).call("GET", "/v1/find/b/v", "").status())
                .isEqualTo(403);
        client.expect(200, "GET /v1/find/b/v?values=false", "Authorization", narrow);
        client.expect(200, "GET /v1/find/b/v", "Authorization", narrow);
        client.expectRejected(429, "rate-limited", "GET /v1/find/b/v?values=false", "Authorization", narrow);
    }

    @Test
    void clientStreamsAndTheAdminPortReturnTheSamePage() {
        List.of("a", "b").forEach(key -> finds.put(key, "{'v':1}"));
        finds.create("v", "/v");
        Response page = finds.page("v", "eq=[1]", "limit=1");
        String target = target("v", "eq=[1]", "limit=1");

        Frame.Response streamed = cluster.stream(1, null).call("GET", target, "");

        assertThat(streamed.body()).isEqualTo(page.body());
        assertThat(streamed.fields().get("link")).isEqualTo(page.header("Link"));
        assertThat(cluster.admin(2).get(target).body()).isEqualTo(page.body());
        assertThat(cluster.admin(2).get("/v1/indexes/b").json().path("indexes")).hasSize(1);
    }

    @Test
    void appearsInTheSlowRequestsAndTheMetrics() {
        finds.create("v", "/v");
        cluster.nodes().addLatency(1, Duration.ofMillis(200));
        finds.page("v", "r=3");
        cluster.nodes().heal();

        assertThat(cluster.admin(0).get("/v1/admin/slow").json().path("requests"))
                .extracting(request -> request.path("operation").asText() + " "
                        + request.path("bucket").asText())
                .containsExactly("find b");
        assertThat(cluster.admin(0).get("/metrics").text().lines())
                .anyMatch(line -> line.contains("route=\"/v1/find/{bucket}/{name}\"") && line.endsWith(" 1"));
    }
}
