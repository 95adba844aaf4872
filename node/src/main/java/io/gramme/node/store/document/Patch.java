package io.gramme.node.store.document;

import io.gramme.node.store.causality.DocumentEntry.Increment;
import io.gramme.node.store.causality.ValueBytes;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A valid change of a document. Its parts apply in the order of the components. Immutable.
 *
 * @param replaces whether the whole document is removed first
 * @param renews whether the whole document gets the expiry of the request
 * @param usesPathOperations whether the body has a member that only feature level 5 knows, even an empty one
 */
public record Patch(
        boolean replaces,
        List<FieldChange> fields,
        List<SetElement> removals,
        List<SetElement> additions,
        List<Increment> increments,
        boolean renews,
        boolean usesPathOperations) {
    public static final int MAX_DEPTH = 16;
    public static final int MAX_PATH_BYTES = 512;
    public static final int MAX_OPERATIONS = 1_000;

    /** Removes the whole document. */
    public static final Patch DELETE = new Patch(true, List.of(), List.of(), List.of(), List.of(), false, false);

    /** The syntax of a request's body. */
    public enum Format {
        /** JSON Merge Patch, RFC 7396. */
        MERGE("application/merge-patch+json"),
        /** An object with one member for each kind of operation, such as {@code inc}. */
        OPERATIONS("application/vnd.gramme.patch+json"),
        /** The whole new document, in which {@code null} is a value. */
        REPLACEMENT("application/json");

        private final String mediaType;

        Format(String mediaType) {
            this.mediaType = mediaType;
        }

        /** Returns the patch format with exactly this media type, or {@code null}. */
        public static @Nullable Format ofPatch(String mediaType) {
            return mediaType.equals(MERGE.mediaType)
                    ? MERGE
                    : mediaType.equals(OPERATIONS.mediaType) ? OPERATIONS : null;
        }

        public String mediaType() {
            return mediaType;
        }
    }

    /**
     * A merge patch of the field at a path, which must lead through objects.
     *
     * @param replaces whether the field is removed first
     */
    public record FieldChange(List<String> path, boolean replaces, Merge merge) {}

    /** The change of one field in a merge patch. */
    public sealed interface Merge {}

    /** Sets the field to a scalar or an array. */
    public record Assign(String json) implements Merge {}

    public record Unset() implements Merge {}

    /** Makes the field an object, and changes these members in their order. */
    public record Members(Map<String, Merge> byName) implements Merge {}

    /** A scalar, and the path of its set. */
    public record SetElement(List<String> path, String json) {}

    /** Parses a body, which may begin with a byte order mark. */
    public static Patch parse(Format format, ValueBytes utf8) throws InvalidPatchException {
        return PatchParser.parse(format, utf8, DocumentEditor.MAX_FIELDS);
    }

    /** Parses the body of a put, which may have the given number of fields. */
    public static Patch parseReplacement(ValueBytes utf8, int maxFields) throws InvalidPatchException {
        return PatchParser.parse(Format.REPLACEMENT, utf8, maxFields);
    }

    /**
     * Whether the patch can remove or overwrite anything, so that its effect depends on what its coordinator has seen.
     */
    public boolean canRemove() {
        return replaces || renews || !fields.isEmpty() || !removals.isEmpty();
    }

    /** Whether the patch sets values, and names nothing to remove. */
    boolean setsValuesOnly() {
        return !fields.isEmpty() && removals.isEmpty() && fields.stream().noneMatch(field -> hasUnset(field.merge));
    }

    private static boolean hasUnset(Merge merge) {
        return merge instanceof Members members
                ? members.byName().values().stream().anyMatch(Patch::hasUnset)
                : merge instanceof Unset;
    }

    /** The number of registers and elements that the patch writes. */
    int writeCount() {
        int count = additions.size();
        for (FieldChange field : fields) {
            count += countAssignments(field.merge);
        }
        return count;
    }

    private static int countAssignments(Merge merge) {
        if (!(merge instanceof Members members)) {
            return merge instanceof Assign ? 1 : 0;
        }
        int count = 0;
        for (Merge member : members.byName().values()) {
            count += countAssignments(member);
        }
        return count;
    }
}
