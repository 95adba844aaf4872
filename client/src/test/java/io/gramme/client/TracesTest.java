package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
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
    private static final Map<String, String> HEADERS = Map.of("gramme-request-id", "q", "gramme-context", "c");
    private static final String FIRST_NODE = "127.0.0.1:7070";
    private static final String SECOND_NODE = "127.0.0.1:7170";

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

    private static VirtualWire wire(Function<VirtualWire.SentRequest, ScriptedResult> script) {
        return new VirtualWire(sent -> sent.request().target().startsWith("/v1/ring")
                ? ScriptedResult.response(0, 503, HEADERS, "")
                : script.apply(sent));
    }

    static String traceparent(SpanData span) {
        String flags = span.getSpanContext().getTraceFlags().asHex();
        return "00-" + span.getTraceId() + "-" + span.getSpanId() + "-" + flags;
    }

    private static String attemptName(VirtualWire.SentRequest sent) {
        return "get " + sent.node().getAuthority();
    }

    @Test
    void aFailoverRecordsAFailedAttemptAndARetry() {
        VirtualWire wire = wire(new Function<>() {
            private boolean failed;

            @Override
            public ScriptedResult apply(VirtualWire.SentRequest sent) {
                boolean first = !failed;
                failed = true;
                return first ? ScriptedResult.reset(3) : ScriptedResult.response(1, 200, HEADERS, "x");
            }
        });
        Span caller = spans.applicationTracer().spanBuilder("POST /order").startSpan();
        try (Scope current = caller.makeCurrent()) {
            wire.run(bucket(wire, FIRST_NODE, SECOND_NODE).get("alice")).join();
        }
        SpanData request = spans.single("get cart");
        assertThat(request.getParentSpanContext()).isEqualTo(caller.getSpanContext());
        assertThat(request.getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
        assertThat(request.getAttributes().get(AttributeKey.stringKey("db.collection.name")))
                .isEqualTo("cart");
        List<VirtualWire.SentRequest> sent = wire.dataRequests();
        SpanData failed = spans.single(attemptName(sent.get(0)));
        SpanData retry = spans.single(attemptName(sent.get(1)));
        assertThat(List.of(failed, retry))
                .allSatisfy(attempt -> assertThat(attempt.getParentSpanId()).isEqualTo(request.getSpanId()));
        assertThat(failed.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
        assertThat(retry.getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
        assertThat(retry.getAttributes().get(AttributeKey.longKey("http.request.resend_count")))
                .isEqualTo(1);
        assertThat(sent)
                .extracting(sentRequest -> sentRequest.request().headers().get("traceparent"))
                .containsExactly(traceparent(failed), traceparent(retry));
    }

    @Test
    void aHedgedReadIsTwoAttempts() {
        int[] count = {0};
        VirtualWire wire = wire(sent -> ScriptedResult.response(++count[0] == 101 ? 500 : 5, 200, HEADERS, "x"));
        AsyncBucket<String, String> bucket = bucket(wire, FIRST_NODE, SECOND_NODE);
        for (int i = 0; i < 100; i++) {
            wire.run(bucket.get("k" + i)).join();
        }
        int spansBefore = spans.names().size();
        wire.run(bucket.get("slow")).join();
        wire.run(new CompletableFuture<>());
        List<String> newSpans = spans.names().subList(spansBefore, spans.names().size());
        // The faster attempt, then the request, then the slower attempt.
        assertThat(newSpans).hasSize(3).element(1).isEqualTo("get cart");
        assertThat(newSpans).contains("get " + FIRST_NODE, "get " + SECOND_NODE);
    }

    @Test
    void recordsTheErrorOfAFailureButNotOfAMissingKey() {
        String problem =
                "{\"type\":\"https://gramme.io/problems/quorum-failed\",\"outcome\":\"none\",\"retryable\":false}";
        VirtualWire wire = wire(sent -> sent.request().target().contains("/none")
                ? ScriptedResult.response(1, 404, HEADERS, "")
                : ScriptedResult.response(1, 503, HEADERS, problem));
        AsyncBucket<String, String> bucket = bucket(wire, FIRST_NODE);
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
        VirtualWire wire = wire(sent -> ScriptedResult.response(1, 200, HEADERS, "x"));
        wire.run(bucket(wire, "shop_node_1").get("alice")).join();
        assertThat(spans.single("get shop_node_1:7070").getAttributes().asMap())
                .containsEntry(AttributeKey.stringKey("server.address"), "shop_node_1")
                .containsEntry(AttributeKey.longKey("server.port"), 7070L);
    }

    /** A proxy that redirects to another scheme repeats the whole URL. */
    @Test
    void aProxyThatRedirectsPutsNoKeyIntoSpans() {
        Map<String, String> redirect = Map.of("location", "https://shop.test:7071/v1/kv/cart/alice?timeout=2000");
        VirtualWire wire = wire(sent -> ScriptedResult.nonNodeResponse(1, 301, redirect, ""));
        assertThat(wire.run(bucket(wire, FIRST_NODE).get("alice"))).isCompletedExceptionally();
        List<SpanData> recorded = new ArrayList<>(spans.named("get " + FIRST_NODE));
        recorded.add(spans.single("get cart"));
        assertThat(recorded)
                .extracting(span -> span.getStatus().getDescription())
                .allSatisfy(description -> assertThat(description)
                        .contains("location https://shop.test:7071/")
                        .doesNotContain("alice"));
    }

    @Test
    void aFailingTracerDoesNotFailRequests() {
        VirtualWire wire = wire(sent -> ScriptedResult.response(1, 200, HEADERS, "x"));
        GrammeClient client = GrammeClient.builder()
                .endpoint(FIRST_NODE)
                .tracer((operation, bucket) -> {
                    throw new NoClassDefFoundError("as the test wants it");
                })
                .build(wire);
        assertThat(wire.run(bucket(client).get("a"))).isCompleted();
    }
}
