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
import io.gramme.cli.output.Json;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives the restored buckets their saved settings. A target keeps its quota, share, state and protection. A new
 * bucket or cluster gets the saved ones that it lacks, after the keys, because they could refuse those.
 */
final class SettingsRestore {
    private final LiveCluster cluster;
    private final Console console;
    private final Map<String, ObjectNode> changes = new TreeMap<>();
    private final Map<String, ObjectNode> policies = new TreeMap<>();

    /** The names to retire, because their buckets had been dropped. */
    private final List<String> drops = new ArrayList<>();

    /** The targets whose setting {@code siblings} is about to be fixed for good. */
    private final Set<String> newSiblingsSettings = new HashSet<>();

    private @Nullable String protectedBucket;

    SettingsRestore(LiveCluster cluster, Console console) {
        this.cluster = cluster;
        this.console = console;
    }

    /** @param keepsKeys whether the restore only adds to a target that applications may be using */
    void plan(
            String bucket,
            RestoreCommand command,
            SavedSettings saved,
            @Nullable LaterChanges later,
            boolean keepsKeys) {
        String target = command.targetOf(bucket);
        JsonNode document = cluster.settings(target);
        requireOpen(target, BucketPolicies.stateOf(document));
        if (command.inPlace && document.path("protected").asBoolean()) {
            protectedBucket = target;
        }
        if (command.selection.all || !(command.inPlace || keepsKeys)) {
            planPolicy(target, saved.policy(bucket), SavedSettings.policyOf(document), keepsKeys);
        }
        ObjectNode live = SavedSettings.normalize(document);
        ObjectNode wanted = saved.fittedTo(bucket, cluster.replicas());
        boolean isLowered = !wanted.equals(saved.of(bucket));
        String siblings = SavedSettings.siblingsOf(wanted);
        if (!siblings.equals(SavedSettings.siblingsOf(live)) && (command.inPlace || live.has("siblings"))) {
            throw RestoreJob.refusal(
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
            throw notOpen(target, state);
        }
    }

    static CommandFailure notOpen(String target, String state) {
        return new CommandFailure(
                ExitCodes.BUCKET_REFUSED,
                "the bucket " + target + " is " + state + "; nothing was changed",
                state.equals(BucketPolicies.CLOSED)
                        ? setState(target, BucketPolicies.OPEN)
                        : "its name is retired, so restore it into a new bucket with --into BUCKET");
    }

    private static String setState(String bucket, String state) {
        return "gramme bucket set " + ShellQuoting.quoteIfNeeded(bucket) + " state=" + state;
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

    private void planPolicy(String target, ObjectNode saved, ObjectNode live, boolean keepsKeys) {
        ObjectNode missing = saved.deepCopy();
        live.fieldNames().forEachRemaining(missing::remove);
        if (keepsKeys && missing.remove("state") != null) {
            console.warn("the saved bucket was closed, but " + target + " stays open because it may be in use;"
                    + " to close it, run " + setState(target, BucketPolicies.CLOSED));
        }
        if (!missing.isEmpty()) {
            policies.put(target, missing);
        }
    }

    /** Plans to retire the name of a dropped bucket, so that the restored tokens cannot fill it again. */
    void planDrop(String bucket, RestoreNote note) {
        if (isClosedByEarlierRun(bucket, note) || mayRetire(bucket)) {
            drops.add(bucket);
        }
    }

    private boolean isClosedByEarlierRun(String bucket, RestoreNote note) {
        return bucket.equals(note.retiringBucket)
                && BucketPolicies.stateOf(cluster.settings(bucket)).equals(BucketPolicies.CLOSED);
    }

    /** A drop cannot be undone, so a bucket to which this cluster has given keys, indexes or settings is spared. */
    private boolean mayRetire(String bucket) {
        JsonNode live = cluster.settings(bucket);
        boolean isUnused = SavedSettings.normalize(live).isEmpty()
                && SavedSettings.policyOf(live).isEmpty()
                && cluster.indexes(bucket).isEmpty()
                && !cluster.hasKeys(bucket);
        String state = BucketPolicies.stateOf(live);
        if (state.equals(BucketPolicies.CLOSED)) {
            console.warn(
                    "the bucket " + bucket + " had been dropped, but stays because it is closed in this cluster and"
                            + " may have keys; if nothing needs it, run gramme bucket drop "
                            + ShellQuoting.quoteIfNeeded(bucket));
        } else if (!isUnused && !state.equals(BucketPolicies.DROPPED)) {
            console.warn("the bucket " + bucket + " had been dropped, but stays because it has keys, indexes or"
                    + " settings in this cluster; if nothing needs it, close it and run gramme bucket drop");
        }
        return isUnused;
    }

    boolean hasPolicies() {
        return !policies.isEmpty() || !drops.isEmpty();
    }

    /** A cluster that has all keys may be in use, and its administrator may have lifted the restrictions. */
    void warnOfMissingPolicies() {
        policies.forEach((target, policy) -> console.warn(
                "the bucket " + target + " lacks the saved " + policy + "; to apply that, use gramme bucket set"));
        drops.forEach(
                bucket -> console.warn("the bucket " + bucket + " had been dropped, but is open in this cluster"));
    }

    int count() {
        return changes.size();
    }

    /** One line for each bucket whose settings change. */
    String planText() {
        return describe(changes, "settings of ")
                + describe(policies, "after the keys, settings of ")
                + drops.stream()
                        .map(bucket -> PrintableName.escapeControls(bucket) + " stays dropped\n")
                        .collect(Collectors.joining());
    }

    private static String describe(Map<String, ? extends JsonNode> byBucket, String prefix) {
        return byBucket.entrySet().stream()
                .map(change -> prefix + PrintableName.escapeControls(change.getKey()) + ": " + change.getValue() + "\n")
                .collect(Collectors.joining());
    }

    void execute() {
        // The comparison has read every key of these targets, and found none with siblings.
        changes.forEach((target, settings) -> cluster.putSettings(target, settings, hidesSiblingsOf(target)));
    }

    void executePolicies(RestoreNote note, boolean hasConflicts) {
        policies.forEach((target, policy) -> {
            if (hasConflicts && policy.remove("state") != null) {
                console.warn("the saved bucket was closed, but " + target + " stays open so that you can settle the"
                        + " conflicts; to close it afterwards, run " + setState(target, BucketPolicies.CLOSED));
            }
            if (policy.isEmpty() || !cluster.patchPolicy(target, policy)) {
                return;
            }
            if (policy.has("quota") && cluster.isFull(target)) {
                console.warn("the bucket " + target + " has reached its restored quota, and refuses new keys;"
                        + " gramme bucket usage shows its size, and gramme bucket set raises the quota");
            }
            if (policy.has("state")) {
                console.warn("the bucket " + target + " is closed, as the saved one was; to use it, run "
                        + setState(target, BucketPolicies.OPEN));
            }
        });
        drops.forEach(bucket -> retire(bucket, note));
    }

    /**
     * Checks the bucket again, because writing the keys may have taken hours. Only an open bucket can be listed, and only
     * a closed one can be dropped.
     */
    private void retire(String bucket, RestoreNote note) {
        boolean isReopened = isClosedByEarlierRun(bucket, note) && changeState(bucket, BucketPolicies.OPEN);
        if (mayRetire(bucket)) {
            note.saveRetiring(bucket);
            if (changeState(bucket, BucketPolicies.CLOSED)) {
                changeState(bucket, BucketPolicies.DROPPED);
            }
        } else if (isReopened) {
            changeState(bucket, BucketPolicies.CLOSED);
        }
    }

    private boolean changeState(String bucket, String state) {
        return cluster.patchPolicy(bucket, Json.object().put("state", state));
    }
}
