package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.Await;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.importer.ScratchTable;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.ProgressBar;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of a restore. It downloads and verifies the selection, lists the target, plans, asks, and only then writes:
 * settings and indexes first, then the keys, then quotas and states, and tokens last. If no plan could stop a large restore, it
 * writes the keys while it plans them.
 */
final class Restore {
    private static final long HISTORY_REFRESH_MILLIS = Duration.ofMinutes(1).toMillis();
    /** A smaller plan takes no noticeable time, so it is shown before the first write. */
    private static final long MIN_ENTRIES_TO_OVERLAP = 10_000;

    private final RestoreJob job;
    private final RestoreComparison comparison;
    private long historyDueMillis;

    /** The table whose keys are planned during the writing, if they are. */
    private @Nullable ScratchTable unplanned;

    Restore(RestoreJob job) {
        this.job = job;
        this.comparison = new RestoreComparison(job);
    }

    int run() throws IOException {
        JsonNode tokens = job.command.tokens ? AccessRestore.readTokens(job.catalog) : null;
        long newFence = job.selection.all
                ? AccessRestore.newFence(job.catalog, job.cluster, job.command.noStrong, job.console)
                : 0;
        SavedSettings saved = job.selection.settings(job.repository, job.point);
        try (ScratchTable table = new ScratchTable()) {
            comparison.fill(saved, table);
            long shiftMillis = job.command.shiftTtl ? job.note.firstRunMillis - job.point.atMillis() : 0;
            RestorePlan.Rules rules = new RestorePlan.Rules(
                    job.command,
                    saved,
                    job.point.atMillis(),
                    job.later,
                    job.note.keepsKeys,
                    job.cluster.timeMillis(),
                    shiftMillis,
                    newFence,
                    job.cluster.majority(),
                    job.cluster::recordLimit);
            try (RestorePlan plan = new RestorePlan(rules, job.console)) {
                if (comparison.savedEntries >= MIN_ENTRIES_TO_OVERLAP && acceptsAnyPlan()) {
                    unplanned = table;
                    execute(plan, Json.object(), tokens, newFence != 0);
                    return ExitCodes.OK;
                }
                planAll(plan, table);
                if (comparison.notEmpty != null && tokens != null) {
                    job.console.note("the cluster already has the saved keys, so only the tokens are restored");
                    job.settings.warnOfMissingPolicies();
                    return job.command.restoreOnlyTokens(job.cluster, tokens);
                }
                ObjectNode report = new RestoreReview(job).confirm(plan);
                if (!job.command.dryRun) {
                    execute(plan, report, tokens, newFence != 0);
                }
                return ExitCodes.OK;
            }
        }
    }

    /** Whether the {@link RestoreReview} can neither ask nor refuse after a key has changed, and no way back is needed. */
    private boolean acceptsAnyPlan() {
        return job.cli.yes
                && !job.command.dryRun
                && !job.command.inPlace
                && !job.note.isImplicit
                && comparison.notEmpty == null
                && (!comparison.hasSavedStrongKeys || job.cluster.hasStrongKeys());
    }

    private void planAll(RestorePlan plan, ScratchTable table) throws IOException {
        try (ProgressBar bar = new ProgressBar(job.console, "plan", "keys")) {
            table.drain((key, row) -> {
                plan.add(key, row);
                bar.show(table.drainedRows(), table.estimatedRows());
                if (comparison.notEmpty != null && (job.changesMetadata() || plan.differs())) {
                    throw comparison.notEmpty;
                }
            });
        }
    }

