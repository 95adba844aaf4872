package io.gramme.backup.catalog;

import io.gramme.backup.format.Names;
import io.gramme.backup.format.Repository;
import io.gramme.backup.store.StoreRefusedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One round of the agent's work on the stored generations: it looks for damage, and applies the retention.
 *
 * @param readBack the generations and objects whose content is verified too
 * @param inUse the generations that the agent is writing
 * @param keepFromMillis the start of the retention period; empty to delete nothing
 */
public record Maintenance(Set<String> readBack, Set<String> inUse, OptionalLong keepFromMillis) {
    /**
     * The outcome of a round.
     *
     * @param generations those that remain, oldest first
     * @param deleteFailure why the retention did not finish
     */
    public record Report(
            List<GenerationSummary> generations,
            List<String> deleted,
            @Nullable String deleteFailure) {}

    public Report run(Repository repository) throws IOException {
        Catalog catalog = new Catalog(repository);
        List<GenerationSummary> generations = new ArrayList<>(catalog.examine(this::readsBack));
        List<String> obsolete = keepFromMillis.isEmpty() ? List.of() : findObsolete(catalog, generations);
        // A volume that was unmounted meanwhile looks like damage, or like an empty backup.
        repository.repairMarker();
        List<String> deleted = new ArrayList<>();
        for (String name : obsolete) {
            try {
                repository.delete(name);
            } catch (IOException e) {
                // After a refusal, the list shows what remains. Any other failed delete may still happen.
                GenerationSummary rest =
                        e instanceof StoreRefusedException ? remainderOf(catalog, name) : partlyDeleted(name);
                generations.replaceAll(generation -> generation.name().equals(name) ? rest : generation);
                return new Report(generations, deleted, "cannot delete the generation " + name + ": " + e.getMessage());
            }
            generations.removeIf(generation -> generation.name().equals(name));
            deleted.add(name);
        }
        return new Report(generations, deleted, null);
    }

    private boolean readsBack(String object) {
        return readBack.contains(object) || readBack.contains(Names.generationOf(object));
    }

    /** Replaces the successor's summary with the result of reading it back. */
    private List<String> findObsolete(Catalog catalog, List<GenerationSummary> generations) throws IOException {
        Retention retention = Retention.of(generations, keepFromMillis.getAsLong());
        if (retention.successor() != null && !retention.expired().isEmpty()) {
            GenerationSummary successor = catalog.examine(retention.successor(), object -> true);
            generations.replaceAll(generation -> generation.name().equals(successor.name()) ? successor : generation);
            if (!successor.isDamaged() && successor.isRestorable()) {
                // An agent that was paused may have added commits to a generation after its deletion.
                generations.replaceAll(generation ->
                        generation.isDamaged() && retention.expired().contains(generation.name())
                                ? partlyDeleted(generation.name())
                                : generation);
                return retention.expired().stream()
                        .filter(name -> !inUse.contains(name))
                        .toList();
            }
        }
        return List.of();
    }

    private GenerationSummary remainderOf(Catalog catalog, String name) throws IOException {
        GenerationSummary rest = catalog.examine(name, this::readsBack);
        return rest.isDamaged() ? partlyDeleted(name) : rest;
    }

    private static GenerationSummary partlyDeleted(String name) {
        return new GenerationSummary(name, Ranges.NONE, 0, 0, new TreeMap<>());
    }
}
