import io.gramme.client.Bucket;
import io.gramme.client.ClientTracer;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Uses the tracing API that release 0.3.0 added to the SDK. Throws if the SDK behaves differently from that release. */
public final class Program implements ClientTracer, ClientTracer.RequestSpan, ClientTracer.AttemptSpan {
    private final Set<String> events = ConcurrentHashMap.newKeySet();

    private Program() {}

    public static void main(String[] endpoints) {
        Program tracer = new Program();
        try (GrammeClient gramme = GrammeClient.builder()
                .endpoint(endpoints[0])
                .requestTimeout(Duration.ofSeconds(30))
                .tracer(tracer)
                .build()) {
            Bucket<String, String> bucket = gramme.bucket("later-program", Codec.utf8(), Codec.utf8());
            bucket.put("traced", "value", Context.none());
            tracer.events.add("read " + bucket.get("traced").orElseThrow().value());
        }
        Set<String> expected = Set.of(
                "put later-program", "get later-program", "PUT", "GET", "status 200", "succeeded", "read value");
        if (!tracer.events.containsAll(expected)) {
            throw new IllegalStateException("expected " + expected + " but the tracer received " + tracer.events);
        }
    }

    @Override
    public RequestSpan onRequest(String operation, String bucket) {
        events.add(operation + " " + bucket);
        return this;
    }

    @Override
    public AttemptSpan onAttempt(URI node, String method, int before) {
        events.add(method);
        return this;
    }

    @Override
    public void end(Throwable failure) {
        events.add(failure == null ? "succeeded" : "failed");
    }

    @Override
    public Runnable resume() {
        return () -> {};
    }

    @Override
    public Map<String, String> headers() {
        return Map.of("traceparent", "00-0123456789abcdef0123456789abcdef-0123456789abcdef-00");
    }

    @Override
    public void end(int status, Throwable failure) {
        events.add("status " + status);
    }
}
