package io.gramme.node.base.requests;

import io.gramme.node.base.traces.OpenSpan;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Names a request's spans, following OpenTelemetry's conventions for databases. Spans include the bucket but not the
 * key, because keys often contain personal names and traces are visible to others.
 */
public final class SpanNames {
    private SpanNames() {}

    /**
     * Ends the span of the coordination, if there is one.
     *
     * @param operation the operation, such as {@code get} or {@code put}
     * @param error the reason for a failure, or {@code null}
     */
    public static void endCoordinatorSpan(
            RequestTimeline phases, String operation, byte[] bucket, @Nullable String error) {
        OpenSpan span = phases.span();
        if (span == null || phases.decidedNanos() == RequestTimeline.UNSET) {
            return;
        }
        String collection = new String(bucket, StandardCharsets.UTF_8);
        Map<String, Object> attributes = new LinkedHashMap<>();
        attributes.put("db.system.name", "gramme");
        attributes.put("db.operation.name", operation);
        attributes.put("db.collection.name", collection);
        span.end(operation + " " + collection, phases.startedNanos(), phases.decidedNanos(), attributes, error);
    }
}
