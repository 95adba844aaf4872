package io.gramme.node.base.config;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Parses {@code traces.headers}, in the syntax of {@code OTEL_EXPORTER_OTLP_HEADERS}. Errors identify an entry by its
 * position, because any part of it may be a secret.
 */
final class TraceHeaders {
    /** Headers that the HTTP client or the exporter sets. */
    private static final Set<String> RESERVED =
            Set.of("connection", "content-length", "content-type", "expect", "host", "transfer-encoding", "upgrade");

    private TraceHeaders() {}

    static ValueType<Map<String, Secret>> type() {
        return new ValueType<>("a list of name=value, or empty", TraceHeaders::parse);
    }

    /** Formats one entry of a YAML mapping, whose value is literal. */
    static String formatEntry(String name, String value) {
        return name + "=" + value.replace("%", "%25").replace(",", "%2C");
    }

    private static Map<String, Secret> parse(String text) {
        Map<String, Secret> headers = new TreeMap<>();
        for (String entry : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            String position = "entry " + (headers.size() + 1);
            String[] parts = entry.split("=", 2);
            String name = parts[0].strip().toLowerCase(Locale.ROOT);
            if (parts.length < 2 || !name.matches("[a-z0-9!#$%&'*+.^_`|~-]+")) {
                throw ValueType.invalid(position + " does not begin with a header name and =");
            }
            if (RESERVED.contains(name)) {
                throw ValueType.invalid(position + " is " + name + ", which the node sets itself");
            }
            if (headers.put(name, new Secret(decodeValue(parts[1], position))) != null) {
                throw ValueType.invalid(position + " repeats an earlier name");
            }
        }
        return Collections.unmodifiableMap(headers);
    }

    private static String decodeValue(String encoded, String position) {
        String value;
        try {
            // A plus sign is part of many keys, and does not stand for a space here.
            value = URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8)
                    .strip();
        } catch (IllegalArgumentException e) {
            throw ValueType.invalid(position + " has an invalid percent escape; write % as %25");
        }
        if (!value.matches("[ -~]+")) {
            throw ValueType.invalid("the value of " + position + " is empty or not printable ASCII");
        }
        return value;
    }
}
