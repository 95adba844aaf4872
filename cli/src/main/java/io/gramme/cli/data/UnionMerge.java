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
    public static Optional<JsonNode> json(List<JsonNode> values) {
        JsonNode all = values.get(0);
        for (JsonNode value : values.subList(1, values.size())) {
            Optional<JsonNode> next = json(all, value);
            if (next.isEmpty()) {
                return next;
            }
            all = next.get();
        }
        return Optional.of(all);
    }

    private static Optional<JsonNode> json(JsonNode one, JsonNode other) {
        if (one.equals(other)) {
            return Optional.of(one);
        }
        if (one.isArray() && other.isArray()) {
            Set<JsonNode> elements = new LinkedHashSet<>();
            one.forEach(elements::add);
            other.forEach(elements::add);
            ArrayNode united = Json.array();
            elements.forEach(united::add);
            return Optional.of(united);
        }
        return one.isObject() && other.isObject() ? fields(one, other) : Optional.empty();
    }

    private static Optional<JsonNode> fields(JsonNode one, JsonNode other) {
        ObjectNode united = one.deepCopy();
        for (Map.Entry<String, JsonNode> field : other.properties()) {
            JsonNode mine = united.get(field.getKey());
            Optional<JsonNode> value = mine == null ? Optional.of(field.getValue()) : json(mine, field.getValue());
            if (value.isEmpty()) {
                return Optional.empty();
            }
            united.set(field.getKey(), value.get());
        }
        return Optional.of(united);
    }

    /** Merges texts, keeping each distinct line once, in order of first occurrence. CRLF is kept if any text has it. */
    public static String lines(List<String> texts) {
        Set<String> lines = new LinkedHashSet<>();
        boolean ended = true;
        for (String text : texts) {
            text.lines().forEach(lines::add);
            ended &= text.endsWith("\n");
        }
        String ending = texts.stream().anyMatch(text -> text.contains("\r\n")) ? "\r\n" : "\n";
        return String.join(ending, lines) + (ended ? ending : "");
    }
}
