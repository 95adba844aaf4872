package io.gramme.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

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

    private final JsonNode storedRoot;
    private final UnaryOperator<byte[]> reencode;
    private final JsonNode mergePatch;

    /**
     * @param stored the stored document, whose fields stay unless they differ between the other two
     * @param before the stored document after decoding and encoding it again
     * @param after the changed value, encoded; it differs from {@code before}
     */
    private JsonDiff(JsonNode stored, JsonNode before, JsonNode after, UnaryOperator<byte[]> reencode) {
        this.storedRoot = stored;
        this.reencode = reencode;
        this.mergePatch = diff("", stored, before, after);
    }

    /**
     * Returns the patch that applies the difference between {@code before} and {@code after} to a stored document. It
     * has no operations if there is none. All three are JSON.
     *
     * @param reencode decodes a document and encodes it again
     */
    static EncodedPatch patch(byte[] stored, byte[] before, byte[] after, UnaryOperator<byte[]> reencode) {
        JsonNode beforeTree = tree(before);
        JsonNode afterTree = tree(after);
        if (beforeTree.equals(afterTree)) {
            return EncodedPatch.EMPTY;
        }
        JsonDiff diff = new JsonDiff(tree(stored), beforeTree, afterTree, reencode);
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
        if (stored.isObject()) {
            List<String> changed =
                    changes.properties().stream().map(Map.Entry::getKey).toList();
            aliases(path, before, after, changed).forEach(changes::putNull);
        }
        return changes;
    }

    /** Returns the stored fields of an object that are aliases of its changed fields, and would override them. */
    private List<String> aliases(String path, JsonNode before, JsonNode after, List<String> changed) {
        List<String> unknown = storedRoot.at(path).properties().stream()
                .map(Map.Entry::getKey)
                .filter(name -> !before.has(name) && !after.has(name))
                .toList();
        if (unknown.isEmpty()) {
            return unknown;
        }
        Function<List<String>, Optional<List<JsonNode>>> decodeWith = keptFields -> {
            JsonNode document = storedRoot.deepCopy();
            ObjectNode object = ((ObjectNode) document.at(path)).remove(unknown).remove(changed);
            changed.stream().filter(after::has).forEach(name -> object.set(name, after.get(name)));
            keptFields.forEach(name -> object.set(name, storedRoot.at(path).get(name)));
            return decode(document)
                    .map(decoded -> changed.stream().map(decoded.at(path)::path).toList());
        };
        Optional<List<JsonNode>> intended = decodeWith.apply(List.of());
        return intended.isEmpty() || intended.equals(decodeWith.apply(unknown))
                ? List.of()
                : unknown.stream()
                        .filter(name -> !intended.equals(decodeWith.apply(List.of(name))))
                        .toList();
    }

    private Optional<JsonNode> decode(JsonNode document) {
        try {
            return Optional.of(tree(reencode.apply(JsonCodec.treeCodec().encode(document))));
        } catch (UncheckedIOException undecodable) {
            return Optional.empty();
        }
    }
}
