package io.gramme.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Masks the parts of a command's output that vary between runs on real nodes: numbers, tokens, times and widths. */
final class OutputMasking {
    private OutputMasking() {}

    /** Masks human-readable output, and collapses the spaces between columns to one. */
    static String text(String text) {
        return text.replaceAll("127\\.0\\.0\\.1:7([0-9])7([0-2])", "ADDRESS_$1_$2")
                // These sentences depend on the timing of earlier reads, on anti-entropy and on the disk.
                .replaceAll("(?m)^(stale reads|replicas agree|disks): .*", "$1: @")
                .replaceAll("\\b(?=[A-Za-z_-]*[0-9])[A-Za-z0-9_-]{16,}", "@")
                .replaceAll("\\bA(?!DDRESS)[A-Za-z0-9_-]{5,}", "@")
                .replaceAll("(?<![A-Za-z0-9_])[0-9]+(\\.[0-9]+)*([TZ:-][0-9:.Z]+)*", "0")
                .replaceAll("[ \\t]+", " ")
                .replaceAll("(?m)^ +| +$", "")
                .replaceAll("ADDRESS_(?<node>[0-9])_(?<port>[0-9])", "127.0.0.1:7${node}7${port}");
    }

    /**
     * Masks a JSON document, or one document per line. Numbers become 0, strings are masked by {@link #text}, and an
     * array keeps only the items that have a field which the earlier items lack.
     */
    static String json(String text) throws IOException {
        if (!text.startsWith("{")) {
            return text(text);
        }
        boolean isNdjson = text.startsWith("{\"");
        List<String> documents = new ArrayList<>();
        for (String document : isNdjson ? text.lines().toList() : List.of(text)) {
            JsonNode masked = json(Json.read(document));
            documents.add(isNdjson ? Json.compact(masked) : Json.pretty(masked));
        }
        return String.join("\n", documents) + "\n";
    }

    private static JsonNode json(JsonNode node) {
        if (node.isObject()) {
            ObjectNode masked = Json.object();
            node.properties()
                    .forEach(field -> masked.set(
                            field.getKey().matches("[0-9.]+") ? "0" : field.getKey(), json(field.getValue())));
            return masked;
        }
        if (node.isArray()) {
            ArrayNode masked = Json.array();
            TreeMap<String, TreeSet<String>> fields = new TreeMap<>();
            for (JsonNode item : node) {
                TreeMap<String, TreeSet<String>> before = copy(fields);
                GoldenDocument.collectFields("", item, fields);
                if (!fields.equals(before)) {
                    masked.add(json(item));
                }
            }
            return masked;
        }
        ObjectNode scratch = Json.object();
        if (node.isNumber()) {
            return node.isIntegralNumber()
                    ? scratch.put("v", 0).get("v")
                    : scratch.put("v", 0.0).get("v");
        }
        return node.isTextual() ? scratch.put("v", text(node.asText())).get("v") : node;
    }

    private static TreeMap<String, TreeSet<String>> copy(TreeMap<String, TreeSet<String>> fields) {
        TreeMap<String, TreeSet<String>> copied = new TreeMap<>();
        fields.forEach((field, types) -> copied.put(field, new TreeSet<>(types)));
        return copied;
    }
}
