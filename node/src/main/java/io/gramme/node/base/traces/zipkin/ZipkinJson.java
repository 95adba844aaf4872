package io.gramme.node.base.traces.zipkin;

import io.gramme.node.base.traces.Span;
import io.gramme.node.base.traces.TraceContext;
import java.util.List;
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
        out.append("{\"traceId\":\"").append(span.context().trace());
        out.append("\",\"id\":\"").append(TraceContext.hex(span.context().span()));
        if (span.parent() != 0) {
            out.append("\",\"parentId\":\"").append(TraceContext.hex(span.parent()));
        }
        if (span.kind() != Span.Kind.INTERNAL) {
            out.append("\",\"kind\":\"").append(span.kind());
        }
        out.append("\",\"name\":");
        text(span.name());
        long start = span.startNanos() / 1_000;
        out.append(",\"timestamp\":").append(start);
        // Zipkin treats a duration of 0 as unknown.
        out.append(",\"duration\":").append(Math.max(1, span.endNanos() / 1_000 - start));
        out.append(",\"localEndpoint\":{\"serviceName\":");
        text(service);
        out.append("},\"tags\":{\"service.instance.id\":");
        text(node);
        for (Map.Entry<String, Object> attribute : span.attributes().entrySet()) {
            tag(attribute.getKey(), attribute.getValue().toString());
        }
        if (span.error() != null) {
            tag("error", span.error());
        }
        out.append("}}");
    }

    private void tag(String name, String value) {
        out.append(',');
        text(name);
        out.append(':');
        text(value);
    }

    /** Appends an escaped JSON string; bucket names may contain any character. */
    private void text(String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ' || Character.isSurrogate(c)) {
                out.append("\\u").append(String.format("%04x", (int) c));
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }
}
