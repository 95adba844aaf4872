package io.gramme.cli.backup;

import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.EntrySink;
import io.gramme.backup.format.KeyId;
import io.gramme.cli.api.BucketPolicies;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.importer.ScratchTable;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects a restore's saved keys and the target's present ones, and plans its settings and indexes. Changes nothing. */
final class RestoreComparison {
    private final RestoreJob job;

    /** The refusal of a target that is not empty, which may turn out to lack only the tokens. */
    @Nullable
    CommandFailure notEmpty;

    long savedEntries;
    boolean hasSavedStrongKeys;

    RestoreComparison(RestoreJob job) {
        this.job = job;
    }

    /** Fills the table with the saved and the live keys, and plans the settings and indexes. */
    void fill(SavedSettings saved, ScratchTable table) throws IOException {
        IndexRestore.Saved savedIndexes = IndexRestore.Saved.read(job.repository, job.point);
        String selected = job.selection.bucket();
        Set<String> buckets = new TreeSet<>(selected == null ? saved.byBucket().keySet() : Set.of(selected));
        if (job.selection.all) {
            buckets.addAll(savedIndexes.byBucket().keySet());
            saved.policies().keySet().stream()
                    .filter(saved::isDropped)
                    .forEach(bucket -> job.settings.planDrop(bucket, job.note));
        }
        Set<String> finished =
                buckets.stream().filter(bucket -> isFinished(bucket, saved)).collect(Collectors.toSet());
        download(job.point, saved.withoutDropped(entry -> {
            String bucket = KeyName.text(entry.key().bucket());
            if (!finished.contains(bucket)) {
                buckets.add(bucket);
                table.put(RestorePlan.SAVED, entry.key(), entry.line());
                savedEntries++;
                hasSavedStrongKeys |= entry.key().strong();
            }
        }));
        buckets.removeIf(bucket -> saved.isDropped(bucket) || finished.contains(bucket));
        if (job.later != null) {
            job.later.download(this::download, table);
        }
        buckets.forEach(bucket -> job.settings.plan(bucket, job.command, saved, job.later, job.note.keepsKeys));
        job.indexes.plan(
                buckets,
                job.command,
                savedIndexes,
                job.later == null ? null : IndexRestore.Saved.read(job.repository, job.later.point));
        for (String bucket : buckets) {
            listTarget(bucket, table);
        }
    }

    /**
     * Whether an earlier run has restored a bucket and closed it again, so that a run that adds the remaining settings or
     * the tokens must pass over it.
     */
    private boolean isFinished(String bucket, SavedSettings saved) {
        if (!job.selection.all
                || !(job.note.isResuming || job.command.tokens)
                || !BucketPolicies.stateOf(saved.policy(bucket)).equals(BucketPolicies.CLOSED)
                || !BucketPolicies.stateOf(job.cluster.settings(bucket)).equals(BucketPolicies.CLOSED)) {
            return false;
        }
        if (!job.note.isResuming) {
            notEmpty = SettingsRestore.notOpen(bucket, BucketPolicies.CLOSED);
        }
        job.console.warn(
                "the bucket " + bucket + " is already closed, as in the backup, so its keys are neither compared"
                        + " nor restored; to include it, set state=open first");
        return true;
    }

    private void download(RestorePoint state, EntrySink sink) throws IOException {
        job.selection.download(job.console, job.repository, state, entry -> {
            if (!entry.key().strong() || !job.command.noStrong) {
                sink.accept(entry);
            }
        });
    }

    private void listTarget(String bucket, ScratchTable table) throws IOException {
        String target = job.command.targetOf(bucket);
        boolean mustBeEmpty = !job.command.inPlace && !job.note.isResuming;
        Predicate<KeyId> isSelected = job.selection.keyFilter();
        String prefix = mustBeEmpty || job.settings.hidesSiblingsOf(target) ? null : job.selection.commonPrefix();
        job.cluster.list(target, prefix, !job.command.noStrong, (key, line) -> {
            if (mustBeEmpty && notEmpty == null) {
                notEmpty = RestoreJob.refusal(
                        "the bucket " + target + " is not empty: it has " + LiveCluster.describe(key),
                        "restore into an empty " + (job.selection.all ? "cluster" : "bucket")
                                + (job.repository.cluster().equals(job.cluster.id())
                                        ? ", use --in-place on a bucket"
                                        : "")
                                + ", or resume a restore with the command that it printed"
                                + "\nto keep its keys, and add the missing ones and the saved settings: "
                                + job.addMissing
                                + (job.command.tokens
                                        ? "\nto restore only the tokens: " + job.command.tokensCommand()
                                        : ""));
                if (!job.command.tokens) {
                    throw notEmpty;
                }
            }
            if (job.settings.hidesSiblingsOf(target)
                    && StoredValue.parseLine(line).path("siblings").size() > 1) {
                job.settings.keepSiblingsOf(key);
            }
            KeyId saved = key.withBucket(bucket).toId();
            if (isSelected.test(saved)) {
                table.put(RestorePlan.LIVE, saved, line);
            }
        });
    }
}
