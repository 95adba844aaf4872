package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.output.Json;
import java.util.List;

/** The part of a secondary index that its creator chooses. */
public record IndexDefinition(List<String> fields, boolean ignoresCase) {
    /** @param index its status, or its entry in a backup */
    public static IndexDefinition of(JsonNode index) {
        return new IndexDefinition(
                Json.strings(index.path("fields")), index.path("ignoreCase").asBoolean());
    }

    /** The body that creates the index. Older nodes reject {@code ignoreCase} even if it is false. */
    public ObjectNode toJson() {
        ObjectNode json = Json.object().set("fields", Json.of(fields));
        return ignoresCase ? json.put("ignoreCase", true) : json;
    }

    /** The text that follows the fields in a description. */
    String suffix() {
        return ignoresCase ? " (ignoring case)" : "";
    }

    @Override
    public String toString() {
        return Json.of(fields) + suffix();
    }
}
