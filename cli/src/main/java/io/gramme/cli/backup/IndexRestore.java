package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.Repository;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.data.IndexDefinition;
import io.gramme.cli.data.JsonNames;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Creates the saved indexes that the restored buckets lack. It never drops or replaces a live index. */
final class IndexRestore {
    private final LiveCluster cluster;
    private final Console console;
    private final List<Missing> missing = new ArrayList<>();

    private record Missing(String bucket, String name, SavedIndex saved) {}

    /** @param entersArrays {@code null} in the backups of releases up to 0.6.0, which did not record it */
    record SavedIndex(IndexDefinition fields, @Nullable Boolean entersArrays) {
        static SavedIndex of(JsonNode index) {
            JsonNode rule = index.path("entersArrays");
            return new SavedIndex(IndexDefinition.of(index), rule.isBoolean() ? rule.booleanValue() : null);
        }

        /** Only a nested field can be inside an array. */
        boolean dependsOnArrayRule() {
            return !fields.ignoresCase() && fields.fields().stream().anyMatch(field -> field.lastIndexOf('/') > 0);
        }
    }

    /** The indexes at a restore point, by bucket and name. */
    record Saved(Map<String, Map<String, SavedIndex>> byBucket) {
        static Saved read(Repository repository, RestorePoint point) throws IOException {
            Map<String, Map<String, SavedIndex>> byBucket = new TreeMap<>();
            for (JsonNode index : point.readIndexes(repository)) {
                byBucket.computeIfAbsent(String.valueOf(JsonNames.get(index, "bucket")), bucket -> new TreeMap<>())
                        .put(index.path("name").asText(), SavedIndex.of(index));
            }
            return new Saved(byBucket);
        }

        Map<String, SavedIndex> of(String bucket) {
            return byBucket.getOrDefault(bucket, Map.of());
        }
    }

    IndexRestore(LiveCluster cluster, Console console) {
        this.cluster = cluster;
        this.console = console;
    }

    /** @param until the state after which changes are spared, including the drop of an index */
    void plan(Set<String> buckets, RestoreCommand command, Saved saved, @Nullable Saved until) {
        if (command.inPlace && command.selection.commonPrefix() != null) {
            return;
        }
        for (String bucket : buckets) {
            String target = command.targetOf(bucket);
            Map<String, IndexDefinition> live = saved.of(bucket).isEmpty() ? Map.of() : cluster.indexes(target);
            saved.of(bucket).forEach((name, index) -> {
                IndexDefinition fields = index.fields();
                IndexDefinition liveFields = live.get(name);
                if (liveFields != null && !liveFields.equals(fields)) {
                    console.warn(describe(target, name) + " keeps the fields " + liveFields + ", although it had "
                            + fields + "; to restore it, drop it and create it again");
                } else if (liveFields == null
                        && until != null
                        && until.of(bucket).containsKey(name)) {
                    console.warn(describe(target, name) + " was dropped after --until, and is not restored");
                } else if (liveFields == null) {
                    missing.add(new Missing(target, name, index));
                }
            });
        }
    }

    private static String describe(String bucket, String name) {
        return "index " + name + " of " + PrintableName.escapeControls(bucket);
    }

    int count() {
        return missing.size();
    }

    /** One line for each index to create. */
    String planText() {
        return missing.stream()
                .map(index -> describe(index.bucket, index.name) + ": " + index.saved.fields + "\n")
                .collect(Collectors.joining());
    }

    void execute() {
        missing.forEach(this::create);
        if (!missing.isEmpty()) {
            console.note("the nodes build the indexes in the background; gramme index list BUCKET shows the progress");
        }
    }

    private void create(Missing index) {
        Boolean wanted = index.saved.entersArrays;
        JsonNode status =
                cluster.createIndex(index.bucket, index.name, index.saved.fields, Boolean.FALSE.equals(wanted));
        boolean entersArrays = status.path("entersArrays").asBoolean();
        if (!status.isMissingNode() && index.saved.dependsOnArrayRule() && !Objects.equals(wanted, entersArrays)) {
            console.warn(describe(index.bucket, index.name) + (entersArrays ? " finds" : " does not find")
                    + " fields inside arrays, "
                    + (wanted == null
                            ? "and the backup does not record whether the saved one did (only if created at feature"
                                    + " level 6 or later), so its finds may return other rows"
                            : "unlike the saved one, so its finds may return other rows; this cluster needs an upgrade"
                                    + " to restore it exactly"));
        }
    }
}
