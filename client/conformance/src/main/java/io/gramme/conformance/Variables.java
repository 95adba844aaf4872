package io.gramme.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The values that the steps of one case refer to as {@code <name>} or {@code <name.member>}. */
final class Variables {
    private static final Pattern REFERENCE = Pattern.compile("<([a-z][\\w.-]*)>");

    private final ObjectNode values = Messages.object();

    void set(String name, JsonNode value) {
        values.set(name, value);
    }

    /** Replaces references, {@code $repeat} and {@code $list}. A string that is one reference takes the value's type. */
    JsonNode expand(JsonNode node) {
        if (node.has("$repeat")) {
            return TextNode.valueOf(
                    node.path("$repeat").asText().repeat(node.path("times").asInt()));
        }
        if (node.has("$list")) {
            ArrayNode list = Messages.JSON.createArrayNode();
            for (int i = 0; i < node.path("times").asInt(); i++) {
                set("i", IntNode.valueOf(i));
                list.add(expand(node.path("$list")));
            }
            return list;
        }
        if (!node.isTextual()) {
            return Messages.mapChildren(node, this::expand);
        }
        Matcher reference = REFERENCE.matcher(node.asText());
        return reference.matches()
                ? get(reference.group(1))
                : TextNode.valueOf(reference.replaceAll(
                        match -> Matcher.quoteReplacement(get(match.group(1)).asText())));
    }

    private JsonNode get(String path) {
        JsonNode value = values.at("/" + path.replace('.', '/'));
        if (value.isMissingNode()) {
            throw new AssertionError("no earlier step has returned " + path);
        }
        return value;
    }
}
