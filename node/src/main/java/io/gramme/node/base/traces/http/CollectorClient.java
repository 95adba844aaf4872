package io.gramme.node.base.traces.http;

import io.gramme.common.text.Redaction;
import io.gramme.node.base.traces.SpanSender;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Posts batches to a collector, within a time limit. It follows no redirects, so headers reach no other host. */
public final class CollectorClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_BODY_BYTES = 64 << 10;
    private static final int MAX_MESSAGE_LENGTH = 200;

    /** The statuses that the OTLP specification calls retryable. */
    private static final Set<Integer> RETRYABLE = Set.of(429, 502, 503, 504);

    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(TIMEOUT)
            .build();
    private final URI endpoint;
    private final Map<String, String> headers;

    /** @param headers sent with every request; their values are secrets */
    public CollectorClient(URI endpoint, Map<String, String> headers) {
        this.endpoint = endpoint;
        this.headers = new TreeMap<>(headers);
    }

    /**
     * Returns the body of a successful response, or as much of it as arrived in time and within the size limit.
     *
     * @throws SpanSender.BusyException if the request may be repeated later
     * @throws IOException if the collector did not accept the request
     */
    public byte[] post(String contentType, byte[] content) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(endpoint)
                .header("Content-Type", contentType)
                .POST(HttpRequest.BodyPublishers.ofByteArray(content));
        headers.forEach(request::header);
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        HttpResponse.ResponseInfo head = exchange(request.build(), body);
        String reason = "it responded with status " + head.statusCode();
        if (RETRYABLE.contains(head.statusCode())) {
            throw new SpanSender.BusyException(reason, retryAfterMillis(head.headers()));
        }
        if (head.statusCode() / 100 != 2) {
            throw new IOException(reason);
        }
        return body.toByteArray();
    }

    /** The client's own timeout would cover only the head of the response. */
    private HttpResponse.ResponseInfo exchange(HttpRequest request, ByteArrayOutputStream body) throws IOException {
        CompletableFuture<HttpResponse.ResponseInfo> head = new CompletableFuture<>();
        CompletableFuture<HttpResponse<Void>> response = client.sendAsync(request, info -> {
            head.complete(info);
            return HttpResponse.BodySubscribers.ofByteArrayConsumer(part -> part.ifPresent(
                    bytes -> body.write(bytes, 0, Math.min(bytes.length, MAX_BODY_BYTES - body.size()))));
        });
        try {
            response.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            if (!head.isDone()) {
                throw new IOException(reason(e.getCause()), e);
            }
        } catch (InterruptedException interrupted) {
            throw new InterruptedIOException("interrupted");
        } finally {
            response.cancel(true);
        }
        return head.join();
    }

    private String reason(@Nullable Throwable cause) {
        if (cause == null) {
            return "no response within " + TIMEOUT.toSeconds() + " s";
        }
        return cause instanceof ConnectException ? "could not connect" : sanitize(cause.toString());
    }

    /** Reads seconds or a date (RFC 9110, section 10.2.3). A date is compared with the collector's own clock. */
    private static long retryAfterMillis(HttpHeaders responseHeaders) {
        String value = responseHeaders.firstValue("Retry-After").orElse("").strip();
        if (value.matches("[0-9]{1,15}")) {
            return Long.parseLong(value) * 1_000;
        }
        try {
            ZonedDateTime now = date(responseHeaders.firstValue("Date").orElse(""));
            return Math.max(0, Duration.between(now, date(value)).toMillis());
        } catch (DateTimeParseException e) {
            return 0;
        }
    }

    private static ZonedDateTime date(String text) {
        return ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME);
    }

    /** Prepares a collector's text for the log: one short line, without the credentials that it may repeat. */
    public String sanitize(String text) {
        String line = text;
        for (String value : headers.values()) {
            // In "Bearer KEY", the last word is the secret.
            line = line.replace(value.substring(value.lastIndexOf(' ') + 1), Redaction.MASK);
        }
        line = line.replaceAll("\\p{Cc}+", " ");
        return line.length() <= MAX_MESSAGE_LENGTH ? line : line.substring(0, MAX_MESSAGE_LENGTH) + "...";
    }
}
