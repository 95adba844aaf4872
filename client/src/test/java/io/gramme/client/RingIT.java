package io.gramme.client;

import static io.gramme.client.transport.WireFixture.WAIT_LIMIT;
import static io.gramme.client.transport.WireFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.transport.TestNode;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Ring requests by the application, for example for a health check. */
class RingIT {
    private static final String RING = "{\"epoch\":\"3\",\"partitions\":1,\"members\":"
            + "[{\"index\":0,\"name\":\"n1\",\"data\":\"ITSELF\",\"state\":\"alive\"}],\"rows\":[[0]]}";

    private static TestNode node(int status, String body) throws Exception {
        return node(status, body, new CountDownLatch(0));
    }

    private static TestNode node(int status, String body, CountDownLatch mayRespond) throws Exception {
        return new TestNode(TestNode.UpgradeMode.HTTP, request -> {
            await(mayRespond);
            Fields fields = new Fields().add("Gramme-Request-Id", "q");
            String responseBody =
                    body.replace("ITSELF", String.valueOf(request.fields().get("Host")));
            return new Frame.Response(request.id(), status, fields, responseBody.getBytes(StandardCharsets.UTF_8));
        });
    }

    private static GrammeClient.Builder builder() {
        return GrammeClient.builder().requestTimeout(WAIT_LIMIT).attemptTimeout(WAIT_LIMIT);
    }

    /** The first node is chosen at random, so the test uses ten clients. */
    @Test
    void returnsTheRingIfAnyNodeServesIt() throws Exception {
        String draining = "{\"type\":\"https://gramme.io/problems/draining\",\"outcome\":\"none\",\"retryable\":true}";
        try (TestNode drainingNode = node(503, draining);
                TestNode servingNode = node(200, RING)) {
            for (int i = 0; i < 10; i++) {
                try (GrammeClient gramme = builder()
                        .endpoint(drainingNode.address() + "," + servingNode.address())
                        .build()) {
                    assertThat(gramme.ring().members()).hasSize(1);
                }
            }
        }
    }

    /**
     * A client that only requests the ring, as a health check does, must not accumulate undelivered listener events.
     */
    @Test
    void reportsARingRequestToListeners() throws Exception {
        List<String> events = new ArrayList<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void onAttempt(URI node, String method, int status, Duration elapsed) {
                events.add(method + " " + status);
            }

            @Override
            public void onRequest(String operation, String result, Duration elapsed) {
                events.add(operation + " " + result);
            }
        };
        try (TestNode node = node(200, RING);
                GrammeClient gramme = builder()
                        .endpoint(node.address().toString())
                        .listener(listener)
                        .build()) {
            gramme.ring();
            assertThat(events).contains("GET 200").endsWith("ring ok");
        }
    }

    /** The ring request occupies the only slot, which must then go to a queued request. */
    @Test
    void anUnreadableRingDoesNotBlockQueuedRequests() throws Exception {
        CountDownLatch mayRespond = new CountDownLatch(1);
        try (TestNode node = node(200, RING.replace("ITSELF", "no address"), mayRespond);
                GrammeClient gramme = builder()
                        .endpoint(node.address().toString())
                        .maxInFlightPerNode(1)
                        .build()) {
            CompletableFuture<Siblings<String>> queued =
                    gramme.bucket("cart", Codec.utf8(), Codec.utf8()).async().getAll("a");
            mayRespond.countDown();
            assertThat(queued).succeedsWithin(WAIT_LIMIT).isNotNull();
        }
    }
}
