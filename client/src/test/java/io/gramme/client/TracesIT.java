package io.gramme.client;

import static io.gramme.client.transport.WireFixture.WAIT_LIMIT;
import static io.gramme.client.transport.WireFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.traces.OpenTelemetryTracer;
import io.gramme.client.traces.Spans;
import io.gramme.client.transport.TestNode;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Scope;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Trace context across the client's own threads. */
class TracesIT {
    private final Spans spans = new Spans();

    /** The client's own threads send all but the first request, on behalf of the same caller. */
    @ParameterizedTest
    @EnumSource(TestNode.UpgradeMode.class)
    void chainedRequestsKeepTheCallersParentSpan(TestNode.UpgradeMode upgradeMode) throws Exception {
        Map<String, String> traceparents = new ConcurrentHashMap<>();
        CountDownLatch callerScopeClosed = new CountDownLatch(1);
        TestNode node = new TestNode(upgradeMode, request -> {
            String path = request.target().replaceAll("\\?.*", "");
            traceparents.put(
                    request.method() + " " + path,
                    String.valueOf(request.fields().get("traceparent")));
            await(path.startsWith("/v1/kv") ? callerScopeClosed : new CountDownLatch(0));
            Fields fields = new Fields().add("Gramme-Request-Id", "q").add("Gramme-Context", "c");
            return new Frame.Response(request.id(), 200, fields, new byte[] {'x'});
        });
        Span caller = spans.applicationTracer().spanBuilder("POST /order").startSpan();
        try (node;
                GrammeClient client = GrammeClient.builder()
                        .tracer(new OpenTelemetryTracer(spans))
                        .requestTimeout(WAIT_LIMIT)
                        .attemptTimeout(WAIT_LIMIT)
                        .endpoint(node.address().toString())
                        .build()) {
            AsyncBucket<String, String> bucket =
                    client.bucket("cart", Codec.utf8(), Codec.utf8()).async();
            CompletableFuture<WriteResult> chained;
            try (Scope current = caller.makeCurrent()) {
                chained = bucket.update("alice", () -> "", text -> text + "y")
                        .thenCompose(value -> bucket.put("bob", value, Context.none()));
            }
            callerScopeClosed.countDown();
            chained.get(WAIT_LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        assertThat(spans.named("put cart"))
                .hasSize(2)
                .allSatisfy(
                        request -> assertThat(request.getParentSpanContext()).isEqualTo(caller.getSpanContext()));
        assertThat(spans.single("get cart").getParentSpanContext()).isEqualTo(caller.getSpanContext());
        String attemptName = "get " + node.address().getAuthority();
        assertThat(traceparents)
                .containsEntry("GET /v1/kv/cart/alice", TracesTest.traceparent(spans.single(attemptName)));
        assertThat(traceparents.get("PUT /v1/kv/cart/bob"))
                .contains(caller.getSpanContext().getTraceId());
    }
}
