package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.output.Console;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gives the restored buckets their saved settings. */
final class SettingsRestore {
    private final LiveCluster cluster;
    private final Console console;
    private final Map<String, JsonNode> changes = new TreeMap<>();

    SettingsRestore(LiveCluster cluster, Console console) {
        this.cluster = cluster;
        this.console = console;
    }

    void plan(String bucket, RestoreCommand command, SavedSettings saved, @Nullable LaterChanges later) {
        String target = command.targetOf(bucket);
        ObjectNode live = cluster.settings(target);
        ObjectNode wanted = saved.fittedTo(bucket, cluster.replicas());
        boolean isLowered = !wanted.equals(saved.of(bucket));
        String siblings = SavedSettings.siblingsOf(wanted);
        if (!siblings.equals(SavedSettings.siblingsOf(live)) && (command.inPlace || live.has("siblings"))) {
            throw Restore.refusal(
                    "the bucket " + target + " has siblings=" + SavedSettings.siblingsOf(live) + ", which is"
                            + " permanent, but the saved bucket has siblings=" + siblings,
                    "restore it into a new bucket with --into BUCKET");
        }
        if (live.has("siblings")) {
            wanted.set("siblings", live.get("siblings"));
        }
        boolean isSpared = command.inPlace
                && (command.selection.commonPrefix() != null || (later != null && later.sparesSettings(bucket, live)));
        boolean differs = !wanted.equals(live) && !saved.of(bucket).equals(live);
        if (differs && isSpared) {
            console.warn("the settings of " + target + " stay " + live + ", although they were " + wanted);
        } else if (differs) {
            changes.put(target, wanted);
        }
        if (!isSpared && isLowered) {
            console.warn("the quorums of " + target + " are lowered to this cluster's N of " + cluster.replicas());
        }
    }

    int count() {
        return changes.size();
    }

    /** One line for each bucket whose settings change. */
    String planText() {
        return changes.entrySet().stream()
                .map(change -> "settings of " + PrintableName.escapeControls(change.getKey()) + ": " + change.getValue()
                        + "\n")
                .collect(Collectors.joining());
    }

    void execute() {
        changes.forEach(cluster::putSettings);
    }
}
