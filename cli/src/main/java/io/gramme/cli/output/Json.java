package io.gramme.cli.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** JSON parsing and formatting. A separate class, so that printing a raw value never loads the JSON library. */
public final class Json {
    /** Preserves the exact digits of numbers, because a document may be a user's value. */
    private static final ObjectMapper MAPPER = new ObjectMapper()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

    private Json() {}

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    public static ArrayNode array() {
        return MAPPER.createArrayNode();
    }

    /** Converts maps, lists, strings and numbers to a JSON tree. */
    public static JsonNode of(Object value) {
        return MAPPER.valueToTree(value);
    }

    public static JsonNode read(byte[] bytes) throws IOException {
        return MAPPER.readTree(bytes);
    }

    public static JsonNode read(String text) throws IOException {
        return MAPPER.readTree(text);
    }

    /** Like {@link #read(String)}, but rejects content after the document. */
    public static JsonNode readStrict(String text) throws IOException {
        return MAPPER.reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(text);
    }

    /** Converts the elements of an array. A missing array yields an empty list. */
    public static <T> List<T> list(JsonNode array, Function<JsonNode, T> convert) {
        List<T> elements = new ArrayList<>(array.size());
        for (JsonNode element : array) {
            elements.add(convert.apply(element));
        }
        return List.copyOf(elements);
    }

    public static List<String> strings(JsonNode array) {
        return list(array, JsonNode::asText);
    }

    /** Formats a document on one line. */
    public static String compact(JsonNode json) {
        try {
            return MAPPER.writeValueAsString(json);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException("cannot serialize a JSON tree", impossible);
        }
    }

    /** Formats a document on one line, in UTF-8. */
    public static byte[] bytes(JsonNode json) {
        try {
            return MAPPER.writeValueAsBytes(json);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException("cannot serialize a JSON tree", impossible);
        }
    }

    /** Formats a document with indentation. */
    public static String pretty(JsonNode json) {
        try {
            return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(json);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException("cannot serialize a JSON tree", impossible);
        }
    }

    /** Converts a document, including stored values, to maps, lists and scalars. */
    static Object toJavaValue(JsonNode json) {
        try {
            return MAPPER.readValue(compact(json), Object.class);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException("cannot convert a JSON tree", impossible);
        }
    }

    /** Formats a document as indented {@code name: value} lines, for data that has no fixed columns. */
    public static String outline(JsonNode json) {
        return outline(json, "");
    }

    private static String outline(JsonNode json, String indent) {
        StringBuilder out = new StringBuilder();
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            JsonNode value = field.getValue();
            out.append(indent).append(field.getKey());
            if (value.isObject() && !value.isEmpty()) {
                out.append('\n').append(outline(value, indent + "  "));
            } else if (value.isArray() && !value.isEmpty() && value.get(0).isObject()) {
                out.append('\n');
                value.forEach(item -> out.append(indent).append("  -\n").append(outline(item, indent + "    ")));
            } else {
                out.append(": ")
                        .append(value.isValueNode() ? value.asText() : compact(value))
                        .append('\n');
            }
        }
        return out.toString();
    }
}
