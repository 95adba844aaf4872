package io.gramme.chaos.system.workload;

import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.load.Responses;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** An application that sends plain HTTP requests instead of using the SDK. */
public record HttpApplication(Sender sender) implements Client {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Chooses the node for a key's request, and decides on retries. */
    public interface Sender {
        CompletableFuture<RawAnswer> send(String key, RawRequest request);
    }

    /**
     * Creates an application that sends requests to its addresses in round-robin order and never retries. It uses the
     * JDK's client, so that it shares no connection handling with the SDK.
     *
     * @param headers the headers to send with every request
     */
    public static HttpApplication roundRobin(
            HttpClient.Builder builder, List<URI> addresses, Map<String, String> headers) {
        HttpClient client = builder.version(HttpClient.Version.HTTP_1_1).build();
        AtomicInteger sent = new AtomicInteger();
        return new HttpApplication((key, rawRequest) -> {
            URI address = addresses.get(Math.floorMod(sent.getAndIncrement(), addresses.size()));
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(address.resolve(rawRequest.target())).timeout(TIMEOUT);
            headers.forEach(request::header);
            rawRequest.headers().forEach(request::header);
            if (rawRequest.method().equals("PUT")) {
                request.PUT(BodyPublishers.ofByteArray(rawRequest.body()));
            }
            return client.sendAsync(request.build(), BodyHandlers.ofByteArray()).thenApply(response -> {
                Map<String, String> responseHeaders = new HashMap<>();
                response.headers()
                        .map()
                        .forEach((name, values) -> responseHeaders.put(name.toLowerCase(Locale.ROOT), values.get(0)));
                return new RawAnswer(response.statusCode(), responseHeaders, response.body());
            });
        });
    }

    @Override
    public CompletableFuture<String> put(String bucket, String key, byte[] value, Write write) {
        // The sender or a proxy may retry the request.
        Map<String, String> headers =
                new HashMap<>(Map.of("Content-Type", "application/octet-stream", "Idempotency-Key", write.id()));
        if (!write.context().isEmpty()) {
            headers.put("Gramme-Context", write.context());
        }
        return send(key, new RawRequest("PUT", "/v1/kv/" + bucket + '/' + key, headers, value))
                .thenApply(response -> Responses.header(response, "gramme-context"));
    }

    @Override
    public CompletableFuture<Void> get(String bucket, String key) {
        return send(key, RawRequest.of("GET", "/v1/kv/" + bucket + '/' + key, Map.of("Accept", "*/*")))
                .thenRun(() -> {});
    }

    private CompletableFuture<RawAnswer> send(String key, RawRequest request) {
        return sender.send(key, request).thenApply(response -> {
            if (!succeeded(request, response)) {
                throw new IllegalStateException("status " + response.status());
            }
            return response;
        });
    }

    /** Returns whether a put was acknowledged with a context, or a get has found any number of values. */
    public static boolean succeeded(RawRequest request, RawAnswer response) {
        return request.method().equals("PUT")
                ? response.status() == 204 && response.header("gramme-context") != null
                : List.of(200, 300, 404).contains(response.status());
    }
}
