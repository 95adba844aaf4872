package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.VirtualWire.SentRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A response from a proxy or another server at a node's address is never treated as the node's response. */
class ForeignResponsesTest {
    private static final Map<String, String> HTML_HEADERS = Map.of("content-type", "text/html", "server", "nginx");
    private static final String NO_ROUTE =
            "{\"type\":\"https://gramme.io/problems/no-such-route\",\"detail\":\"there is no such route\"}";

    private static AsyncBucket<String, String> bucket(VirtualWire wire, String... endpoints) {
        GrammeClient.Builder builder = GrammeClient.builder();
        List.of(endpoints).forEach(builder::endpoint);
        return builder.build(wire).bucket("cart", Codec.utf8(), Codec.utf8()).async();
    }

    private static VirtualWire wire(Function<SentRequest, ScriptedResult> script) {
        return new VirtualWire(sent -> sent.request().target().startsWith("/v1/ring")
                ? ScriptedResult.response(0, 503, Map.of(), "")
                : script.apply(sent));
    }

    private static GrammeException failure(VirtualWire wire, CompletableFuture<?> future) {
        return (GrammeException) wire.run(future)
                .handle((value, failure) -> failure instanceof CompletionException ? failure.getCause() : failure)
                .join();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 204, 301, 403, 404, 409, 412, 500})
    void aForeignResponseIsNeitherAValueNorAMissingKey(int status) {
        VirtualWire wire =
                wire(sent -> ScriptedResult.nonNodeResponse(1, status, HTML_HEADERS, "<html>Sign in</html>"));
        GrammeException failure =
                failure(wire, bucket(wire, "http://127.0.0.1:80").get("a"));
        assertThat(failure).isInstanceOf(TransportException.class);
        assertThat(failure.getMessage())
                .contains("did not come from a Gramme node")
                .contains("status " + status, "nginx", "text/html", "http://127.0.0.1:80")
                .doesNotContain("\n");
    }

    @Test
    void anUpdateWritesNothingAfterAProxyReturns404() {
        VirtualWire wire = wire(request -> ScriptedResult.nonNodeResponse(1, 404, HTML_HEADERS, ""));
        CompletableFuture<String> update =
                bucket(wire, "http://127.0.0.1:80").update("a", () -> "first", value -> value + "!");
        assertThat(failure(wire, update).outcome()).isEqualTo(Outcome.NONE);
        assertThat(wire.dataRequests()).allMatch(sent -> sent.request().method().equals("GET"));
    }

    @Test
    void a404OfAnotherKindIsNotAMissingKey() {
        VirtualWire wire = wire(sent -> ScriptedResult.response(1, 404, Map.of(), NO_ROUTE));
        GrammeException failure =
                failure(wire, bucket(wire, "http://127.0.0.1:7071").get("a"));
        assertThat(failure).isInstanceOf(InvalidRequestException.class);
        assertThat(failure)
                .hasMessage(
                        "no-such-route: there is no such route [404 from http://127.0.0.1:7071, outcome NONE, request q0]");
    }

    @Test
    void retriesAtAnotherNode() {
        VirtualWire wire = wire(request -> request.node().getPort() == 80
                ? ScriptedResult.nonNodeResponse(1, 404, HTML_HEADERS, "")
                : ScriptedResult.response(1, 200, Map.of("gramme-context", "c"), "milk"));
        AsyncBucket<String, String> bucket = bucket(wire, "http://127.0.0.1:80", "http://127.0.0.1:7070");
        List<String> values = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            values.add(wire.run(bucket.get("a")).join().orElseThrow().value());
        }
        assertThat(values).containsOnly("milk");
        assertThat(wire.dataRequests()).anyMatch(sent -> sent.node().getPort() == 80);
    }

    @Test
    void aWriteThatFailsAtAProxyMayHaveBeenApplied() {
        VirtualWire wire = wire(sent -> ScriptedResult.nonNodeResponse(1, 502, HTML_HEADERS, ""));
        GrammeException failure =
                failure(wire, bucket(wire, "http://127.0.0.1:80").put("a", "x", Context.none()));
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
    }
}
