package io.gramme.client;

import static io.gramme.client.transport.WireFixture.WAIT_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.transport.RawRequest;
import io.gramme.client.transport.TestNode;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Values, siblings, sessions and failures over real sockets, against a server with the statuses of the HTTP contract.
 */
@ParameterizedClass
@EnumSource(names = {"STREAMS", "HTTP"})
class BucketIT {
    private static final String SIBLINGS = "{\"bucket\":\"cart\",\"key\":\"both\",\"context\":\"cs\",\"siblings\":["
            + "{\"tag\":\"t1\",\"contentType\":\"text/plain\",\"lastModified\":\"2026-01-01T00:00:00Z\",\"size\":1,\"text\":\"b\"},"
            + "{\"tag\":\"t2\",\"contentType\":\"application/octet-stream\",\"size\":1,\"base64\":\"YQ==\"}]}";

    /** The last request for a value, by HTTP method. */
    private final Map<String, Frame.Request> lastRequests = new ConcurrentHashMap<>();

    private final TestNode node;
    private final GrammeClient client;

    /** @param upgradeMode whether the node supports client streams or behaves like an older release */
    BucketIT(TestNode.UpgradeMode upgradeMode) throws IOException {
        node = new TestNode(upgradeMode, this::respond);
        client = GrammeClient.builder()
                .endpoint(node.address().toString())
                .requestTimeout(WAIT_LIMIT)
                .attemptTimeout(WAIT_LIMIT)
                .build();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        client.close();
        node.close();
    }

    private Frame.Response respond(Frame.Request request) {
        String path = request.target();
        if (!path.startsWith("/v1/kv/")) {
            return problem(request, 503, "overloaded", "none");
        }
        lastRequests.put(request.method(), request);
        if (path.contains("/both?") && request.method().equals("GET")) {
            return respond(request, 300, SIBLINGS, "Gramme-Context", "cs", "ETag", "\"e\"");
        }
        if (path.contains("/none?")) {
            return problem(request, 404, "key-not-found", "none");
        }
        if (path.contains("/full?")) {
            return problem(request, 409, "too-many-siblings", "none");
        }
        if (path.contains("/secret?")) {
            return problem(request, 403, "forbidden", "none");
        }
        return request.method().equals("GET")
                ? respond(
                        request,
                        200,
                        "seven",
                        "Gramme-Context",
                        "c7",
                        "Content-Type",
                        "text/plain",
                        "Last-Modified",
                        "Thu, 01 Jan 2026 00:00:00 GMT",
                        "ETag",
                        "\"e7\"")
                : respond(request, 204, "", "Gramme-Context", "c8");
    }

    private static Frame.Response respond(Frame.Request request, int status, String body, String... headers) {
        Fields fields = new Fields();
        for (int i = 0; i < headers.length; i += 2) {
            fields.add(headers[i], headers[i + 1]);
        }
        return new Frame.Response(request.id(), status, fields, body.getBytes(StandardCharsets.UTF_8));
    }

    private static Frame.Response problem(Frame.Request request, int status, String type, String outcome) {
        String body = "{\"type\":\"https://gramme.io/problems/" + type + "\",\"detail\":\"d\",\"outcome\":\"" + outcome
                + "\",\"requestId\":\"q\"}";
        return respond(request, status, body, "Content-Type", "application/problem+json", "Gramme-Context", "ct");
    }

    private Bucket<String, String> bucket() {
        return client.bucket("cart", Codec.utf8(), Codec.utf8());
    }

    @Test
    void readsAValueWithItsContext() {
        assertThat(bucket().get("seven"))
                .contains(new Versioned<>("seven", new Context("c7"), "\"e7\"", Instant.parse("2026-01-01T00:00:00Z")));
        assertThat(bucket().get("none")).isEmpty();
        assertThat(bucket().getAll("none").context()).isEqualTo(new Context("ct"));
    }

    @Test
    void percentEncodesKeysOfAnyBytes() {
        bucket().get("../a b/ü");
        assertThat(lastRequests.get("GET").target()).startsWith("/v1/kv/cart/%2E%2E%2Fa%20b%2F%C3%BC?");
    }

    @Test
    void siblingsAreReturnedOrResolvedAndNeverPickedSilently() {
        Siblings<String> siblings = bucket().getAll("both");
        assertThat(siblings.all()).extracting(Sibling::value).containsExactly("b", "a");
        assertThat(siblings.context()).isEqualTo(new Context("cs"));
        assertThatThrownBy(() -> bucket().get("both"))
                .isInstanceOfSatisfying(
                        SiblingsException.class, e -> assertThat(e.siblings()).isEqualTo(siblings));
        Bucket<String, String> resolving = bucket().withResolver(Resolver.merging(ResolverLawsTest::union));
        assertThat(resolving.get("both").orElseThrow().value()).isEqualTo("ab");
    }

    @Test
    void anUpdateWritesTheResolvedAndChangedValueWithTheContext() {
        Bucket<String, String> resolving = bucket().withResolver(Resolver.merging(ResolverLawsTest::union));
        assertThat(resolving.update("both", () -> "", value -> ResolverLawsTest.union(value, "c")))
                .isEqualTo("abc");
        assertThat(lastRequests.get("PUT").body())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("abc");
        assertThat(lastRequests.get("PUT").fields().get("Gramme-Context")).isEqualTo("cs");
        assertThatThrownBy(() -> resolving.update("full", () -> "", value -> value))
                .isInstanceOf(ConflictException.class);
    }

    @Test
    void aSessionRequiresTheVersionsItHasSeen() {
        Bucket<String, String> sessionBucket = bucket().in(client.session());
        sessionBucket.get("a");
        assertThat(lastRequests.get("GET").fields().get("Gramme-Read-After")).isNull();
        sessionBucket.get("a");
        assertThat(lastRequests.get("GET").fields().get("Gramme-Read-After")).isEqualTo("c7");
        sessionBucket.put("a", "x", new Context("c7"));
        sessionBucket.get("a");
        assertThat(lastRequests.get("GET").fields().get("Gramme-Read-After")).isEqualTo("c8");
        sessionBucket.get("b");
        assertThat(lastRequests.get("GET").fields().get("Gramme-Read-After")).isNull();
    }

    @Test
    void failuresHaveSpecificExceptionTypes() {
        assertThatThrownBy(() -> bucket().get("secret")).isInstanceOfSatisfying(AuthException.class, e -> {
            assertThat(e.requestId()).isEqualTo("q");
            assertThat(e.retryable()).isFalse();
        });
        assertThatThrownBy(() -> bucket().delete("a", Context.none())).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aStoppedServerIsATransportFailureWithOutcomeNone() throws Exception {
        node.close();
        // The first request may have been in flight when the connection broke.
        assertThatThrownBy(() -> bucket().put("a", "x", Context.none())).isInstanceOf(TransportException.class);
        assertThatThrownBy(() -> bucket().put("a", "x", Context.none()))
                .isInstanceOfSatisfying(
                        TransportException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NONE));
        RawRequest raw = RawRequest.of("GET", "/health/live", Map.of());
        assertThat(client.exchange(node.address(), raw, WAIT_LIMIT))
                .failsWithin(WAIT_LIMIT)
                .withThrowableOfType(java.util.concurrent.ExecutionException.class)
                .withCauseInstanceOf(TransportException.class);
    }
}
