package io.gramme.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.output.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Compares the values of an import line with the siblings that a read of its key has returned. */
final class StoredValues {
    private StoredValues() {}

    static List<JsonNode> siblingsOf(JsonNode stored) {
        return new ArrayList<>(Json.list(stored.path("siblings"), sibling -> sibling));
    }

    static Stream<Instant> timesOf(JsonNode stored, String field) {
        return stored.path("siblings")
                .valueStream()
                .filter(sibling -> sibling.hasNonNull(field))
                .map(sibling -> Instant.parse(sibling.path(field).asText()));
    }

    /** Returns the desired values that are not stored, and removes the matches from {@code existing}. */
    static List<ValueWithId> missing(boolean isDocument, List<ValueWithId> desired, List<JsonNode> existing) {
        List<ValueWithId> unmatched =
                subtractStored(existing, desired, (value, sibling) -> value.matches(sibling, false));
        // Equivalent JSON also matches, because merge buckets reformat it, as did the imports of earlier releases.
        return subtractStored(
                existing,
                unmatched,
                isDocument ? ImportValue::isSameDocument : (value, sibling) -> value.matches(sibling, true));
    }

    private static List<ValueWithId> subtractStored(
            List<JsonNode> existing, List<ValueWithId> desired, BiPredicate<ImportValue, JsonNode> matches) {
        List<ValueWithId> missing = new ArrayList<>();
        for (ValueWithId candidate : desired) {
            JsonNode match = existing.stream()
                    .filter(sibling -> matches.test(candidate.value(), sibling))
                    .findFirst()
                    .orElse(null);
            if (match == null) {
                missing.add(candidate);
            } else {
                existing.remove(match);
            }
        }
        return missing;
    }
}
