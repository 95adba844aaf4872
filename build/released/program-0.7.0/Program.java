import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.InvalidRequestException;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Uses the APIs that release 0.7.0 added to the SDK. Throws if the SDK behaves differently from that release. */
public final class Program {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private Program() {}

    public static void main(String[] endpoints) {
        URI node = URI.create(endpoints[0]);
        String name = "run-" + UUID.randomUUID();
        String clusterId;
        try (GrammeClient gramme = builder(node).build()) {
            Matcher id = Pattern.compile("\"cluster\":\"([^\"]+)\"").matcher(send(gramme, node, "GET", "/v1/ring", ""));
            expect(true, id.find());
            clusterId = id.group(1);
        }
        try (GrammeClient gramme = builder(node).clusterId(clusterId).zone("a").build()) {
            Bucket<String, String> carts = gramme.bucket(name, Codec.utf8(), Codec.utf8());
            carts.put("ann", "apples", Context.none());
            expect("apples", carts.get("ann").orElseThrow().value());
            send(gramme, node, "PATCH", "/v1/buckets/" + name, "{\"state\":\"closed\"}");
            try {
                carts.put("bob", "pears", Context.none());
                throw new IllegalStateException("a closed bucket accepted a write");
            } catch (InvalidRequestException refusal) {
                expect("bucket-closed", refusal.failure().type());
            }
        }
    }

    private static GrammeClient.Builder builder(URI node) {
        return GrammeClient.builder().endpoint(node.toString()).requestTimeout(TIMEOUT).hedging(false);
    }

    private static String send(GrammeClient gramme, URI node, String method, String path, String json) {
        Map<String, String> headers = Map.of("Content-Type", "application/json");
        RawRequest request = new RawRequest(method, path, headers, json.getBytes(StandardCharsets.UTF_8));
        RawAnswer answer = gramme.exchange(node, request, TIMEOUT).join();
        expect(2, answer.status() / 100);
        return new String(answer.body(), StandardCharsets.UTF_8);
    }

    private static void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new IllegalStateException("expected " + expected + " but got " + actual);
        }
    }
}
