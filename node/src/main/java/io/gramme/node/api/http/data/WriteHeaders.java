package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Rejects unsupported headers that would change the meaning of a write. Ignoring them would store the wrong thing: a
 * range as the whole value, compressed bytes as plain ones, or a value instead of a delete.
 */
final class WriteHeaders {
    private static final String PROBLEM_TYPE = "unsupported-header";
    private static final List<String> METHOD_OVERRIDE_HEADERS =
            List.of("X-HTTP-Method-Override", "X-HTTP-Method", "X-Method-Override");

    private static final List<CharSequence> STRONG_HEADERS = List.of(Headers.FENCE, Headers.SINCE);
    private static final List<CharSequence> OPERATION_HEADERS =
            List.of("If-Match", "If-None-Match", Headers.CONTEXT, Headers.SEQUENCE, Headers.FENCE, Headers.SINCE);

    private WriteHeaders() {}

    /** Rejects the headers of strong keys on a write of a plain key or item. */
    static @Nullable Problem rejectStrongHeaders(HttpExchange exchange) {
        return rejectAny(exchange, STRONG_HEADERS, " applies only to strong keys; omit it, or write to /v1/strong");
    }

    /** Rejects the headers of a single write on a batch. */
    static @Nullable Problem rejectOperationHeaders(HttpExchange exchange) {

        return rejectAny(
                exchange,
                OPERATION_HEADERS,
                " does not apply to a batch; use the corresponding member of each operation");
    }

    /** Checks the headers of a clear, which cannot recognise a retry and would delete the keys written since. */
    static @Nullable Problem validateClear(HttpExchange exchange) {
        return exchange.header(Headers.IDEMPOTENCY_KEY) == null
                ? validateSemantics(exchange)
                : unsupported("Idempotency-Key does not apply to a clear, because a retry also deletes the keys that"
                        + " were written since the first attempt; omit it");
    }

    private static @Nullable Problem rejectAny(HttpExchange exchange, List<CharSequence> names, String reason) {
        for (CharSequence name : names) {
            if (exchange.header(name) != null) {
                return unsupported(name + reason);
            }
        }
        return null;
    }

    /** Checks the headers of a put or patch. Returns the error, or {@code null} if they are acceptable. */
    static @Nullable Problem validate(HttpExchange exchange) {
        if (exchange.header(HttpHeaders.CONTENT_RANGE) != null) {
            return unsupported("Content-Range: a write stores a whole value, never a part of one");
        }
        String encoding = exchange.header(HttpHeaders.CONTENT_ENCODING);
        if (encoding != null && !encoding.isBlank() && !encoding.strip().equalsIgnoreCase("identity")) {
            exchange.setHeader(HttpHeaders.ACCEPT_ENCODING, "identity");
            return Problem.of(
                    415,
                    PROBLEM_TYPE,
                    "Content-Encoding is not stored with a value: send it uncompressed, or use a matching Content-Type"
                            + " (application/gzip)");
        }
        return validateSemantics(exchange);
    }

    /** Checks the headers that apply to every write, including a delete. */
    static @Nullable Problem validateSemantics(HttpExchange exchange) {
        for (String name : METHOD_OVERRIDE_HEADERS) {
            String override = exchange.header(name);
            if (override != null
                    && !override.strip().equalsIgnoreCase(exchange.method().name())) {
                return unsupported(name + ": method overrides are not supported; use the method itself");
            }
        }
        if (exchange.header("If-Unmodified-Since") != null && exchange.header(HttpHeaders.IF_MATCH) == null) {
            return unsupported(
                    "If-Unmodified-Since is not supported because node clocks differ; use If-Match with the ETag");
        }
        if (exchange.header(Headers.SEQUENCE) != null
                && !exchange.method().name().equals("PATCH")) {
            return unsupported("Gramme-Sequence applies only to PATCH; use Idempotency-Key to identify other writes");
        }

        String trailer = exchange.header("Trailer");
        if (trailer != null && trailer.toLowerCase(Locale.ROOT).contains("gramme-")) {
            return unsupported("Trailer: Gramme-* headers must be sent before the body");
        }
        return null;
    }

    private static Problem unsupported(String detail) {
        return Problem.of(400, PROBLEM_TYPE, detail);
    }
}
