package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.BucketPolicies;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.output.Console;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives the restored buckets their saved settings. A target keeps its quota, share, state and protection. Only a restore
 * of everything adds the saved ones that it lacks, after the keys, because a quota could refuse them.
 */
final class SettingsRestore {
    private final LiveCluster cluster;
    private final Console console;
    private final Map<String, ObjectNode> changes = new TreeMap<>();
    private final Map<String, JsonNode> policies = new TreeMap<>();

    /** The targets whose setting {@code siblings} is about to be fixed for good. */
    private final Set<String> newSiblingsSettings = new HashSet<>();

    private @Nullable String protectedBucket;

    SettingsRestore(LiveCluster cluster, Console console) {
        this.cluster = cluster;
        this.console = console;
    }

    void plan(String bucket, RestoreCommand command, SavedSettings saved, @Nullable LaterChanges later) {
        String target = command.targetOf(bucket);
        JsonNode document = cluster.settings(target);
        requireOpen(target, BucketPolicies.stateOf(document));
        if (command.inPlace && document.path("protected").asBoolean()) {
            protectedBucket = target;
        }
        if (command.selection.all) {
            planPolicy(target, saved.policy(bucket), SavedSettings.policyOf(document));
        }
        ObjectNode live = SavedSettings.normalize(document);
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
            if (!siblings.equals(SavedSettings.siblingsOf(live))) {
                newSiblingsSettings.add(target);
            }
            if (!command.inPlace && !wanted.properties().containsAll(live.properties())) {
                console.warn("the saved settings replace those of " + target + ": " + live);
            }
        }
        if (!isSpared && isLowered) {
            console.warn("the quorums of " + target + " are lowered to this cluster's N of " + cluster.replicas());
        }
    }

    /** Whether the planned settings would make a key of the target show only one of its siblings. */
    boolean hidesSiblingsOf(String target) {
        return newSiblingsSettings.contains(target);
    }

    /** Leaves the setting {@code siblings} out of the plan, because a key of the target has several. */
    void keepSiblingsOf(KeyName key) {
        String target = key.bucket();
        newSiblingsSettings.remove(target);
        String setting = "siblings="
                + Objects.requireNonNull(changes.get(target)).remove("siblings").asText();
        console.warn(setting + " is not restored, because keys such as " + LiveCluster.describe(key)
                + " would lose siblings; resolve them, then run gramme bucket set "
                + ShellQuoting.quoteIfNeeded(target) + " " + setting);
    }

    private static void requireOpen(String target, String state) {
        if (!state.equals(BucketPolicies.OPEN)) {
            throw new CommandFailure(
                    ExitCodes.BUCKET_REFUSED,
                    "the bucket " + target + " is " + state + "; nothing was changed",
                    state.equals(BucketPolicies.CLOSED)
                            ? "gramme bucket set " + ShellQuoting.quoteIfNeeded(target) + " state=open"
                            : "its name is retired, so restore it into a new bucket with --into BUCKET");
        }
    }

    /** A restore to a wrong time would have the effect of a clear. */
    void requireUnprotected(long deletedKeys) {
        if (protectedBucket != null && deletedKeys > 0) {
            throw new CommandFailure(
                    ExitCodes.BUCKET_REFUSED,
                    "the restore would delete " + deletedKeys + " keys of the protected bucket " + protectedBucket
                            + "; nothing was changed",
                    "check the time; if it is right, first run gramme bucket set "
                            + ShellQuoting.quoteIfNeeded(protectedBucket) + " protected=false");
        }
    }

    private void planPolicy(String target, ObjectNode saved, ObjectNode live) {
        ObjectNode missing = saved.deepCopy();
        live.fieldNames().forEachRemaining(missing::remove);
        if (missing.remove("state") != null) {
            console.warn("the bucket " + target + " was closed, but is restored as an open bucket");
        }
        if (!missing.isEmpty()) {
            policies.put(target, missing);
        }
    }

    boolean hasPolicies() {
        return !policies.isEmpty();
    }

    int count() {
        return changes.size();
    }

    /** One line for each bucket whose settings change. */
    String planText() {
        return describe(changes, "settings of ") + describe(policies, "after the keys, settings of ");
    }

    private static String describe(Map<String, ? extends JsonNode> byBucket, String prefix) {
        return byBucket.entrySet().stream()
                .map(change -> prefix + PrintableName.escapeControls(change.getKey()) + ": " + change.getValue() + "\n")
                .collect(Collectors.joining());
    }

    void execute() {
        changes.forEach(cluster::putSettings);
    }

    void executePolicies() {
        policies.forEach(cluster::patchPolicy);
    }
}
