package io.gramme.backup.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which generations are no longer needed. An unfinished copy expires like any other generation, and no sooner, because
 * another agent may still complete it. Pure.
 *
 * @param expired the generations before the successor
 * @param successor the generation that reaches back to the start of the retention period. It must be read back before
 *     any expired one is deleted; {@code null} if there is none
 */
record Retention(List<String> expired, @Nullable String successor) {
    /**
     * Decides by the generations' order wherever it can, because their times may come from a wrong clock. The last two
     * undamaged restorable generations always stay.
     *
     * @param generations oldest first
     */
    static Retention of(List<GenerationSummary> generations, long keepFromMillis) {
        List<GenerationSummary> good = generations.stream()
                .filter(generation -> !generation.ranges().list().isEmpty() && !generation.isDamaged())
                .toList();
        String successor = null;
        for (GenerationSummary generation : good.subList(0, Math.max(0, good.size() - 1))) {
            successor = generation.ranges().list().get(0).from() <= keepFromMillis ? generation.name() : successor;
        }
        String expiredBefore = successor == null ? "" : successor;
        return new Retention(
                generations.stream()
                        // Another agent's generation may have ended before this earlier one did.
                        .filter(generation ->
                                generation.ranges().list().stream().allMatch(range -> range.until() < keepFromMillis))
                        .map(GenerationSummary::name)
                        .filter(name -> name.compareTo(expiredBefore) < 0)
                        .toList(),
                successor);
    }
}
