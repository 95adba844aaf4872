package io.gramme.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * A three-way merge of JSON trees that restores the information that decoding lost: fields that a class lacks, and the
 * exact form of untouched numbers and times.
 */
final class JsonMerge {
    private JsonMerge() {}

    /**
     * Applies the difference between two trees to a third, without changing any of them.
     *
     * @param stored the stored document
     * @param before the stored document after decoding and encoding it again
     * @param after the changed value, encoded
     */
    static JsonNode merge(JsonNode stored, JsonNode before, JsonNode after) {
        if (before.equals(after)) {
            return stored;
        }
        if (stored instanceof ObjectNode && before instanceof ObjectNode && after instanceof ObjectNode object) {
            return mergeFields(stored, before, object);
        }
        if (stored.isArray()
                && before.isArray()
                && stored.size() == before.size()
                && after instanceof ArrayNode array) {
            return mergeElements(stored, before, array);
        }
        return after;
    }

    private static JsonNode mergeFields(JsonNode stored, JsonNode before, ObjectNode after) {
        ObjectNode merged = after.objectNode();
        // Unknown fields come first, so that a known field overrides its old alias when the document is decoded.
        for (Map.Entry<String, JsonNode> field : stored.properties()) {
            if (!before.has(field.getKey()) && !after.has(field.getKey())) {
                merged.set(field.getKey(), field.getValue());
            }
        }
        for (Map.Entry<String, JsonNode> field : after.properties()) {
            String name = field.getKey();
            boolean existed = stored.has(name) && before.has(name);
            merged.set(name, existed ? merge(stored.get(name), before.get(name), field.getValue()) : field.getValue());
        }
        return merged;
    }

    /** Elements have no identity, so only an unchanged element is restored, wherever it has moved. */
    private static JsonNode mergeElements(JsonNode stored, JsonNode before, ArrayNode after) {
        Map<JsonNode, Deque<JsonNode>> originals = new HashMap<>();
        for (int i = 0; i < stored.size(); i++) {
            // A set may have reordered the elements, which makes their positions meaningless.
            if (!sharedValuesMatch(stored.get(i), before.get(i))) {
                return after;
            }
            originals.computeIfAbsent(before.get(i), _ -> new ArrayDeque<>()).add(stored.get(i));
        }
        ArrayNode merged = after.arrayNode();
        for (JsonNode element : after) {
            Deque<JsonNode> matches = originals.get(element);
            merged.add(matches == null || matches.isEmpty() ? element : matches.remove());
        }
        return merged;
    }

    /** Whether two nodes have equal values wherever both have one. Numbers may differ by rounding to a double. */
    private static boolean sharedValuesMatch(JsonNode stored, JsonNode decoded) {
        if (stored.isObject() && decoded.isObject()) {
            return stored.properties().stream()
                    .allMatch(field -> !decoded.has(field.getKey())
                            || sharedValuesMatch(field.getValue(), decoded.get(field.getKey())));
        }
        if (stored.isArray() && decoded.isArray() && stored.size() == decoded.size()) {
            for (int i = 0; i < stored.size(); i++) {
                if (!sharedValuesMatch(stored.get(i), decoded.get(i))) {
                    return false;
                }
            }
            return true;
        }
        return (stored.isNumber() && decoded.isNumber())
                ? Double.compare(stored.doubleValue(), decoded.doubleValue()) == 0
                : stored.equals(decoded);
    }
}
