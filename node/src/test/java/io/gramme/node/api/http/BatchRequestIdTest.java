package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code Idempotency-Key} and {@code Gramme-Repeat} on requests that change several keys. */
class BatchRequestIdTest {
    private static final String ADD = "{'op':'add','strong':true,'bucket':'b','key':'k','amount':50}";
    private static final String PUT = "{'op':'put','bucket':'b','key':'k','text':'v'}";
    private static final String INCREMENT = "{'op':'patch','bucket':'docs','key':'k','patch':{'inc':{'':1}}}";

    private final SimHttpCluster cluster = SimHttpCluster.start(3).withStrongKeys();
    private final SimHttpClient client = new SimHttpClient(cluster.data(0));
    private final SimHttpClient other = new SimHttpClient(cluster.data(1));

    @BeforeEach
    void createMergeBucket() {
        client.expect(201, "PUT /v1/buckets/docs {\"siblings\":\"merge\"}");
    }

    @Test
    void aRetriedBatchAppliesEachOfItsChangesOnce() {
        List<String> operations = List.of(ADD, ADD, PUT, INCREMENT, INCREMENT, "{'op':'get','bucket':'b','key':'k'}");

        client.batch("", operations, "Idempotency-Key", "one");
        other.batch("", operations, "Idempotency-Key", "one");
        assertThat(other.batch("", operations, "Idempotency-Key", "one", "Gramme-Repeat", "true"))
                .extracting(result -> result.path("status").asInt())
                .containsExactly(200, 200, 204, 204, 204, 200);

        assertThat(client.expect(200, "GET /v1/strong/b/k").text()).isEqualTo("100");
        assertThat(client.expect(200, "GET /v1/kv/docs/k").text()).isEqualTo("2");
        client.batch("", operations, "Idempotency-Key", "two");
        assertThat(client.expect(200, "GET /v1/strong/b/k").text()).isEqualTo("200");
    }

    @Test
    void aChangeKeepsAnIdentityOfItsOwn() {
        List<String> operations = List.of(
                ADD.replace("'op'", "'idempotencyKey':'own','op'"),
                INCREMENT.replace("'op'", "'sequence':'sender:1','op'"));

        client.batch("", operations, "Idempotency-Key", "one");
        client.batch("", operations, "Idempotency-Key", "two");

        assertThat(client.expect(200, "GET /v1/strong/b/k").text()).isEqualTo("50");
        assertThat(client.expect(200, "GET /v1/kv/docs/k").text()).isEqualTo("1");
    }

    @Test
    void aLateRetryOfABatchIsNotApplied() {
        assertThat(client.batch("", List.of(INCREMENT), "Idempotency-Key", "one", "Gramme-Repeat", "late")
                        .toString())
                .contains("too-late");
        client.expect(404, "GET /v1/kv/docs/k");
    }

    @Test
    void aRepeatWithoutAnyRequestIdIsRefused() {
        assertThat(client.batch("", List.of(ADD, INCREMENT), "Gramme-Repeat", "true"))
                .extracting(result -> result.path("status").asInt())
                .containsExactly(400, 400);
    }

    @Test
    void aClearRefusesARequestIdThatItCannotHonour() {
        client.expect(204, "PUT /v1/kv/b/k v");

        client.expectRejected(400, "unsupported-header", "POST /v1/clear/b", "Idempotency-Key", "one");

        client.expect(200, "GET /v1/kv/b/k");
    }
}
