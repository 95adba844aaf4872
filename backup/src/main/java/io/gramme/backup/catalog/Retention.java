package io.gramme.backup.catalog;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which generations are no longer needed. Pure.
 *
 * @param expired the generations before the successor
 * @param successor the generation that reaches back to the start of the retention period. It must be read back before
 *     any expired one is deleted; {@code null} if there is none
 * @param abandoned the unfinished copies that a later generation has replaced
 */
record Retention(List<String> expired, @Nullable String successor, List<String> abandoned) {
    /**
     * Decides by the generations' order wherever it can, because their times may come from a wrong clock. The last two
     * undamaged restorable generations always stay.
     *
     * @param generations oldest first
     * @param inUse the generations that the agent is writing
     */
    static Retention of(List<GenerationSummary> generations, Set<String> inUse, long keepFromMillis) {
        List<GenerationSummary> good = generations.stream()
                .filter(generation -> !generation.ranges().list().isEmpty() && !generation.isDamaged())
                .toList();
        String successor = null;
        for (GenerationSummary generation : good.subList(0, Math.max(0, good.size() - 1))) {
            successor = generation.ranges().list().get(0).from() <= keepFromMillis ? generation.name() : successor;
        }
        String expiredBefore = successor == null ? "" : successor;
        String newestGood = good.isEmpty() ? "" : good.get(good.size() - 1).name();
        List<GenerationSummary> unused = generations.stream()
                .filter(generation -> !inUse.contains(generation.name()))
                .toList();
        return new Retention(
                unused.stream()
                        .map(GenerationSummary::name)
                        .filter(name -> name.compareTo(expiredBefore) < 0)
                        .toList(),
                successor,
                unused.stream()
                        .filter(generation -> !generation.isRestorable() && !generation.isDamaged())
                        .map(GenerationSummary::name)
                        .filter(name -> name.compareTo(expiredBefore) > 0 && name.compareTo(newestGood) < 0)
                        .toList());
    }
}
