package io.gramme.chaos.reach;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records which features and faults occurred in the same run. Not thread-safe. */
final class PairCoverage {
    private final Map<CoverageDimension, Set<CoverageDimension>> covered = new EnumMap<>(CoverageDimension.class);

    /** Adds the dimensions of one run. */
    void add(Set<CoverageDimension> dimensions) {
        dimensions.forEach(dimension -> covered.computeIfAbsent(dimension, _ -> EnumSet.noneOf(CoverageDimension.class))
                .addAll(dimensions));
    }

    /** Lists the dimensions that never occurred, and each pair of the others that never occurred together. */
    List<String> missingPairs() {
        List<String> lines = new ArrayList<>();
        for (CoverageDimension dimension : CoverageDimension.values()) {
            Set<CoverageDimension> partners = covered.get(dimension);
            if (partners == null) {
                lines.add(dimension.text() + ": never occurred");
                continue;
            }
            List<String> missed = covered.keySet().stream()
                    .filter(other -> other.compareTo(dimension) > 0 && !partners.contains(other))
                    .map(CoverageDimension::text)
                    .toList();
            if (!missed.isEmpty()) {
                lines.add(dimension.text() + ": never with " + String.join(", ", missed));
            }
        }
        return lines;
    }
}
