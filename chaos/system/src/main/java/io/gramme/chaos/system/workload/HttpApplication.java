package io.gramme.chaos.system.workload;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** A plain HTTP application that sends requests to its addresses in round-robin order and never retries. */
public final class HttpApplication implements Client {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final HttpClient client;
    private final List<URI> addresses;
    private final Map<String, String> headers;
    private final AtomicInteger nextAddress = new AtomicInteger();

    /** @param headers the headers to send with every request */
    public HttpApplication(HttpClient client, List<URI> addresses, Map<String, String> headers) {
        this.client = client;
        this.addresses = addresses;
        this.headers = headers;
    }

    private HttpRequest.Builder request(String bucket, String key) {
        URI address = addresses.get(Math.floorMod(nextAddress.getAndIncrement(), addresses.size()));
        HttpRequest.Builder request = HttpRequest.newBuilder(address.resolve("/v1/kv/" + bucket + '/' + key))
                .timeout(TIMEOUT);
        headers.forEach(request::header);
        return request;
    }

    @Override
    public CompletableFuture<String> put(String bucket, String key, byte[] value, Write write) {
        HttpRequest.Builder put = request(bucket, key)
                .header("Content-Type", "application/octet-stream")
                // A proxy may retry the request.
                .header("Idempotency-Key", write.id())
                .PUT(BodyPublishers.ofByteArray(value));
        if (!write.context().isEmpty()) {
            put.header("Gramme-Context", write.context());
        }
        return client.sendAsync(put.build(), BodyHandlers.ofByteArray()).thenApply(response -> {
            check(response, List.of(204));
            return response.headers().firstValue("Gramme-Context").orElseThrow();
        });
    }

    @Override
    public CompletableFuture<Void> get(String bucket, String key) {
        HttpRequest get = request(bucket, key).header("Accept", "*/*").build();
        return client.sendAsync(get, BodyHandlers.ofByteArray())
                .thenAccept(response -> check(response, List.of(200, 300, 404)));
    }

    private static void check(HttpResponse<byte[]> response, List<Integer> good) {
        if (!good.contains(response.statusCode())) {
            throw new IllegalStateException("status " + response.statusCode());
        }
    }
}
