package io.gramme.chaos.system.pauses;

import io.gramme.chaos.system.pauses.Writer.Result;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Writers that send what curl would: no request ids, no start times and no retries. A writer that gives up leaves its
 * connection open, so that the node gets no hint and its response can be counted. Thread-safe.
 */
final class PlainHttp {
    private static final int BATCH_SIZE = 5;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Set<CompletableFuture<Boolean>> inFlight = ConcurrentHashMap.newKeySet();
    private final AtomicInteger lateRefusals = new AtomicInteger();

    /** Returns a writer of each kind. Their keys start with the proxy's name. */
    List<Writer> writers(String name, URI proxy) {
        String lww = "/v1/kv/lww/" + name + "-put";
        String deleted = "/v1/kv/plain/" + name + "-delete";
        String item = "/v1/items/plain/" + name + "-clear/item";
        String bucket = "/v1/buckets/" + name;
        return List.of(
                new Writer(name + ", put", lww, number -> send(request(proxy, "PUT", lww, number))),
                conditional(name, proxy, "plain"),
                conditional(name, proxy, "lww"),
                new Writer(
                        name + ", forced delete",
                        deleted,
                        number -> sendBoth(
                                request(proxy, "DELETE", deleted + "?force=true", ""),
                                request(proxy, "PUT", deleted, number))),
                new Writer(
                        name + ", clear",
                        item,
                        number -> sendBoth(
                                request(proxy, "POST", "/v1/clear/plain/" + name + "-clear", ""),
                                request(proxy, "PUT", item, number))),
                new Writer(
                        name + ", batch",
                        "/v1/kv/lww/" + name + "-batch" + BATCH_SIZE,
                        number -> send(request(proxy, "POST", "/v1/batch", batch(name + "-batch", number)))),
                new Writer(
                        name + ", settings",
                        bucket,
                        number -> send(request(proxy, "PUT", bucket, "{\"maxValueBytes\":" + number + "}"))));
    }

    /** Its first write creates the key. */
    private Writer conditional(String name, URI proxy, String bucket) {
        String path = "/v1/kv/" + bucket + "/" + name + "-if-match";
        AtomicInteger successes = new AtomicInteger();
        return new Writer(name + ", If-Match in " + bucket, path, number -> {
            HttpRequest.Builder put = request(proxy, "PUT", path, number);
            Result result = send(successes.get() == 0 ? put : put.header("If-Match", "*"));
            successes.addAndGet(result.isAcknowledged() ? 1 : 0);
            return result;
        });
    }

    private static String batch(String prefix, String number) {
        return IntStream.rangeClosed(1, BATCH_SIZE)
                .mapToObj(i -> "{\"op\":\"put\",\"bucket\":\"lww\",\"key\":\"" + prefix + i + "\",\"text\":\"" + number
                        + "\"}")
                .collect(Collectors.joining(",", "[", "]"));
    }

    private static HttpRequest.Builder request(URI proxy, String method, String target, String body) {
        return HttpRequest.newBuilder(proxy.resolve(target))
                .timeout(Duration.ofSeconds(70))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
    }

    private Result sendBoth(HttpRequest.Builder first, HttpRequest.Builder second) {
        Result result = send(first);
        return result.isAcknowledged() ? send(second) : result;
    }

    private Result send(HttpRequest.Builder request) {
        long sentNanos = System.nanoTime();
        CompletableFuture<Boolean> succeeded = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .handle((response, failure) -> failure == null && onResponse(response));
        inFlight.add(succeeded);
        boolean isAcknowledged = succeeded
                .copy()
                .completeOnTimeout(false, Writer.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        return new Result(isAcknowledged, sentNanos);
    }

    /** Returns whether the request succeeded, and with it each operation of a batch. */
    private boolean onResponse(HttpResponse<String> response) {
        String body = response.body();
        if (response.statusCode() == 504
                && body.contains("/quorum-timeout\"")
                && body.contains("\"outcome\":\"none\"")) {
            lateRefusals.incrementAndGet();
        }
        return response.statusCode() <= 300 && !body.contains("\"problem\"");
    }

    /** Waits for the responses that the writers have given up on. */
    void awaitResponses() {
        inFlight.forEach(CompletableFuture::join);
        inFlight.removeIf(CompletableFuture::isDone);
    }

    int lateRefusals() {
        return lateRefusals.get();
    }
}
