package io.gramme.conformance;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.function.UnaryOperator;

/** The lines of the drivers' protocol: ASCII JSON in which large integers are tagged, so that no parser rounds them. */
final class Messages {
    static final ObjectMapper JSON = JsonMapper.builder()
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();

    private static final String INTEGER_TAG = "$int";
    private static final int EXACT_DOUBLE_BITS = 53;

    private Messages() {}

    static ObjectNode object() {
        return JSON.createObjectNode();
    }

    static String encode(JsonNode message) {
        return asciiJson(tag(message));
    }

    static String asciiJson(JsonNode value) {
        try {
            return JSON.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    static JsonNode decode(String line) {
        try {
            return untag(JSON.readTree(line));
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("not JSON: " + abbreviate(line), e);
        }
    }

    private static JsonNode tag(JsonNode node) {
        return node.isIntegralNumber() && node.bigIntegerValue().abs().bitLength() > EXACT_DOUBLE_BITS
                ? object().put(INTEGER_TAG, node.asText())
                : mapChildren(node, Messages::tag);
    }

    private static JsonNode untag(JsonNode node) {
        return node.has(INTEGER_TAG)
                ? BigIntegerNode.valueOf(new BigInteger(node.get(INTEGER_TAG).asText()))
                : mapChildren(node, Messages::untag);
    }

    /** Returns a copy of an object or array with the function applied to each child, and any other node unchanged. */
    static JsonNode mapChildren(JsonNode node, UnaryOperator<JsonNode> function) {
        if (node.isArray()) {
            ArrayNode copy = JSON.createArrayNode();
            node.forEach(element -> copy.add(function.apply(element)));
            return copy;
        }
        if (node.isObject()) {
            ObjectNode copy = object();
            node.properties().forEach(member -> copy.set(member.getKey(), function.apply(member.getValue())));
            return copy;
        }
        return node;
    }

    static String abbreviate(Object value) {
        String text = value.toString();
        return text.length() <= 600 ? text : text.substring(0, 600) + "...";
    }
}
