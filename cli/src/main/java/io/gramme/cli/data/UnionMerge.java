package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.output.Json;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Merges siblings by union: arrays and lines as sets, objects field by field. The order of the siblings affects only
 * the order of the elements. A removed element is indistinguishable from one that was never added, so it can reappear,
 * as in Dynamo's shopping cart (section 4.4).
 */
public final class UnionMerge {
    private UnionMerge() {}

    /** Merges JSON values; empty if they have different scalars at the same position. */
    public static Optional<JsonNode> mergeJson(List<JsonNode> values) {
        JsonNode merged = values.get(0);
        for (JsonNode value : values.subList(1, values.size())) {
            Optional<JsonNode> next = mergeJson(merged, value);
            if (next.isEmpty()) {
                return next;
            }
            merged = next.get();
        }
        return Optional.of(merged);
    }

    private static Optional<JsonNode> mergeJson(JsonNode left, JsonNode right) {
        if (left.equals(right)) {
            return Optional.of(left);
        }
        if (left.isArray() && right.isArray()) {
            Set<JsonNode> elements = new LinkedHashSet<>();
            left.forEach(elements::add);
            right.forEach(elements::add);
            ArrayNode merged = Json.array();
            elements.forEach(merged::add);
            return Optional.of(merged);
        }
        return left.isObject() && right.isObject() ? mergeFields(left, right) : Optional.empty();
    }

    private static Optional<JsonNode> mergeFields(JsonNode left, JsonNode right) {
        ObjectNode merged = left.deepCopy();
        for (Map.Entry<String, JsonNode> field : right.properties()) {
            JsonNode existing = merged.get(field.getKey());
            Optional<JsonNode> value =
                    existing == null ? Optional.of(field.getValue()) : mergeJson(existing, field.getValue());
            if (value.isEmpty()) {
                return Optional.empty();
            }
            merged.set(field.getKey(), value.get());
        }
        return Optional.of(merged);
    }

    /** Merges texts, keeping each distinct line once, in order of first occurrence. CRLF is kept if any text has it. */
    public static String mergeLines(List<String> texts) {
        Set<String> lines = new LinkedHashSet<>();
        boolean allTerminated = true;
        for (String text : texts) {
            text.lines().forEach(lines::add);
            allTerminated &= text.endsWith("\n");
        }
        String lineEnding = texts.stream().anyMatch(text -> text.contains("\r\n")) ? "\r\n" : "\n";
        return String.join(lineEnding, lines) + (allTerminated ? lineEnding : "");
    }
}
