package io.gramme.node.api.http;

import static io.gramme.node.api.http.SimHttpClient.firstAttempt;
import static io.gramme.node.api.http.SimHttpClient.retryAttempt;
import static io.gramme.node.api.http.SimHttpClient.version;
import static io.gramme.node.api.http.StatusTableTest.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code /v1/strong/{bucket}/{key}}. */
class StrongRouteTest {
    private static final String KEY = "/v1/strong/shop/lamp";

    private final SimHttpCluster cluster = SimHttpCluster.start(3).withStrongKeys();
    private final SimHttpClient client = new SimHttpClient(cluster.data(0));
    private final SimHttpClient other = new SimHttpClient(cluster.data(1));

    @Test
    void storesAValueIndependentlyOfThePlainKey() {
        client.expect(204, "PUT /v1/kv/shop/lamp plain");
        client.expectRejected(404, "key-not-found", "GET " + KEY);

        Response put =
                client.expect(204, "PUT " + KEY + "?ttl=1h red", "Content-Type", "text/x", "Gramme-Meta-By", "me");
        Response read = other.expect(200, "GET " + KEY);

        assertThat(read.text()).isEqualTo("red");
        assertThat(read.headers())
                .containsEntry("content-type", "text/x")
                .containsEntry("gramme-meta-by", "me")
                .containsEntry("etag", put.header("ETag"))
                .containsEntry("gramme-version", put.header("Gramme-Version"))
                .doesNotContainKeys("gramme-context", "gramme-siblings");
        assertThat(read.header("Gramme-Ttl")).matches("3599\\d{3}ms");
        assertThat(put.headers()).doesNotContainKey("gramme-context");
        assertThat(other.expect(200, "HEAD " + KEY).header("Content-Length")).isEqualTo("3");

        Response deleted = other.expect(204, "DELETE " + KEY);
        assertThat(version(deleted)).isGreaterThan(version(put));
        assertThat(deleted.header("ETag")).isNull();
        client.expectRejected(404, "key-not-found", "GET " + KEY);
        client.expect(204, "DELETE " + KEY);
        assertThat(client.expect(200, "GET /v1/kv/shop/lamp").text()).isEqualTo("plain");
    }

    @Test
    void aFailedConditionReturnsTheCurrentVersion() {
        assertThat(client.expectRejected(412, "precondition-failed", "PUT " + KEY + " a", "If-Match", "*")
                        .headers())
                .doesNotContainKeys("etag", "gramme-version");
        String created =
                client.expect(204, "PUT " + KEY + " a", "If-None-Match", "*").header("ETag");
        Response swapped = other.expect(204, "PUT " + KEY + " b", "If-Match", "\"other\", " + created);

        for (String line : List.of("PUT " + KEY + " c", "DELETE " + KEY, "POST " + KEY + "?add=1")) {
            for (Response refused : List.of(
                    client.expectRejected(412, "precondition-failed", line, "If-Match", created),
                    client.expectRejected(412, "precondition-failed", line, "If-None-Match", "*"))) {
                assertThat(refused.header("ETag")).isEqualTo(swapped.header("ETag"));
                assertThat(version(refused)).isEqualTo(version(swapped));
            }
        }
        assertThat(client.expect(200, "GET " + KEY).text()).isEqualTo("b");
    }

    @Test
    void addsWithinTheRangeOfSixtyFourBits() {
        assertThat(client.expect(200, "POST " + KEY + "?add=-5").text()).isEqualTo("-5");
        Response sum = other.expect(200, "POST " + KEY + "?add=+" + Long.MAX_VALUE);

        assertThat(sum.text()).isEqualTo(Long.toString(Long.MAX_VALUE - 5));
        assertThat(client.expect(200, "GET " + KEY).header("ETag")).isEqualTo(sum.header("ETag"));
        client.expectRejected(409, "not-a-number", "POST " + KEY + "?add=6");
        client.expect(204, "PUT " + KEY + " five");
        client.expectRejected(409, "not-a-number", "POST " + KEY + "?add=1");
    }

    @Test
    void everyKindOfWriteChecksItsFencingToken() {
        client.expect(204, "PUT " + KEY + " 1", "Gramme-Fence", "9");
        for (String line : List.of("PUT " + KEY + " 2", "POST " + KEY + "?add=1", "DELETE " + KEY)) {
            other.expectRejected(412, "fenced", line, "Gramme-Fence", "8");
            assertThat(other.send(line, "Gramme-Fence", "9").status()).isIn(200, 204);
        }
    }

    @Test
    void aRetryReturnsTheOriginalResponse() {
        Response base = client.expect(204, "PUT " + KEY + " 10");
        Response added = client.expect(200, "POST " + KEY + "?add=1", firstAttempt("a", base));
        client.expect(200, "POST " + KEY + "?add=100");

        for (String[] headers : List.of(retryAttempt("a", base), new String[] {"Idempotency-Key", "a"})) {
            Response again = other.expect(200, "POST " + KEY + "?add=1", headers);
            assertThat(again.text()).isEqualTo("11");
            assertThat(version(again)).isEqualTo(version(added));
        }
        assertThat(client.expect(200, "GET " + KEY).text()).isEqualTo("111");
    }

    @Test
    void theRejectionOfARetryAlsoAppliesToADelayedFirstAttempt() {
        Response base = client.expect(204, "PUT " + KEY + " text");
        client.expectRejected(409, "not-a-number", "POST " + KEY + "?add=1", retryAttempt("a", base));
        client.expect(204, "DELETE " + KEY);

        other.expectRejected(409, "not-a-number", "POST " + KEY + "?add=1", firstAttempt("a", base));
    }

