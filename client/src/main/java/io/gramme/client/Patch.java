package io.gramme.client;

import static java.util.Objects.requireNonNull;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Changes to one {@linkplain Documents document}, which are applied atomically. Start with any static method and chain
 * further operations; they take effect in the order in which they are written.
 *
 * <pre>{@code
 * posts.patch("42", Patch.inc("/views", 1).add("/tags", "java").set("/title", "Hello"));
 * }</pre>
 *
 * <p>A path is a JSON Pointer (RFC 6901) through objects: {@code /author/name} is the field {@code name} of the object
 * {@code author}, and the empty path is the whole document. Missing objects are created, and a {@code null}
 * counts as missing. A path through an array or a scalar fails with {@link WrongTypeException}. Use {@link #path} for
 * field names that are not constants.
 *
 * <p>Below feature level 5, {@code set} and {@code unset} are applied as a {@code merge}, which makes an object of every
 * field on the path. The same holds at every level for a patch with a {@linkplain WriteOptions#withRequestId request
 * id}, so that a repeat is recognized across an upgrade, unless the patch also replaces a field or renews the TTL.
 */
public sealed interface Patch permits PatchBuilder {
    /** Returns a patch without operations, to which they can be added in a loop or under conditions. */
    static PatchBuilder builder() {
        return new PatchBuilder();
    }

    /** Starts a patch with {@link PatchBuilder#inc}. */
    static PatchBuilder inc(String path, long amount) {
        return builder().inc(path, amount);
    }

    /** Starts a patch with {@link PatchBuilder#add}. */
    static PatchBuilder add(String path, @Nullable Object element) {
        return builder().add(path, element);
    }

    /** Starts a patch with {@link PatchBuilder#addAll}. */
    static PatchBuilder addAll(String path, Collection<?> elements) {
        return builder().addAll(path, elements);
    }

    /** Starts a patch with {@link PatchBuilder#remove}. */
    static PatchBuilder remove(String path, @Nullable Object element) {
        return builder().remove(path, element);
    }

    /** Starts a patch with {@link PatchBuilder#removeAll}. */
    static PatchBuilder removeAll(String path, Collection<?> elements) {
        return builder().removeAll(path, elements);
    }

    /** Starts a patch with {@link PatchBuilder#set}. */
    static PatchBuilder set(String path, Object value) {
        return builder().set(path, value);
    }

    /** Starts a patch with {@link PatchBuilder#replace}. */
    static PatchBuilder replace(String path, @Nullable Object value) {
        return builder().replace(path, value);
    }

    /** Starts a patch with {@link PatchBuilder#unset}. */
    static PatchBuilder unset(String path) {
        return builder().unset(path);
    }

    /** Starts a patch with {@link PatchBuilder#merge}. */
    static PatchBuilder merge(String json) {
        return builder().merge(json);
    }

    /**
     * Returns the path of a field whose names may contain any characters: {@code path("items", "a/b")} is
     * {@code /items/a~1b}.
     *
     * @param fields the names of the enclosing objects, outermost first, and the name of the field
     */
    static String path(String... fields) {
        StringBuilder path = new StringBuilder();
        for (String field : fields) {
            requireNonNull(field, "a field name is null");
            path.append('/').append(field.replace("~", "~0").replace("/", "~1"));
        }
        return path.toString();
    }
}
