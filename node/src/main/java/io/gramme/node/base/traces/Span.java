package io.gramme.node.base.traces;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A finished step of a traced request.
 *
 * @param parentId the id of the parent span, or 0 for a root span
 * @param startNanos the start, since the Unix epoch
 * @param endNanos the end, since the Unix epoch; not before the start
 * @param attributes strings and {@link Long} values, named by OpenTelemetry's conventions if these apply
 * @param error the reason for a failure, or {@code null}
 * @param traceState the caller's W3C trace state, unparsed; empty if there is none
 */
public record Span(
        TraceContext context,
        long parentId,
        Kind kind,
        String name,
        long startNanos,
        long endNanos,
        Map<String, Object> attributes,
        @Nullable String error,
        String traceState) {
    /** The span's role in a remote call. */
    public enum Kind {
        /** Serves another process. */
        SERVER,
        /** Waits for another process. */
        CLIENT,
        /** Local work. */
        INTERNAL
    }
}
