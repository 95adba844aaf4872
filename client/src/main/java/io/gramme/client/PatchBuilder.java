package io.gramme.client;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Patch} to which operations can be added. Each method changes this patch and returns it. Adding operations is
 * not thread-safe; a finished patch may be shared and sent any number of times.
 *
 * <p>Values and elements are converted to JSON when the patch is sent, by the mapper of the documents' {@linkplain
 * Codec#json(Class) JSON codec}. A malformed path is an {@link IllegalArgumentException} at once, and an invalid value
 * or element when the patch is sent.
 */
public final class PatchBuilder implements Patch {
    private final List<Consumer<PatchEncoder>> operations = new ArrayList<>();

    PatchBuilder() {}

    /** Adds an amount, which may be negative, to a counter: an integer field, or an absent one, which counts as 0. */
    public PatchBuilder inc(String path, long amount) {
        checkPath(path);
        return with(encoder -> encoder.inc(path, amount));
    }

    /**
     * Adds an element to a set: an array field, or an absent one. An add wins over a concurrent remove.
     *
     * @param element a value whose JSON is a string, a number, a boolean or {@code null}; elements are compared by
     *     their JSON text, so {@code 1} and {@code 1.0} differ
     */
    public PatchBuilder add(String path, @Nullable Object element) {
        checkPath(path);
        return with(encoder -> encoder.add(path, element));
    }

    /** Calls {@link #add} for each element. */
    public PatchBuilder addAll(String path, Collection<?> elements) {
        requireNonNull(elements, "the elements are null").forEach(element -> add(path, element));
        return this;
    }

    /** Removes an element from a set, if it is there. */
    public PatchBuilder remove(String path, @Nullable Object element) {
        checkPath(path);
        return with(encoder -> encoder.remove(path, element));
    }

    /** Calls {@link #remove} for each element. */
    public PatchBuilder removeAll(String path, Collection<?> elements) {
        requireNonNull(elements, "the elements are null").forEach(element -> remove(path, element));
        return this;
    }

    /**
     * Sets a field. Of concurrent writes to one field, the one with the later timestamp wins.
     *
     * <p>A scalar or an array replaces the field. An object is merged into it, as by {@link #merge}: its {@code null}
     * fields are removed, and stored fields that it lacks are kept. {@link #replace} removes them.
     */
    public PatchBuilder set(String path, Object value) {
        checkPath(path);
        requireNonNull(value, "the value is null: use unset to remove a field");
        return with(encoder -> encoder.set(path, value));
    }

    /**
     * Replaces a field with exactly this value, also if it is an object or {@code null}. Concurrent changes inside the
     * field survive. Needs feature level 5.
     */
    public PatchBuilder replace(String path, @Nullable Object value) {
        checkPath(path);
        return with(encoder -> encoder.replace(path, value));
    }

    /** Removes a field with everything in it, if it is there. A concurrent change of the field survives. */
    public PatchBuilder unset(String path) {
        checkPath(path);
        if (path.isEmpty()) {
            throw new IllegalArgumentException("the empty path is the whole document: use delete to remove it");
        }
        return with(encoder -> encoder.unset(path));
    }

    /**
     * Applies a JSON Merge Patch (RFC 7396), such as {@code {"title":"Hello","draft":null}}. Numbers keep their digits.
     */
    public PatchBuilder merge(String json) {
        requireNonNull(json, "the merge patch is null");
        return with(encoder -> encoder.merge(json));
    }

    private PatchBuilder with(Consumer<PatchEncoder> operation) {
        operations.add(operation);
        return this;
    }

    /** @param toJson converts a value or an element */
    static EncodedPatch encode(Patch patch, Function<Object, byte[]> toJson) {
        PatchEncoder encoder = new PatchEncoder(toJson);
        ((PatchBuilder) requireNonNull(patch, "the patch is null"))
                .operations.forEach(operation -> operation.accept(encoder));
        return encoder.finish();
    }

    private static void checkPath(String path) {
        boolean isValid = requireNonNull(path, "the path is null").isEmpty() || path.startsWith("/");
        for (int index = path.indexOf('~'); isValid && index >= 0; index = path.indexOf('~', index + 1)) {
            isValid = path.startsWith("~0", index) || path.startsWith("~1", index);
        }
        if (!isValid) {
            throw new IllegalArgumentException("the path '" + path + "' is not a JSON Pointer: start it with a slash,"
                    + " as in /views, or build it from field names with Patch.path");
        }
    }
}
