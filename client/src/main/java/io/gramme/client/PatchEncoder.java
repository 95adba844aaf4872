package io.gramme.client;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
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
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the operations of one patch to JSON. Not thread-safe.
 *
 * <p>A node changes fields from the outermost inwards, and then applies {@code remove}, {@code add} and {@code inc}. To
 * give the effect of the order in which they were written, each operation drops the earlier ones that it overrides.
 */
final class PatchEncoder {
    private static final String NULL = "null";
    private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");

    private final Function<Object, byte[]> toJson;
    private final Map<String, Set<String>> removed = new LinkedHashMap<>();
    private final Map<String, Set<String>> added = new LinkedHashMap<>();
    private final Map<String, Long> increments = new LinkedHashMap<>();
    private @Nullable Change mergeRoot;

    /** The change of a field: the JSON text that replaces it, or else the changes inside it. */
    private static final class Change {
        final Map<String, Change> fields = new LinkedHashMap<>();

        @Nullable
        String replacement;

        /** Whether the replacement is one that a merge patch cannot express. */
        boolean isExact;

        /** Whether the field becomes an object whatever it was, as opposed to only lying on a path. */
        boolean becomesObject;

        boolean isMergePatch() {
            return replacement == null ? becomesObject : !isExact;
        }

        /** Returns the merge patch of the selected changes. */
        String json(Predicate<Change> selected) {
            if (replacement != null) {
                return replacement;
            }
            JsonObject object = new JsonObject();
            fields.forEach(
                    (name, change) -> object.putJson(name, selected.test(change) ? change.json(selected) : null));
            return object.toString();
        }
    }

    /** The members of a patch that change fields. */
    private static final class FieldOperations {
        final ArrayNode unset = JsonNodeFactory.instance.arrayNode();
        final Map<String, String> replace = new LinkedHashMap<>();
        final Map<String, String> set = new LinkedHashMap<>();

        @Nullable
        String merge;

        boolean hasExactChange;

        /** @param isInMergePatch whether the enclosing object is given as a merge patch */
        void add(String path, Change change, boolean isInMergePatch) {
            String json = change.isMergePatch() && !isInMergePatch ? change.json(Change::isMergePatch) : null;
            if (change.replacement != null && change.isExact) {
                hasExactChange = true;
                replace.put(path, change.replacement);
            } else if (NULL.equals(json) && path.isEmpty()) {
                replace.put(path, NULL);
            } else if (NULL.equals(json)) {
                unset.add(path);
            } else if (json != null && path.isEmpty()) {
                merge = json;
            } else if (json != null) {
                set.put(path, json);
            }
            if (change.replacement == null) {
                change.fields.forEach((name, inner) -> add(path + Patch.path(name), inner, change.becomesObject));
            }
        }

        JsonObject json() {
            return new JsonObject()
                    .putJson("merge", merge)
                    .putJson("unset", unset.isEmpty() ? null : escapeLoneSurrogates(unset.toString()))
                    .putJson("replace", objectJson(replace, json -> json))
                    .putJson("set", objectJson(set, json -> json));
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
        added.computeIfAbsent(path, _ -> new LinkedHashSet<>()).add(encodeScalar(path, element));
    }

    void remove(String path, @Nullable Object element) {
        String json = encodeScalar(path, element);
        added.computeIfPresent(path, (_, elements) -> elements.remove(json) && elements.isEmpty() ? null : elements);
        removed.computeIfAbsent(path, _ -> new LinkedHashSet<>()).add(json);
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
        assign(changeAt(path), path, NULL);
    }

    void replace(String path, @Nullable Object value) {
        Change change = changeAt(path);
        assign(
                change,
                path,
                value == null ? NULL : new String(parse(toJson.apply(value)).raw(), StandardCharsets.UTF_8));
        change.isExact = true;
    }

    void merge(String json) {
        String text = json.startsWith("\uFEFF") ? json.substring(1) : json;
        JsonCodec.checkSyntax("the merge patch", text);
        apply(changeAt(""), "", parse(escapeLoneSurrogates(text).getBytes(StandardCharsets.UTF_8)));
    }

    /** UTF-8 would turn them into question marks. */
    private static String escapeLoneSurrogates(String json) {
        return LONE_SURROGATE
                .matcher(json)
                .replaceAll(half -> "\\\\u" + Integer.toHexString(half.group().charAt(0)));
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
            String parent = path.substring(0, from);
            if (removed.containsKey(parent) || added.containsKey(parent) || increments.containsKey(parent)) {
                throw new IllegalArgumentException("the path '" + path + "' leads through '" + parent
                        + "', which the same patch uses as a set or counter; a path leads only through objects");
            }
            change = fieldsOf(change, parent).computeIfAbsent(name, _ -> new Change());
            from = to;
        }
        return change;
    }

    private void apply(Change change, String path, Json value) {
        if (!value.isObject()) {
            assign(change, path, new String(value.raw(), StandardCharsets.UTF_8));
            return;
        }
        Map<String, Change> fields = fieldsOf(change, path);
        change.becomesObject = true;
        value.members()
                .forEach((name, member) ->
                        apply(fields.computeIfAbsent(name, _ -> new Change()), path + Patch.path(name), member));
    }

    /** Returns the changes inside a field that becomes or stays an object, and so is no counter or set. */
    private Map<String, Change> fieldsOf(Change change, String path) {
        if (change.replacement != null) {
            throw new IllegalArgumentException("one patch cannot remove or replace '" + path
                    + "' and then set an object there; use replace with the whole object");
        }
        removed.remove(path);
        added.remove(path);
        increments.remove(path);
        return change.fields;
    }

    private void assign(Change change, String path, String json) {
        change.replacement = json;
        change.isExact = false;
        String childPrefix = path + "/";
        for (Map<String, ?> operations : List.of(removed, added, increments)) {
            operations.keySet().removeIf(other -> other.equals(path) || other.startsWith(childPrefix));
        }
    }

    EncodedPatch finish() {
        FieldOperations fields = new FieldOperations();
        String fallbackJson = null;
        if (mergeRoot != null) {
            fields.add("", mergeRoot, false);
            fallbackJson = fields.hasExactChange
                    ? null
                    : withSetsAndCounters(new JsonObject().putJson("merge", mergeRoot.json(change -> true)));
        }
        String json = withSetsAndCounters(fields.json());
        return new EncodedPatch(
                json, mergeRoot == null && removed.isEmpty(), json.equals(fallbackJson) ? null : fallbackJson);
    }

    private String withSetsAndCounters(JsonObject patch) {
        Function<Set<String>, String> toArray = elements -> "[" + String.join(",", elements) + "]";
        return patch.putJson("remove", objectJson(removed, toArray))
                .putJson("add", objectJson(added, toArray))
                .putJson("inc", objectJson(increments, String::valueOf))
                .toString();
    }

    /** Returns {@code null} if there are no members. */
    private static <T> @Nullable String objectJson(Map<String, T> members, Function<T, String> valueToJson) {
        JsonObject json = new JsonObject();
        members.forEach((path, value) -> json.putJson(path, valueToJson.apply(value)));
        return members.isEmpty() ? null : json.toString();
    }
}
