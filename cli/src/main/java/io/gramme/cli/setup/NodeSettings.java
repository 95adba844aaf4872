package io.gramme.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.gramme.cli.output.Json;
import java.io.StringReader;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Parses {@code gramme.yaml} as the node does: every scalar stays text, so {@code off} and {@code 007} keep their form.
 */
final class NodeSettings {
    private static final int MAX_DEPTH = 10;

    private NodeSettings() {}

    /** Returns the sections of the file, with {@code tls: off} expanded to {@code tls: {mode: off}}. */
    static JsonNode parse(String text) {
        JsonNode root = toJson(new Yaml(new SafeConstructor(new LoaderOptions())).compose(new StringReader(text)), 0);
        if (root instanceof ObjectNode sections && root.path("tls").isTextual()) {
            sections.set("tls", Json.object().put("mode", root.path("tls").asText()));
        }
        return root;
    }

    private static JsonNode toJson(@Nullable Node node, int depth) {
        if (depth > MAX_DEPTH) {
            throw new IllegalArgumentException("it is nested more than " + MAX_DEPTH + " levels deep");
        }
        if (node instanceof MappingNode mapping) {
            ObjectNode object = Json.object();
            for (NodeTuple entry : mapping.getValue()) {
                object.set(toJson(entry.getKeyNode(), depth + 1).asText(), toJson(entry.getValueNode(), depth + 1));
            }
            return object;
        } else if (node instanceof SequenceNode sequence) {
            ArrayNode array = Json.array();
            sequence.getValue().forEach(element -> array.add(toJson(element, depth + 1)));
            return array;
        }
        return node instanceof ScalarNode scalar && !Tag.NULL.equals(scalar.getTag())
                ? new TextNode(scalar.getValue())
                : NullNode.getInstance();
    }
}
