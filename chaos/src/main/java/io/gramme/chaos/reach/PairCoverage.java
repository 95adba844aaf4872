package io.gramme.chaos.reach;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records which features and faults occurred in the same run. Not thread-safe. */
final class PairCoverage {
    private final Map<Aspect, Set<Aspect>> covered = new EnumMap<>(Aspect.class);

    /** Adds the aspects of one run. */
    void add(Set<Aspect> run) {
        run.forEach(aspect -> covered.computeIfAbsent(aspect, unused -> EnumSet.noneOf(Aspect.class))
                .addAll(run));
    }

    /** Lists the aspects that never occurred, and each pair of the others that never occurred together. */
    List<String> gaps() {
        List<String> lines = new ArrayList<>();
        for (Aspect aspect : Aspect.values()) {
            Set<Aspect> partners = covered.get(aspect);
            if (partners == null) {
                lines.add(aspect.text() + ": never occurred");
                continue;
            }
            List<String> missed = covered.keySet().stream()
                    .filter(other -> other.compareTo(aspect) > 0 && !partners.contains(other))
                    .map(Aspect::text)
                    .toList();
            if (!missed.isEmpty()) {
                lines.add(aspect.text() + ": never with " + String.join(", ", missed));
            }
        }
        return lines;
    }
}
