import io.gramme.client.Batch;
import io.gramme.client.Bucket;
import io.gramme.client.ClientListener;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.WriteOptions;
import io.gramme.client.WriteResult;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Relies on what release 0.8.0 changed in the SDK. Throws if the SDK behaves differently from that release. */
public final class Program implements ClientListener {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final CompletableFuture<String> reportedBatch = new CompletableFuture<>();

    private Program() {}

    public static void main(String[] endpoints) throws Exception {
        Program listener = new Program();
        try (GrammeClient gramme = builder(endpoints[0]).listener(listener).build()) {
            Bucket<String, String> carts = gramme.bucket("run-" + UUID.randomUUID(), Codec.utf8(), Codec.utf8());
            carts.put("ann", "apples", Context.none());
            Batch batch = gramme.batch();
            CompletableFuture<WriteResult> bob = batch.put(carts, "bob", "pears", Context.none());
            batch.create(carts, "ann", "plums", WriteOptions.defaults());
            batch.send();
            bob.join();
            expect("precondition-failed", listener.reportedBatch.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            expect("apples", carts.get("ann").orElseThrow().value());
        }
        try {
            builder(endpoints[0] + "/staging").build().close();
            throw new IllegalStateException("an endpoint with a path was accepted");
        } catch (IllegalArgumentException refusal) {
            expect(true, refusal.getMessage().contains("/staging"));
        }
    }

    @Override
    public void onRequest(String operation, String result, Duration elapsed) {
        if (operation.equals("batch")) {
            reportedBatch.complete(result);
        }
    }

    private static GrammeClient.Builder builder(String endpoint) {
        return GrammeClient.builder().endpoint(endpoint).requestTimeout(TIMEOUT).hedging(false);
    }

    private static void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new IllegalStateException("expected " + expected + " but got " + actual);
        }
    }
}
