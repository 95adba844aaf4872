package io.gramme.backup.catalog;

import java.util.SortedMap;

/**
 * The restorable times, size and damage of one generation.
 *
 * @param completeMillis the completeness time of its newest intact state; 0 if its initial copy is not complete
 * @param bytes the size of its objects
 * @param damage by object, a fault such as "is missing"
 */
public record GenerationSummary(
        String name, Ranges ranges, long completeMillis, long bytes, SortedMap<String, String> damage) {
    public boolean isRestorable() {
        return completeMillis > 0;
    }

    public boolean isDamaged() {
        return !damage.isEmpty();
    }
}