    private void execute(RestorePlan plan, ObjectNode report, @Nullable JsonNode tokens, boolean hasFences)
            throws IOException {
        long beforeMillis = 0;
        if (job.command.inPlace && !job.command.noUndo && (plan.changedKeys > 0 || job.settings.count() > 0)) {
            beforeMillis = job.cluster
                    .awaitBackup(
                            job.repository,
                            "nothing was changed; see gramme backup status, or pass --no-undo to restore without a way back")
                    .atMillis();
            job.console.note("the backup has the present state, at " + PointInTime.format(beforeMillis));
        }
        job.console.note("if the restore is interrupted, resume it with: " + job.resume);
        long writingSinceMillis = job.cluster.timeMillis();
        Conflicts conflicts;
        Closeable refreshes = job.note.keepSaved(job.cluster::estimateMillis);
        try (refreshes) {
            conflicts = write(plan, report, writingSinceMillis);
        } finally {
            long endMillis = job.cluster.timeOrEstimateMillis();
            remember(writingSinceMillis, endMillis);
            if (beforeMillis > 0) {
                report.put("undo", job.command.undoCommand(beforeMillis, endMillis));
                job.console.note("to undo this restore, and other writes while it ran: "
                        + report.path("undo").asText());
            }
        }
        job.settings.executePolicies(job.note, conflicts.keys > 0);
        if (hasFences) {
            job.console.note("waiting until new fencing tokens exceed the restored fences");
            long elapsedMillis = job.cluster.estimateMillis() - writingSinceMillis;
            Await.pause(Duration.ofMillis(Math.max(0, AccessRestore.FENCE_MARGIN.toMillis() - elapsedMillis)));
        }
        if (tokens != null) {
            job.cluster.mergeTokens(tokens);
        }
        long written = plan.changedKeys - (conflicts.keys - plan.refusedKeys);
        report.put("written", written).put("conflicts", conflicts.keys);
        job.console.document(report, () -> "keys written: " + written + ", conflicts: " + conflicts.keys + "\n");
        // Every key has had its turn, so one that is missing from now on may have been deleted on purpose.
        job.note.delete();
        if (conflicts.keys > 0) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "the restore is incomplete: the keys with a conflict do not have their saved state",
                    remedy(plan, conflicts));
        }
    }

    private String remedy(RestorePlan plan, Conflicts conflicts) {
        if (!plan.awaitedMembers.isEmpty()) {
            return "once " + plan.awaitedMembers + " can be reached, run " + job.resume;
        } else if (conflicts.keys == conflicts.oversizedKeys) {
            return "read the saved values with gramme backup export, and put one value into each of these keys"
                    + ": gramme resolve, then gramme put --replace";
        } else if (job.note.keepsKeys) {
            return "to keep these keys as they are now, run " + job.resume;
        }
        return job.command.inPlace
                ? "stop the writers of these keys, resolve any oversized ones and run " + job.resume
                : "to keep these keys as they are now: " + job.addMissing
                        + "\nto discard their present values, stop their writers, delete the keys and run "
                        + job.resume;
    }

    /** @param oversizedKeys those that another run could not restore either */
    private record Conflicts(long keys, long oversizedKeys) {}

    private Conflicts write(RestorePlan plan, ObjectNode report, long sinceMillis) throws IOException {
        refreshHistory(sinceMillis);
        job.settings.execute();
        job.indexes.execute();
        RestoreWriter.Sender sender = (turn, operations) -> {
            refreshHistory(sinceMillis);
            return job.cluster.batchNodes().send(turn, operations);
        };
        long plannedKeys = plan.changedKeys;
        LongSupplier totalKeys = unplanned == null ? () -> plannedKeys : unplanned::estimatedRows;
        try (RestoreWriter writer =
                new RestoreWriter(sender, job.cluster.batchNodes()::firstOwner, job.console, totalKeys)) {
            plan.writeTo(writer, () -> job.cluster.estimateMillis() - job.note.firstRunMillis);
            if (unplanned != null) {
                unplanned.drain(plan::add);
            }
            writer.finish();
            if (unplanned != null) {
                report.setAll(new RestoreReview(job).confirm(plan));
            }
            report.set("conflictingKeys", Json.of(writer.conflicts()));
            return new Conflicts(
                    writer.conflictCount() + plan.refusedKeys, writer.oversizedCount() + plan.oversizedKeys);
        }
    }

    /** Keeps the history valid in case the process is killed. The writer's threads call it too. */
    private synchronized void refreshHistory(long sinceMillis) {
        long nowMillis = job.cluster.estimateMillis();
        if (nowMillis >= historyDueMillis) {
            historyDueMillis = nowMillis + HISTORY_REFRESH_MILLIS;
            remember(sinceMillis, historyDueMillis + HISTORY_REFRESH_MILLIS);
        }
    }

    private synchronized void remember(long sinceMillis, long endMillis) {
        if (job.command.inPlace) {
            long untilMillis = job.later == null ? Long.MAX_VALUE : job.later.untilMillis;
            job.history.record(new RestoreHistory.Run(
                    job.point.atMillis(),
                    untilMillis,
                    sinceMillis,
                    endMillis,
                    job.selection.keyFilter(),
                    !job.command.noStrong));
        }
    }
}
