package io.gramme.backup.store.s3;

import io.gramme.backup.store.s3.S3Failures.CutResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * One attempt to download an object or a part of it. It returns only bytes that are known to be complete, because the
 * caller reports any others as damage, and the JDK's client reports a connection that breaks as the end of the body.
 */
final class S3Download {
    private static final Pattern CONTENT_RANGE = Pattern.compile("bytes (\\d{1,18})-\\d+/(\\d{1,18})");

    record Range(long offset, int length) {
        /** HTTP has no empty range. */
        String header() {
            return "bytes=" + offset + "-" + (offset + Math.max(1, length) - 1);
        }
    }

    private record Received(
            GetObjectResponse response,
            byte[] body,
            @Nullable IOException failure) {}

    private final @Nullable Range range;
    private final Duration timeout;
    private final long startNanos = System.nanoTime();

    /** @param range {@code null} for the whole object */
    S3Download(@Nullable Range range, Duration timeout) {
        this.range = range;
        this.timeout = timeout;
    }

    byte[] run(S3Client client, String bucket, String key) {
        Received received = client.getObject(
                get -> get.bucket(bucket)
                        .key(key)
                        .range(range == null ? null : range.header())
                        .overrideConfiguration(call -> call.apiCallTimeout(timeout.plus(S3Connections.READ_TIMEOUT))),
                this::receive);
        requireComplete(received);
        return range == null ? received.body : select(received, range);
    }

    /**
     * The SDK's timeout cannot end a body that trickles, because closing it needs a lock that the reader holds. It must
     * not even be waiting for that lock when this deadline passes: the JDK then drains the body, and blocks the SDK.
     */
    private Received receive(GetObjectResponse response, AbortableInputStream body) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        byte[] buffer = new byte[1 << 16];
        try {
            for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
                bytes.write(buffer, 0, count);
                if (System.nanoTime() - startNanos > timeout.toNanos()) {
                    body.abort();
                    throw ApiCallTimeoutException.create(timeout.toMillis());
                }
            }
            return new Received(response, bytes.toByteArray(), null);
        } catch (IOException e) {
            return new Received(response, new byte[0], e);
        }
    }

    private static void requireComplete(Received received) {
        GetObjectResponse response = received.response;
        Long length = response.contentLength();
        // The JDK checks that a body in chunks has its last one.
        boolean isChunked = response.sdkHttpResponse()
                .firstMatchingHeader("Transfer-Encoding")
                .orElse("")
                .equalsIgnoreCase("chunked");
        if (received.failure != null) {
            throw new CutResponse(String.valueOf(received.failure.getMessage()), received.failure);
        } else if (Objects.toString(response.contentType(), "").startsWith("text/html")) {
            throw new IllegalStateException(S3Failures.NOT_S3);
        } else if (length == null && !isChunked) {
            throw new CutResponse("it has no Content-Length", null);
        } else if (length != null && length != received.body.length) {
            throw new CutResponse(received.body.length + " of " + length + " bytes", null);
        }
    }

    /** HTTP lets a server or a cache return the whole object, or less than the range. */
    private static byte[] select(Received received, Range range) {
        byte[] body = received.body;
        String contentRange = Objects.toString(received.response.contentRange(), "");
        Matcher part = CONTENT_RANGE.matcher(contentRange);
        if (part.matches()
                && (Long.parseLong(part.group(1)) != range.offset
                        || body.length < Math.min(range.length, Long.parseLong(part.group(2)) - range.offset))) {
            throw new CutResponse(contentRange + " for " + range.header(), null);
        }
        boolean isWhole = received.response.sdkHttpResponse().statusCode() == 200 && contentRange.isEmpty();
        int from = isWhole ? (int) Math.min(range.offset, body.length) : 0;
        int length = Math.min(range.length, body.length - from);
        return length == body.length ? body : Arrays.copyOfRange(body, from, from + length);
    }
}
