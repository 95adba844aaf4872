package io.gramme.client;

import static io.gramme.client.transport.Wires.WAIT_LIMIT;
import static io.gramme.client.transport.Wires.await;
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

/** The ring as an application asks for it, for its health among other things. */
class RingIT {
    private static final String RING = "{\"epoch\":\"3\",\"partitions\":1,\"members\":"
            + "[{\"index\":0,\"name\":\"n1\",\"data\":\"ITSELF\",\"state\":\"alive\"}],\"rows\":[[0]]}";

    private static TestNode node(int status, String body) throws Exception {
        return node(status, body, new CountDownLatch(0));
    }

    private static TestNode node(int status, String body, CountDownLatch respond) throws Exception {
        return new TestNode(TestNode.Offers.HTTP, request -> {
            await(respond);
            Fields fields = new Fields().add("Gramme-Request-Id", "q");
            String told = body.replace("ITSELF", String.valueOf(request.fields().get("Host")));
            return new Frame.Response(request.id(), status, fields, told.getBytes(StandardCharsets.UTF_8));
        });
    }

    private static GrammeClient.Builder builder() {
        return GrammeClient.builder().requestTimeout(WAIT_LIMIT).attemptTimeout(WAIT_LIMIT);
    }

    /** Which one is asked first is drawn, so ten clients ask. */
    @Test
    void isToldWhileAnyNodeTellsIt() throws Exception {
        String draining = "{\"type\":\"https://gramme.io/problems/draining\",\"outcome\":\"none\",\"retryable\":true}";
        try (TestNode stops = node(503, draining);
                TestNode serves = node(200, RING)) {
            for (int client = 0; client < 10; client++) {
                try (GrammeClient gramme = builder()
                        .endpoint(stops.address() + "," + serves.address())
                        .build()) {
                    assertThat(gramme.ring().members()).hasSize(1);
                }
            }
        }
    }

    /** Whoever asks for nothing else, as a health check does, must not gather news that nobody is told. */
    @Test
    void isARequestThatListenersHearOf() throws Exception {
        List<String> heard = new ArrayList<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void onAttempt(URI node, String method, int status, Duration elapsed) {
                heard.add(method + " " + status);
            }

            @Override
            public void onRequest(String operation, String result, Duration elapsed) {
                heard.add(operation + " " + result);
            }
        };
        try (TestNode node = node(200, RING);
                GrammeClient gramme = builder()
                        .endpoint(node.address().toString())
                        .listener(listener)
                        .build()) {
            gramme.ring();
            assertThat(heard).contains("GET 200").endsWith("ring ok");
        }
    }

    /** The question for the ring takes the only place; what it leaves is offered to whoever waits. */
    @Test
    void oneThatCannotBeReadHoldsUpNobody() throws Exception {
        CountDownLatch respond = new CountDownLatch(1);
        try (TestNode node = node(200, RING.replace("ITSELF", "no address"), respond);
                GrammeClient gramme = builder()
                        .endpoint(node.address().toString())
                        .maxInFlightPerNode(1)
                        .build()) {
            CompletableFuture<Siblings<String>> queued =
                    gramme.bucket("cart", Codec.utf8(), Codec.utf8()).async().getAll("a");
            respond.countDown();
            assertThat(queued).succeedsWithin(WAIT_LIMIT).isNotNull();
        }
    }
}
