package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.output.Json;

/**
 * The state of an asynchronous admin task.
 *
 * @param node the name of the node that runs it
 * @param json the node's document
 */
public record Task(String node, String id, String kind, String state, long done, long total, JsonNode json) {
    public static Task of(String node, JsonNode json) {
        return new Task(
                node,
                json.path("id").asText(),
                json.path("kind").asText("task"),
                json.path("state").asText(),
                json.path("done").asLong(),
                json.path("total").asLong(),
                json);
    }

    /** The task's status message or result, if it has one. */
    public String detailOr(String fallback) {
        return json.path("detail").asText(fallback);
    }

    /** The node's document, preceded by the node's name. */
    public ObjectNode document() {
        return Json.object().put("node", node).setAll((ObjectNode) json);
    }
}
