package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Writes that would exceed the limits of an index. With four nodes, some of them are forwarded. */
class TooLargeToIndexTest {
    private static final String PROBLEM = "too-large-to-index";
    private static final String[] PATCH = {"Content-Type", "application/vnd.gramme.patch+json"};

    private final SimHttpCluster cluster = SimHttpCluster.start(4, Map.of("storage.segment", "16MiB"));
    private final SimHttpClient client = new SimHttpClient(cluster.data(0));

    private static String numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).collect(Collectors.joining(",", "[", "]"));
    }

    private static String tags(int count) {
        return "{\"tags\":" + numbers(count) + "}";
    }

    private void createIndex() {
        client.expect(201, "PUT /v1/indexes/b/by-tag {\"fields\":[\"/tags\"]}");
    }

    @Test
    void refusesPutsBeyondTheLimitsOnEveryPath() {
        createIndex();
        client.expect(204, "PUT /v1/kv/b/full " + tags(1_024));
        client.expect(204, "PUT /v1/kv/b/unindexed {\"other\":" + numbers(2_000) + "}");
        client.expect(204, "PUT /v1/kv/other/k " + tags(1_025));
        for (int node = 0; node < 4; node++) {
            assertThat(new SimHttpClient(cluster.data(node))
                            .expectRejected(413, PROBLEM, "PUT /v1/kv/b/k " + tags(1_025))
                            .text())
                    .contains("more than 1024 terms", "the index by-tag");
        }
        client.expect(404, "GET /v1/kv/b/k");
        client.expectRejected(413, PROBLEM, "PUT /v1/items/b/k/s " + tags(1_025));
        String put = "{'op':'put','bucket':'b','key':'k','value':" + tags(1_025);
        assertThat(client.batch("", List.of(put + "}", put + ",'restore':true}")))
                .map(result -> result.path("status").asInt())
                .containsExactly(413, 204);
        client.expect(204, "PUT /v1/kv/b/oversize?oversize=true " + tags(1_025));
        cluster.withStrongKeys();
        assertThat(client.send("PUT /v1/strong/b/k " + tags(1_025)).status()).isBetween(200, 204);

        client.expect(201, "PUT /v1/indexes/b/pairs {\"fields\":[\"/x\",\"/y\"]}");
        client.expect(204, "PUT /v1/kv/b/pairs {\"x\":" + numbers(32) + ",\"y\":" + numbers(32) + "}");
        client.expectRejected(413, PROBLEM, "PUT /v1/kv/b/k {\"x\":" + numbers(32) + ",\"y\":" + numbers(33) + "}");

        client.expect(201, "PUT /v1/buckets/b {\"maxValueBytes\":4000000}");
        assertThat(client.expectRejected(413, PROBLEM, "PUT /v1/kv/b/long " + "x".repeat((2 << 20) + 1))
                        .text())
                .contains("2097153 bytes, more than 2097152");
    }

    @Test
    void refusesAPutWhoseSiblingsTogetherExceedTheLimits() {
        createIndex();
        client.expect(204, "PUT /v1/kv/b/k?w=3 " + tags(1_024));
        client.expect(204, "PUT /v1/kv/b/k?w=3 {\"tags\":7}");
        String oneMore = "PUT /v1/kv/b/k?w=3 {\"tags\":\"new\"}";
        assertThat(client.expectRejected(413, PROBLEM, oneMore).text())
                .contains("3 siblings", "the index by-tag", "write with the context");

        String context = client.send("GET /v1/kv/b/k?r=3").header("Gramme-Context");
        client.expect(204, oneMore, "Gramme-Context", String.valueOf(context));
    }

    @Test
    void refusesOnlyTheChangesThatMakeADocumentOverflow() {
        client.expect(201, "PUT /v1/buckets/b {\"siblings\":\"merge\"}");
        client.expect(204, "PUT /v1/kv/b/old?w=3 " + tags(1_100));
        createIndex();
        client.expect(204, "PATCH /v1/kv/b/old {\"inc\":{\"/n\":1}}", PATCH);
        client.expectRejected(413, PROBLEM, "PUT /v1/kv/b/k " + tags(1_025));
        client.expect(204, "PUT /v1/kv/b/oversize?oversize=true " + tags(1_025));

        client.expect(204, "PATCH /v1/kv/b/k?w=3 {\"add\":{\"/tags\":" + numbers(1_000) + "}}", PATCH);
        String more = IntStream.range(1_000, 1_023).boxed().toList().toString();
        client.expect(204, "PATCH /v1/kv/b/k?w=3 {\"add\":{\"/tags\":" + more + "}}", PATCH);
        String inc = "{'inc':{'/n':1}}";
        List<SimRequest> sharingACommit =
                List.of(inc, inc, "{'add':{'/tags':['a','b']}}", inc, "{'add':{'/tags':['c']}}").stream()
                        .map(patch -> cluster.data(0)
                                .begin(
                                        "PATCH",
                                        "/v1/kv/b/k",
                                        Map.of(PATCH[0], PATCH[1]),
                                        patch.replace('\'', '"').getBytes(UTF_8)))
                        .toList();
        cluster.runUntil("all have a response", () -> sharingACommit.stream().allMatch(SimRequest::isDone));
        assertThat(sharingACommit).map(request -> request.response().status()).containsExactly(204, 204, 413, 204, 204);
        assertThat(client.expect(200, "GET /v1/kv/b/k?r=3").text())
                .contains("\"n\":3", "\"c\"")
                .doesNotContain("\"a\"");
    }
}
