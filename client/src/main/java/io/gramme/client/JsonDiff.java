package io.gramme.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The difference between two versions of a JSON value, as a patch that names only the changed fields. Objects are
 * compared field by field; an array is one field.
 *
 * <p>The patch is a merge patch, which makes an object of every field on the way to a change. Send it with the ETag of
 * the stored document as its condition.
 */
final class JsonDiff {
    /** The fields that become {@code null}, which a merge patch can only remove. */
    private final ObjectNode nulls = JsonNodeFactory.instance.objectNode();

    private final JsonNode mergePatch;

    /**
     * @param stored the stored document, whose fields stay unless they differ between the other two
     * @param before the stored document after decoding and encoding it again
     * @param after the changed value, encoded; it differs from {@code before}
     */
    private JsonDiff(JsonNode stored, JsonNode before, JsonNode after) {
        this.mergePatch = diff("", stored, before, after);
    }

    /**
     * Returns the patch that applies the difference between {@code before} and {@code after} to a stored document. It
     * has no operations if there is none. All three are JSON.
     */
    static EncodedPatch patch(byte[] stored, byte[] before, byte[] after) {
        JsonNode beforeTree = tree(before);
        JsonNode afterTree = tree(after);
        if (beforeTree.equals(afterTree)) {
            return EncodedPatch.EMPTY;
        }
        JsonDiff diff = new JsonDiff(tree(stored), beforeTree, afterTree);
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        String mergeJson = text(patch.set("merge", diff.mergePatch));
        if (diff.nulls.isEmpty()) {
            return new EncodedPatch(mergeJson, false, null);
        }
        if (afterTree.isNull()) {
            patch.remove("merge");
        }
        return new EncodedPatch(text(patch.set("replace", diff.nulls)), false, mergeJson);
    }

    private static JsonNode tree(byte[] json) {
        return JsonCodec.treeCodec().decode(json, "");
    }

    private static String text(JsonNode json) {
        return new String(JsonCodec.treeCodec().encode(json), StandardCharsets.UTF_8);
    }

    private JsonNode diff(String path, JsonNode stored, JsonNode before, JsonNode after) {
        if (after.isNull()) {
            nulls.putNull(path);
        }
        if (!after.isObject()) {
            return stored.isArray() ? JsonMerge.merge(stored, before, after) : after;
        }
        // If the stored field is no object, the merge patch replaces it, and so must contain all of its new fields.
        JsonNode unchanged = stored.isObject() ? before : MissingNode.getInstance();
        ObjectNode changes = JsonNodeFactory.instance.objectNode();
        for (Map.Entry<String, JsonNode> field : unchanged.properties()) {
            if (!after.has(field.getKey())) {
                changes.putNull(field.getKey());
            }
        }
        for (Map.Entry<String, JsonNode> field : after.properties()) {
            String name = field.getKey();
            if (!field.getValue().equals(unchanged.get(name))) {
                changes.set(
                        name, diff(path + Patch.path(name), stored.path(name), before.path(name), field.getValue()));
            }
        }
        return changes;
    }
}
