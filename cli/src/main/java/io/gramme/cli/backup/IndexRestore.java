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
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Creates the saved indexes that the restored buckets lack. It never drops or replaces a live index. */
final class IndexRestore {
    private final LiveCluster cluster;
    private final Console console;
    private final List<Missing> missing = new ArrayList<>();

    private record Missing(String bucket, String name, IndexDefinition fields) {}

    /** The indexes at a restore point, by bucket and name. */
    record Saved(Map<String, Map<String, IndexDefinition>> byBucket) {
        static Saved read(Repository repository, RestorePoint point) throws IOException {
            Map<String, Map<String, IndexDefinition>> byBucket = new TreeMap<>();
            for (JsonNode index : point.readIndexes(repository)) {
                byBucket.computeIfAbsent(String.valueOf(JsonNames.get(index, "bucket")), bucket -> new TreeMap<>())
                        .put(index.path("name").asText(), IndexDefinition.of(index));
            }
            return new Saved(byBucket);
        }

        Map<String, IndexDefinition> of(String bucket) {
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
            saved.of(bucket).forEach((name, fields) -> {
                IndexDefinition liveFields = live.get(name);
                if (liveFields != null && !liveFields.equals(fields)) {
                    console.warn(describe(target, name) + " keeps the fields " + liveFields + ", although it had "
                            + fields + "; to restore it, drop it and create it again");
                } else if (liveFields == null
                        && until != null
                        && until.of(bucket).containsKey(name)) {
                    console.warn(describe(target, name) + " was dropped after --until, and is not restored");
                } else if (liveFields == null) {
                    missing.add(new Missing(target, name, fields));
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
                .map(index -> describe(index.bucket, index.name) + ": " + index.fields + "\n")
                .collect(Collectors.joining());
    }

    void execute() {
        missing.forEach(index -> cluster.createIndex(index.bucket, index.name, index.fields));
        if (!missing.isEmpty()) {
            console.note("the nodes build the indexes in the background; gramme index list BUCKET shows the progress");
        }
    }
}