    @Test
    void aTooLateErrorReturnsTheVersionForANewRequest() {
        String add = "POST " + KEY + "?add=1";
        String future = Long.toString(Long.MAX_VALUE);

        Response late = client.expectRejected(409, "too-late", add, "Idempotency-Key", "a", "Gramme-Since", future);
        Response repeated = client.send(add, "Idempotency-Key", "b", "Gramme-Since", future, "Gramme-Repeat", "true");

        assertProblem(repeated, 409, "too-late", "unknown");
        assertThat(client.expect(200, add, firstAttempt("a", late)).text()).isEqualTo("1");
    }

    @Test
    void rejectsInvalidInputAndNamesTheParameter() {
        for (String parameter : List.of("r=1", "pr=1", "w=1", "pw=1", "siblings=keep", "consistent=1", "force=1")) {
            for (String template : List.of("GET %s?", "PUT %s?", "DELETE %s?", "POST %s?add=1&")) {
                assertInvalid("parameter " + parameter.split("=")[0] + ";", template.formatted(KEY) + parameter);
            }
        }
        for (String header : List.of("Gramme-Context", "Gramme-Read-After")) {
            for (String line : List.of("GET " + KEY, "PUT " + KEY, "DELETE " + KEY, "GET /v1/strong/shop")) {
                assertInvalid(header, line, header, "x");
            }
        }
        assertInvalid("such as add=1", "POST " + KEY + " 5");
        assertInvalid("add=9223372036854775808", "POST " + KEY + "?add=9223372036854775808");
        assertInvalid("ttl=30 ", "PUT " + KEY + "?ttl=30");
        assertInvalid("Gramme-Fence=0", "PUT " + KEY, "Gramme-Fence", "0");
        assertInvalid("Gramme-Since=-1", "PUT " + KEY, "Gramme-Since", "-1");
        assertInvalid("If-None-Match", "PUT " + KEY, "If-None-Match", "\"tag\"");
        assertInvalid("reserved", "PUT " + KEY, "Content-Type", "Application/vnd.gramme.lock; v=1");
        assertInvalid("the key is empty", "PUT /v1/strong/shop/");
        assertInvalid("%2F", "PUT " + KEY + "/more");
        client.expectRejected(400, "unsupported-header", "POST " + KEY + "?add=1", "X-HTTP-Method-Override", "DELETE");
        assertProblem(client.send("PUT " + KEY, "Gramme-Repeat", "true"), 400, "invalid-parameter", "unknown");
        assertProblem(
                client.send("PUT " + KEY, "Gramme-Repeat", "maybe", "Idempotency-Key", "a"),
                400,
                "invalid-parameter",
                "unknown");
        client.expectRejected(404, "key-not-found", "GET " + KEY);
    }

    private void assertInvalid(String detail, String line, String... headers) {
        assertThat(client.expectRejected(400, "invalid-parameter", line, headers)
                        .text())
                .contains(detail);
    }

    @Test
    void onlyTheBucketsTtlAndValueLimitApply() {
        client.expect(
                201, "PATCH /v1/buckets/shop {\"ttl\":\"5s\",\"maxValueBytes\":4,\"w\":3,\"requireContext\":true}");
        cluster.nodes().stop(2);

        client.expectRejected(413, "value-too-large", "PUT " + KEY + " 12345");
        client.expect(204, "PUT " + KEY + " 1");
        client.expect(204, "PUT " + KEY + " 2");
        client.expect(201, "POST /v1/locks/shop/job?ttl=1m&owner=a-long-name");
        cluster.run(Duration.ofSeconds(6));

        client.expectRejected(404, "key-not-found", "GET " + KEY);
        client.expect(200, "GET /v1/locks/shop/job");
    }

    @Test
    void aWatchEndsWhenItsKeyIsCreatedOrDeleted() {
        SimRequest creation = other.watch(KEY, other.send("GET " + KEY).header("ETag"));
        client.expect(204, "PUT /v1/kv/shop/lamp plain");
        cluster.run(Duration.ofSeconds(2));
        assertThat(creation.isDone()).isFalse();
        Response put = client.expect(204, "PUT " + KEY + " red");
        cluster.runUntil("the watch ends", creation::isDone);
        assertThat(creation.response().text()).isEqualTo("red");

        SimRequest deletion = other.watch(KEY, put.header("ETag"));
        Response settled = client.expect(304, "GET " + KEY + "?settle=true", "If-None-Match", put.header("ETag"));
        assertThat(version(settled)).isEqualTo(version(put));
        cluster.run(Duration.ofSeconds(2));
        assertThat(deletion.isDone()).isFalse();
        client.expect(204, "DELETE " + KEY);
        cluster.runUntil("the watch ends", deletion::isDone);
        assertThat(deletion.response().status()).isEqualTo(404);
    }

    @Test
    void withoutAMajorityARetryHasAnUnknownOutcome() {
        Response base = client.expect(204, "PUT " + KEY + " a");
        cluster.nodes().stop(1);
        cluster.nodes().stop(2);
        cluster.run(Duration.ofSeconds(30));

        client.expectRejected(503, "no-majority", "GET " + KEY, "Gramme-Repeat", "true");
        client.expectRejected(
                503, "no-majority", "PUT " + KEY + " b", "Idempotency-Key", "b", "Gramme-Repeat", "false");
        assertProblem(client.send("PUT " + KEY + " b", retryAttempt("b", base)), 503, "no-majority", "unknown");
    }
}
