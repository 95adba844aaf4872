package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RepeatHeader;
import io.gramme.node.store.document.Patch.Format;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Interprets the headers of a PATCH (RFC 5789). */
final class PatchHeaders {
    private static final List<Format> FORMATS = List.of(Format.OPERATIONS, Format.MERGE);
    private static final String ACCEPT_PATCH = Format.MERGE.mediaType() + ", " + Format.OPERATIONS.mediaType();
    private static final Pattern RETURN_REPRESENTATION =
            Pattern.compile("(?i)(?:^|,)\\s*return\\s*=\\s*\"?representation\"?\\s*(?:$|[,;])");

    private PatchHeaders() {}

    /** Returns the format that {@code Content-Type} names, or {@code null} if it names none. */
    static @Nullable Format format(HttpExchange exchange) {
        String contentType = exchange.header(HttpHeaders.CONTENT_TYPE);
        String type = contentType == null ? "" : contentType.split(";", 2)[0].strip();
        for (Format format : FORMATS) {
            if (format.mediaType().equalsIgnoreCase(type)) {
                return format;
            }
        }
        return null;
    }

    /** Lists the formats in the response. */
    static void setAcceptPatch(HttpExchange exchange) {
        exchange.setHeader("Accept-Patch", ACCEPT_PATCH);
    }

    /** Responds to a request without a {@link #format}. */
    static void rejectFormat(HttpExchange exchange) {
        String contentType = exchange.header(HttpHeaders.CONTENT_TYPE);
        setAcceptPatch(exchange);
        exchange.problem(Problem.of(
                415,
                "unsupported-header",
                "Content-Type is " + (contentType == null ? "missing" : contentType) + "; use "
                        + Format.MERGE.mediaType()
                        + " to set and remove fields, or " + Format.OPERATIONS.mediaType()
                        + " for operations such as set, add and inc"));
    }

    /** Returns the error in the other headers, or {@code null} if they are acceptable. */
    static @Nullable Problem validate(HttpExchange exchange) {
        boolean hasWriteId = KvWrites.requestId(exchange) != null || exchange.header(Headers.SEQUENCE) != null;
        Problem problem = RepeatHeader.validate(
                "Gramme-Repeat", exchange.header(Headers.REPEAT), hasWriteId, "Idempotency-Key or Gramme-Sequence");
        if (problem != null) {
            return problem;
        }
        return ValueBodies.metadata(exchange).isEmpty()
                ? WriteHeaders.validate(exchange)
                : Problem.of(400, "invalid-patch", "a document has no metadata; use fields instead of Gramme-Meta-*");
    }

    /** Whether the request has {@code Prefer: return=representation} (RFC 7240). */
    static boolean prefersDocument(HttpExchange exchange) {
        String prefer = exchange.header("Prefer");
        return prefer != null && RETURN_REPRESENTATION.matcher(prefer).find();
    }
}
