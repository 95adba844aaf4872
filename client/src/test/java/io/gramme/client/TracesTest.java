package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.Fate;
import io.gramme.client.traces.OpenTelemetryTracer;
import io.gramme.client.traces.Spans;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The spans of requests, and the trace context that is sent to nodes. */
class TracesTest {
    private static final Map<String, String> FIELDS = Map.of("gramme-request-id", "q", "gramme-context", "c");
    private static final String FIRST = "127.0.0.1:7070";
    private static final String SECOND = "127.0.0.1:7170";

    private final Spans spans = new Spans();

    private GrammeClient.Builder builder() {
        return GrammeClient.builder().tracer(new OpenTelemetryTracer(spans));
    }

    private AsyncBucket<String, String> bucket(VirtualWire wire, String... nodes) {
        GrammeClient.Builder builder = builder();
        List.of(nodes).forEach(builder::endpoint);
        return bucket(builder.build(wire));
    }

    private static AsyncBucket<String, String> bucket(GrammeClient client) {
        return client.bucket("cart", Codec.utf8(), Codec.utf8()).async();
    }

    private static VirtualWire wire(Function<VirtualWire.Sent, Fate> script) {
        return new VirtualWire(sent -> sent.request().target().startsWith("/v1/ring")
                ? Fate.response(0, 503, FIELDS, "")
                : script.apply(sent));
    }

    static String traceparent(SpanData span) {
        String flags = span.getSpanContext().getTraceFlags().asHex();
        return "00-" + span.getTraceId() + "-" + span.getSpanId() + "-" + flags;
    }

    private static String name(VirtualWire.Sent sent) {
        return "get " + sent.node().getAuthority();
    }

    @Test
    void aFailoverIsAFailedAttemptAndItsSuccessor() {
        VirtualWire wire = wire(new Function<>() {
            private boolean failed;

            @Override
            public Fate apply(VirtualWire.Sent sent) {
                boolean first = !failed;
                failed = true;
                return first ? Fate.reset(3) : Fate.response(1, 200, FIELDS, "x");
            }
        });
        Span caller = spans.application().spanBuilder("POST /order").startSpan();
        try (Scope current = caller.makeCurrent()) {
            wire.run(bucket(wire, FIRST, SECOND).get("alice")).join();
        }
        SpanData request = spans.single("get cart");
        assertThat(request.getParentSpanContext()).isEqualTo(caller.getSpanContext());
        assertThat(request.getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
        assertThat(request.getAttributes().get(AttributeKey.stringKey("db.collection.name")))
                .isEqualTo("cart");
        List<VirtualWire.Sent> sent = wire.data();
        SpanData failed = spans.single(name(sent.get(0)));
        SpanData successor = spans.single(name(sent.get(1)));
        assertThat(List.of(failed, successor))
                .allSatisfy(attempt -> assertThat(attempt.getParentSpanId()).isEqualTo(request.getSpanId()));
        assertThat(failed.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
        assertThat(successor.getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
        assertThat(successor.getAttributes().get(AttributeKey.longKey("http.request.resend_count")))
                .isEqualTo(1);
        assertThat(sent)
                .extracting(one -> one.request().headers().get("traceparent"))
                .containsExactly(traceparent(failed), traceparent(successor));
    }

    @Test
    void aHedgedReadIsTwoAttempts() {
        int[] count = {0};
        VirtualWire wire = wire(sent -> Fate.response(++count[0] == 101 ? 500 : 5, 200, FIELDS, "x"));
        AsyncBucket<String, String> bucket = bucket(wire, FIRST, SECOND);
        for (int i = 0; i < 100; i++) {
            wire.run(bucket.get("k" + i)).join();
        }
        int before = spans.names().size();
        wire.run(bucket.get("slow")).join();
        wire.run(new CompletableFuture<>());
        List<String> after = spans.names().subList(before, spans.names().size());
        // The faster attempt, then the request, then the slower attempt.
        assertThat(after).hasSize(3).element(1).isEqualTo("get cart");
        assertThat(after).contains("get " + FIRST, "get " + SECOND);
    }

    @Test
    void recordsTheErrorOfAFailureButNotOfAMissingKey() {
        String problem =
                "{\"type\":\"https://gramme.io/problems/quorum-failed\",\"outcome\":\"none\",\"retryable\":false}";
        VirtualWire wire = wire(sent -> sent.request().target().contains("/none")
                ? Fate.response(1, 404, FIELDS, "")
                : Fate.response(1, 503, FIELDS, problem));
        AsyncBucket<String, String> bucket = bucket(wire, FIRST);
        assertThat(wire.run(bucket.get("none")).join()).isEmpty();
        assertThat(spans.single("get cart").getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
        assertThat(wire.run(bucket.create("a", "x"))).isCompletedExceptionally();
        SpanData failed = spans.single("create cart");
        assertThat(failed.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
        assertThat(failed.getAttributes().get(AttributeKey.stringKey("error.type")))
                .isEqualTo("quorum-failed");
        assertThat(failed.getAttributes().get(AttributeKey.stringKey("db.response.status_code")))
                .isEqualTo("503");
    }

    /** Java's URI class does not parse a host name with an underscore, which container names often have. */
    @Test
    void everyAttemptNamesItsNode() {
        VirtualWire wire = wire(sent -> Fate.response(1, 200, FIELDS, "x"));
        wire.run(bucket(wire, "shop_node_1").get("alice")).join();
        assertThat(spans.single("get shop_node_1:7070").getAttributes().asMap())
                .containsEntry(AttributeKey.stringKey("server.address"), "shop_node_1")
                .containsEntry(AttributeKey.longKey("server.port"), 7070L);
    }

    /** A proxy that redirects to another scheme repeats the whole URL. */
    @Test
    void aProxyThatRedirectsPutsNoKeyIntoSpans() {
        Map<String, String> elsewhere = Map.of("location", "https://shop.test:7071/v1/kv/cart/alice?timeout=2000");
        VirtualWire wire = wire(sent -> Fate.foreign(1, 301, elsewhere, ""));
        assertThat(wire.run(bucket(wire, FIRST).get("alice"))).isCompletedExceptionally();
        List<SpanData> all = new ArrayList<>(spans.named("get " + FIRST));
        all.add(spans.single("get cart"));
        assertThat(all)
                .extracting(span -> span.getStatus().getDescription())
                .allSatisfy(words -> assertThat(words)
                        .contains("location https://shop.test:7071/")
                        .doesNotContain("alice"));
    }

    @Test
    void aFailingTracerDoesNotFailRequests() {
        VirtualWire wire = wire(sent -> Fate.response(1, 200, FIELDS, "x"));
        GrammeClient client = GrammeClient.builder()
                .endpoint(FIRST)
                .tracer((operation, bucket) -> {
                    throw new NoClassDefFoundError("as the test wants it");
                })
                .build(wire);
        assertThat(wire.run(bucket(client).get("a"))).isCompleted();
    }
}
