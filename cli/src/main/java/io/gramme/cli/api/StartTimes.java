package io.gramme.cli.api;

import io.gramme.cli.api.NodeHttp.CliRequest;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Gives each change a {@code Gramme-Start-By} once its node's clock is known (rule 15 of the rules for clients).
 *
 * <p>The CLI stops waiting at the start time, so an expiry that it receives has another cause: a wrong clock, a node
 * that has just resumed, or a slow upload. Changes then have no start time until their retries are over. Thread-safe.
 */
final class StartTimes {
    private static final Duration SUSPENSION = Duration.ofSeconds(30);

    private final LongSupplier nanos;
    /** By how many milliseconds the clock at each address is ahead of the monotonic clock. */
    private final Map<String, Long> offsets = new ConcurrentHashMap<>();

    private volatile long resumeNanos;

    StartTimes(LongSupplier nanos) {
        this.nanos = nanos;
        this.resumeNanos = nanos.getAsLong();
    }

    /** @param limit the time for which the caller waits for the response */
    CliRequest add(URI baseUri, CliRequest request, Duration limit) {
        long nowNanos = nanos.getAsLong();
        Long offset = offsets.get(NodeHttp.origin(baseUri));
        if (offset == null || request.isSafe() || nowNanos - resumeNanos < 0) {
            return request;
        }
        long startByMillis = offset + nowNanos / 1_000_000 + limit.toMillis();
        return request.withHeaders(Map.of("Gramme-Start-By", Long.toString(startByMillis)));
    }

    /** Must be called as soon as the response arrives. */
    void onResponse(CliResponse response) {
        Long clockMillis = response.clockMillis();
        if (clockMillis != null) {
            offsets.put(NodeHttp.origin(response.baseUri()), clockMillis - nanos.getAsLong() / 1_000_000);
        } else {
            offsets.remove(NodeHttp.origin(response.baseUri()));
        }
        onStatus(response.status());
    }

    /** Takes the status of a response, or of an operation in a batch. */
    void onStatus(int status) {
        if (status == HttpURLConnection.HTTP_CLIENT_TIMEOUT) {
            resumeNanos = nanos.getAsLong() + SUSPENSION.toNanos();
        }
    }
}
