package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.client.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts the operations of one patch to JSON. Not thread-safe.
 *
 * <p>A node applies {@code merge}, {@code remove}, {@code add} and {@code inc} in that fixed order. To give the effect
 * of the order in which they were written, each operation drops the earlier ones that it overrides.
 */
final class PatchEncoder {
    private static final String NULL = "null";

    private final Function<Object, byte[]> toJson;
    private final Map<String, Set<String>> removed = new LinkedHashMap<>();
    private final Map<String, Set<String>> added = new LinkedHashMap<>();
    private final Map<String, Long> increments = new LinkedHashMap<>();
    private @Nullable Change mergeRoot;

    /** A part of the merge patch: the JSON text that replaces a field, or else the changes inside an object. */
    private static final class Change {
        final Map<String, Change> fields = new LinkedHashMap<>();

        @Nullable
        String replacement;

        String json() {
            if (replacement != null) {
                return replacement;
            }
            JsonObject object = new JsonObject();
            fields.forEach((name, change) -> object.putJson(name, change.json()));
            return object.toString();
        }
    }

    PatchEncoder(Function<Object, byte[]> toJson) {
        this.toJson = toJson;
    }

    void inc(String path, long amount) {
        try {
            increments.merge(path, amount, Math::addExact);
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(
                    "the increments of '" + path + "' add up to more than a long; use smaller amounts", e);
        }
    }

    void add(String path, @Nullable Object element) {
        added.computeIfAbsent(path, unused -> new LinkedHashSet<>()).add(encodeScalar(path, element));
    }

    void remove(String path, @Nullable Object element) {
        String json = encodeScalar(path, element);
        added.computeIfPresent(
                path, (unused, elements) -> elements.remove(json) && elements.isEmpty() ? null : elements);
        removed.computeIfAbsent(path, unused -> new LinkedHashSet<>()).add(json);
    }

    private String encodeScalar(String path, @Nullable Object element) {
        String json = element == null ? NULL : new String(toJson.apply(element), StandardCharsets.UTF_8).strip();
        if (json.startsWith("{") || json.startsWith("[")) {
            throw new IllegalArgumentException("an element of the set '" + path + "' is a JSON "
                    + (json.startsWith("{") ? "object" : "array")
                    + ", but must be a string, a number, a boolean or null; use addAll or removeAll for several"
                    + " elements, and fields for objects");
        }
        return json;
    }

    void set(String path, Object value) {
        apply(changeAt(path), path, parse(toJson.apply(value)));
    }

    void unset(String path) {
        replace(changeAt(path), path, NULL);
    }

    void merge(String json) {
        String text = json.startsWith("\uFEFF") ? json.substring(1) : json;
        JsonCodec.checkSyntax("the merge patch", text);
        apply(changeAt(""), "", parse(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static Json parse(byte[] json) {
        try {
            return Json.of(json);
        } catch (IOException e) {
            throw new IllegalArgumentException("a value of the patch is not exactly one JSON value", e);
        }
    }

    private Change changeAt(String path) {
        if (mergeRoot == null) {
            mergeRoot = new Change();
        }
        Change change = mergeRoot;
        for (int from = 0; from < path.length(); ) {
            int slash = path.indexOf('/', from + 1);
            int to = slash < 0 ? path.length() : slash;
            String name = path.substring(from + 1, to).replace("~1", "/").replace("~0", "~");
            change = fieldsOf(change, path.substring(0, from)).computeIfAbsent(name, unused -> new Change());
            from = to;
        }
        return change;
    }

    private void apply(Change change, String path, Json value) {
        if (!value.isObject()) {
            replace(change, path, new String(value.raw(), StandardCharsets.UTF_8));
            return;
        }
        Map<String, Change> fields = fieldsOf(change, path);
        value.members()
                .forEach((name, member) ->
                        apply(fields.computeIfAbsent(name, unused -> new Change()), path + Patch.path(name), member));
    }

    /** Returns the changes inside a field that becomes or stays an object, and so is no counter or set. */
    private Map<String, Change> fieldsOf(Change change, String path) {
        if (change.replacement != null) {
            throw new IllegalArgumentException("one patch cannot remove or replace '" + path
                    + "' and then set an object there; unset the old fields one by one, or send two patches");
        }
        removed.remove(path);
        added.remove(path);
        increments.remove(path);
        return change.fields;
    }

    private void replace(Change change, String path, String json) {
        change.replacement = json;
        String childPrefix = path + "/";
        for (Map<String, ?> operations : List.of(removed, added, increments)) {
            operations.keySet().removeIf(other -> other.equals(path) || other.startsWith(childPrefix));
        }
    }

    EncodedPatch finish() {
        JsonObject amounts = new JsonObject();
        increments.forEach(amounts::put);
        JsonObject patch = new JsonObject()
                .putJson("merge", mergeRoot == null ? null : mergeRoot.json())
                .putJson("remove", setsJson(removed))
                .putJson("add", setsJson(added))
                .putJson("inc", increments.isEmpty() ? null : amounts.toString());
        return new EncodedPatch(patch.toString(), mergeRoot == null && removed.isEmpty());
    }

    private static @Nullable String setsJson(Map<String, Set<String>> sets) {
        JsonObject json = new JsonObject();
        sets.forEach((path, elements) -> json.putJson(path, "[" + String.join(",", elements) + "]"));
        return sets.isEmpty() ? null : json.toString();
    }
}
