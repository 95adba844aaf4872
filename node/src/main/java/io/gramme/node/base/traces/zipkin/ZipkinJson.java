package io.gramme.node.base.traces.zipkin;

import io.gramme.node.base.traces.Span;
import io.gramme.node.base.traces.TraceContext;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Encodes spans for {@code POST /api/v2/spans}: times in microseconds, and all attributes as strings. */
final class ZipkinJson {
    private final StringBuilder out = new StringBuilder(4_096);

    private ZipkinJson() {}

    /** @param node the node's name, added as a tag because all nodes share one service name */
    static String of(List<Span> spans, String service, String node) {
        ZipkinJson json = new ZipkinJson();
        json.out.append('[');
        for (Span span : spans) {
            json.out.append(json.out.length() == 1 ? "" : ",\n");
            json.add(span, service, node);
        }
        return json.out.append(']').toString();
    }

    private void add(Span span, String service, String node) {
        out.append("{\"traceId\":\"").append(span.context().traceId());
        out.append("\",\"id\":\"").append(TraceContext.hex(span.context().spanId()));
        if (span.parentId() != 0) {
            out.append("\",\"parentId\":\"").append(TraceContext.hex(span.parentId()));
        }
        if (span.kind() != Span.Kind.INTERNAL) {
            out.append("\",\"kind\":\"").append(span.kind());
        }
        out.append("\",\"name\":");
        appendString(span.name());
        long startMicros = span.startNanos() / 1_000;
        out.append(",\"timestamp\":").append(startMicros);
        // Zipkin treats a duration of 0 as unknown.
        out.append(",\"duration\":").append(Math.max(1, span.endNanos() / 1_000 - startMicros));
        out.append(",\"localEndpoint\":{\"serviceName\":");
        appendString(service);
        out.append("},\"tags\":{\"service.instance.id\":");
        appendString(node);
        for (Map.Entry<String, Object> attribute : span.attributes().entrySet()) {
            appendTag(attribute.getKey(), attribute.getValue().toString());
        }
        if (span.error() != null) {
            appendTag("error", span.error());
        }
        out.append("}}");
    }

    private void appendTag(String name, String value) {
        out.append(',');
        appendString(name);
        out.append(':');
        appendString(value);
    }

    /** Appends an escaped JSON string; bucket names may contain any character. */
    private void appendString(String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ' || Character.isSurrogate(c)) {
                out.append("\\u").append(String.format(Locale.ROOT, "%04x", (int) c));
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }
}
