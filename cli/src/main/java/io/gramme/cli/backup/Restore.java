package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.EntrySink;
import io.gramme.backup.format.KeyId;
import io.gramme.backup.format.Repository;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.BucketPolicies;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.importer.ScratchTable;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.ProgressBar;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One run of a restore. It downloads and verifies the selection, lists the target, plans, asks, and only then writes:
 * settings and indexes first, then the keys, then quotas and states, and tokens last. If no plan could stop a large restore, it
 * writes the keys while it plans them.
 */
final class Restore {
    private static final long HISTORY_REFRESH_MILLIS = Duration.ofMinutes(1).toMillis();
    private static final long NOTABLE_LAG_MILLIS = 10_000;

    /** A smaller plan takes no noticeable time, so it is shown before the first write. */
    private static final long MIN_ENTRIES_TO_OVERLAP = 10_000;

    private final CliContext cli;
    private final Console console;
    private final RestoreCommand command;
    private final BackupSelection selection;
    private final Repository repository;
    private final Catalog catalog;
    private final LiveCluster cluster;
    private final IndexRestore indexes;
    private final SettingsRestore settings;
    private final RestoreHistory history;
    private final long startMillis;
    private final RestorePoint point;
    private final @Nullable LaterChanges later;
    private final RestoreNote note;

    /** The command that continues this restore on any machine. */
    private final String resume;

    /** The command that restores only the keys that the target lacks. */
    private final String addMissing;

    /** The refusal of a target that is not empty, which may turn out to lack only the tokens. */
    private @Nullable CommandFailure notEmpty;

    private long historyDueMillis;
    private long savedEntries;
    private boolean hasSavedStrongKeys;

    /** The table whose keys are planned during the writing, if they are. */
    private @Nullable ScratchTable unplanned;

    Restore(CliContext cli, RestoreCommand command, Repository repository) throws IOException {
        this.cli = cli;
        this.console = cli.console();
        this.command = command;
        this.selection = command.selection;
        this.repository = repository;
        this.catalog = new Catalog(repository);
        this.cluster = new LiveCluster(cli);
        this.indexes = new IndexRestore(cluster, console);
        this.settings = new SettingsRestore(cluster, console);
        this.history = new RestoreHistory(console, cluster.id(), String.valueOf(selection.bucket()));
        this.startMillis = cluster.timeMillis();
        long untilMillis = command.until == null ? 0 : PointInTime.parse(command.until, startMillis);
        if (command.inPlace) {
            checkInPlace();
        }
        this.point = selection.point(catalog, startMillis);
        // In place, the token also identifies the earlier runs to one with a corrected time.
        String target =
                Arrays.asList(cluster.id(), repository.cluster(), selection.name, selection.prefix, command.into)
                        + (command.inPlace ? "" : " " + point.atMillis());
        ResumeToken given = command.resume == null ? null : ResumeToken.parse(command.resume, target);
        this.later = command.until == null ? null : findLaterChanges(point, untilMillis, given);
        String times = "--at " + PointInTime.format(point.atMillis())
                + (later == null ? "" : " --until " + PointInTime.format(untilMillis))
                + (point.isInGap() ? " --allow-gap" : "");
        String job = Arrays.asList(selection.name, selection.prefix, times, command.into)
                .toString();
        this.note = new RestoreNote(console, startMillis, given, repository.cluster(), cluster.id(), job);
        List<ResumeToken.Attempt> runs = new ArrayList<>(given == null ? correctedRuns() : given.attempts());
        runs.add(new ResumeToken.Attempt(
                runs.isEmpty() ? note.firstRunMillis : startMillis, point.atMillis(), untilMillis));
        this.resume = command.resumeCommand(
                times, ResumeToken.of(runs, note.keepsKeys).format(target));
        this.addMissing =
                command.resumeCommand(times, ResumeToken.of(runs, true).format(target));
    }

    /** This machine's runs with the same selection whose writes this one corrects, oldest first. */
    private List<ResumeToken.Attempt> correctedRuns() {
        return history.runs().stream()
                .filter(run -> later != null && !run.endedBefore(later.untilMillis))
                .filter(run -> run.keys().equals(selection.keyFilter()) && run.withStrong() != command.noStrong)
                .map(ResumeToken.Attempt::of)
                .sorted(Comparator.comparingLong(ResumeToken.Attempt::startMillis))
                .toList();
    }

    private void checkInPlace() {
        if (!repository.cluster().equals(cluster.id())) {
            throw refusal(
                    repository.location() + " holds the backup of another cluster, which cannot be restored in place",
                    "restore it with --into BUCKET, or with --all into an empty cluster");
        }
        // The lists omit the writes that have not reached this region, and the backup those that have not reached home.
        if (cluster.regionLagMillis() > NOTABLE_LAG_MILLIS) {
            String problem = "another region is cut off or behind, so the restore would miss its writes";
            if (!command.noUndo) {
                throw refusal(problem, "wait until gramme cluster regions shows no lag, or pass --no-undo");
            }
            console.warn(problem);
        }
    }

    private LaterChanges findLaterChanges(RestorePoint saved, long untilMillis, @Nullable ResumeToken token)
            throws IOException {
        BackupSelection.require(
                untilMillis > saved.atMillis(),
                "--until is " + PointInTime.format(untilMillis) + ", but must be after "
                        + PointInTime.format(saved.atMillis()));
        BackupSelection.awaitCommit(catalog, command.noUndo ? untilMillis : startMillis, startMillis);
        List<RestoreHistory.Run> runs = token == null
                ? history.runs()
                : history.runsWith(token.toRuns(startMillis, selection.keyFilter(), !command.noStrong));
        return new LaterChanges(repository, untilMillis, selection.allowGap, runs);
    }

    int run() throws IOException {
        JsonNode tokens = command.tokens ? AccessRestore.readTokens(catalog) : null;
        long newFence = selection.all ? AccessRestore.newFence(catalog, cluster, command.noStrong, console) : 0;
        SavedSettings saved = selection.settings(repository, point);
        try (ScratchTable table = new ScratchTable()) {
            compare(saved, table);
            long shiftMillis = command.shiftTtl ? note.firstRunMillis - point.atMillis() : 0;
            RestorePlan.Rules rules = new RestorePlan.Rules(
                    command,
                    saved,
                    point.atMillis(),
                    later,
                    note.keepsKeys,
                    cluster.timeMillis(),
                    shiftMillis,
                    newFence,
                    cluster.majority(),
                    cluster.maxRecordBytes());
            try (RestorePlan plan = new RestorePlan(rules, console)) {
                if (savedEntries >= MIN_ENTRIES_TO_OVERLAP && acceptsAnyPlan()) {
                    unplanned = table;
                    execute(plan, Json.object(), tokens, newFence != 0);
                    return ExitCodes.OK;
                }
                planAll(plan, table);
                if (notEmpty != null && tokens != null) {
                    console.note("the cluster already has the saved keys, so only the tokens are restored");
                    settings.warnOfMissingPolicies();
                    return command.restoreOnlyTokens(cluster, tokens);
                }
                ObjectNode report = confirm(plan);
                if (!command.dryRun) {
                    execute(plan, report, tokens, newFence != 0);
                }
                return ExitCodes.OK;
            }
        }
    }

    /** Whether {@link #confirm} can neither ask nor refuse after a key has changed, and no way back is needed. */
    private boolean acceptsAnyPlan() {
        return cli.yes
                && !command.dryRun
                && !command.inPlace
                && !note.isImplicit
                && notEmpty == null
                && (!hasSavedStrongKeys || cluster.hasStrongKeys());
    }

    private void planAll(RestorePlan plan, ScratchTable table) throws IOException {
        try (ProgressBar bar = new ProgressBar(console, "plan", "keys")) {
            table.drain((key, row) -> {
                plan.add(key, row);
                bar.show(table.drainedRows(), table.estimatedRows());
                if (notEmpty != null && (changesMetadata() || plan.differs())) {
                    throw notEmpty;
                }
            });
        }
    }

    /** Fills the table with the saved and the live keys, and plans the settings and indexes. */
    private void compare(SavedSettings saved, ScratchTable table) throws IOException {
        IndexRestore.Saved savedIndexes = IndexRestore.Saved.read(repository, point);
        String selected = selection.bucket();
        Set<String> buckets = new TreeSet<>(selected == null ? saved.byBucket().keySet() : Set.of(selected));
        if (selection.all) {
            buckets.addAll(savedIndexes.byBucket().keySet());
            saved.policies().keySet().stream().filter(saved::isDropped).forEach(settings::planDrop);
        }
        Set<String> finished =
                buckets.stream().filter(bucket -> isFinished(bucket, saved)).collect(Collectors.toSet());
        download(point, saved.withoutDropped(entry -> {
            String bucket = KeyName.text(entry.key().bucket());
            if (!finished.contains(bucket)) {
                buckets.add(bucket);
                table.put(RestorePlan.SAVED, entry.key(), entry.line());
                savedEntries++;
                hasSavedStrongKeys |= entry.key().strong();
            }
        }));
        buckets.removeIf(bucket -> saved.isDropped(bucket) || finished.contains(bucket));
        if (later != null) {
            later.download(this::download, table);
        }
        buckets.forEach(bucket -> settings.plan(bucket, command, saved, later, note.keepsKeys));
        indexes.plan(
                buckets,
                command,
                savedIndexes,
                later == null ? null : IndexRestore.Saved.read(repository, later.point));
        for (String bucket : buckets) {
            listTarget(bucket, table);
        }
    }

    /**
     * Whether an earlier run has restored a bucket and closed it again, so that a run that adds the remaining settings or
     * the tokens must pass over it.
     */
    private boolean isFinished(String bucket, SavedSettings saved) {
        if (!selection.all
                || !(note.isResuming || command.tokens)
                || !BucketPolicies.stateOf(saved.policy(bucket)).equals(BucketPolicies.CLOSED)
                || !BucketPolicies.stateOf(cluster.settings(bucket)).equals(BucketPolicies.CLOSED)) {
            return false;
        }
        if (!note.isResuming) {
            notEmpty = SettingsRestore.notOpen(bucket, BucketPolicies.CLOSED);
        }
        console.warn("the bucket " + bucket + " is already closed, as in the backup, so its keys are neither compared"
                + " nor restored; to include it, set state=open first");
        return true;
    }

    private void download(RestorePoint state, EntrySink sink) throws IOException {
        selection.download(console, repository, state, entry -> {
            if (!entry.key().strong() || !command.noStrong) {
                sink.accept(entry);
            }
        });
    }

    private void listTarget(String bucket, ScratchTable table) throws IOException {
        String target = command.targetOf(bucket);
        boolean mustBeEmpty = !command.inPlace && !note.isResuming;
        Predicate<KeyId> isSelected = selection.keyFilter();
        String prefix = mustBeEmpty || settings.hidesSiblingsOf(target) ? null : selection.commonPrefix();
        cluster.list(target, prefix, !command.noStrong, (key, line) -> {
            if (mustBeEmpty && notEmpty == null) {
                notEmpty = refusal(
                        "the bucket " + target + " is not empty: it has " + LiveCluster.describe(key),
                        "restore into an empty " + (selection.all ? "cluster" : "bucket")
                                + (repository.cluster().equals(cluster.id()) ? ", use --in-place on a bucket" : "")
                                + ", or resume a restore with the command that it printed"
                                + "\nto keep its keys, and add the missing ones and the saved settings: " + addMissing
                                + (command.tokens ? "\nto restore only the tokens: " + command.tokensCommand() : ""));
                if (!command.tokens) {
                    throw notEmpty;
                }
            }
            if (settings.hidesSiblingsOf(target)
                    && StoredValue.parseLine(line).path("siblings").size() > 1) {
                settings.keepSiblingsOf(key);
            }
            KeyId saved = key.withBucket(bucket).toId();
            if (isSelected.test(saved)) {
                table.put(RestorePlan.LIVE, saved, line);
            }
        });
    }

    /** Shows the plan, and returns it as a document if it may be executed. */
    private ObjectNode confirm(RestorePlan plan) {
        if (plan.changedStrongKeys > 0 && !cluster.hasStrongKeys()) {
            throw refusal(
                    "the backup has strong keys, which are not enabled in this cluster",
                    "gramme cluster enable strong, or leave them out with --no-strong");
        }
        long missingKeys = plan.count(RestoreAction.CREATE);
        if (note.isImplicit && !command.inPlace && missingKeys > 0 && plan.lastRestoredMillis > note.lastWriteMillis) {
            throw refusal(
                    "another run has continued this restore, so the keys that the target lacks (" + missingKeys
                            + ") may have been deleted since",
                    "to restore them even if they were deleted: " + resume);
        }
        ObjectNode counts = plan.counts();
        boolean isEmpty = plan.refusedKeys == 0 && counts.valueStream().allMatch(count -> count.asLong() == 0);
        if (!selection.all && !changesMetadata() && isEmpty) {
            throw selection.notFound(point);
        }
        ObjectNode report = show(counts);
        warn(plan);
        settings.requireUnprotected(plan.count(RestoreAction.DELETE));
        if (plan.changedStrongKeys > 0 && command.inPlace && !command.strong) {
            throw refusal(
                    "the restore would change strong keys (" + plan.changedStrongKeys
                            + "), whose counters could then repeat numbers",
                    "pass --strong to restore them too, or --no-strong to leave them as they are");
        }
        if (!command.dryRun
                && (plan.changedKeys > 0 || changesMetadata() || settings.hasPolicies() || command.tokens)) {
            command.confirm();
        }
        return report;
    }

    private ObjectNode show(ObjectNode counts) {
        ObjectNode report = Json.object()
                .put("at", point.atMillis())
                .put("complete", point.completeMillis())
                .put("dryRun", command.dryRun)
                .<ObjectNode>setAll(counts);
        ArrayNode regions = report.putArray("regions");
        point.regionLagMillis()
                .forEach((name, lag) -> regions.addObject().put("name", name).put("lagMillis", lag));
        report.putArray("conflictingKeys");
        report.put("changedSettings", settings.count()).put("createdIndexes", indexes.count());
        String text = "state " + BackupSelection.describe(point) + "\n"
                + (later == null
                        ? ""
                        : "sparing writes and deletes after " + PointInTime.format(later.untilMillis) + "\n")
                + settings.planText() + indexes.planText()
                + (command.tokens ? "the saved access tokens are merged last\n" : "")
                + counts.properties().stream()
                        .map(count -> count.getKey() + ": " + count.getValue())
                        .collect(Collectors.joining(", "));
        if (command.dryRun) {
            console.document(report, () -> text + "\n");
        } else if (cli.yes) {
            console.note(text);
        } else {
            console.error(text);
        }
        return report;
    }

    private boolean changesMetadata() {
        return settings.count() > 0 || indexes.count() > 0;
    }

    private void warn(RestorePlan plan) {
        long behindMillis = point.atMillis() - point.completeMillis();
        if (behindMillis > NOTABLE_LAG_MILLIS) {
            console.warn("the backup was behind: writes of the last " + behindMillis / 1_000
                    + " s before that time may be missing");
        }
        if (later != null && later.knownUntilMillis < startMillis && plan.changedKeys > 0) {
            console.warn("the backup may lack changes after " + PointInTime.format(later.knownUntilMillis)
                    + ", so the restore may not spare a key that was deleted, or changed and changed back, since then");
        }
        if (later != null && plan.count(RestoreAction.SPARE) > 0) {
            console.warn("keys that changed after --until are left as they are (" + plan.count(RestoreAction.SPARE)
                    + "); -v names them"
                    + (command.resume == null
                            ? ". If a restore on another machine wrote them, add the --resume that it printed"
                            : ""));
        } else if (note.keepsKeys && plan.count(RestoreAction.SPARE) > 0) {
            console.warn("existing keys that differ from the backup are kept (" + plan.count(RestoreAction.SPARE)
                    + "); -v names them");
        }
        if (plan.expiredKeys > 0) {
            console.warn("values that have expired since are left out; --shift-ttl restores them"
                    + (command.inPlace ? "" : ", but needs an empty target too"));
        }
    }

    private void execute(RestorePlan plan, ObjectNode report, @Nullable JsonNode tokens, boolean hasFences)
            throws IOException {
        long beforeMillis = 0;
        if (command.inPlace && !command.noUndo && (plan.changedKeys > 0 || settings.count() > 0)) {
            beforeMillis = cluster.awaitBackup(
                            repository,
                            "nothing was changed; see gramme backup status, or pass --no-undo to restore without a way back")
                    .atMillis();
            console.note("the backup has the present state, at " + PointInTime.format(beforeMillis));
        }
        console.note("if the restore is interrupted, resume it with: " + resume);
        long writingSinceMillis = cluster.timeMillis();
        Conflicts conflicts;
        Closeable refreshes = note.keepSaved(cluster::estimateMillis);
        try (refreshes) {
            conflicts = write(plan, report, writingSinceMillis);
        } finally {
            long endMillis = cluster.timeOrEstimateMillis();
            remember(writingSinceMillis, endMillis);
            if (beforeMillis > 0) {
                report.put("undo", command.undoCommand(beforeMillis, endMillis));
                console.note("to undo this restore, and other writes while it ran: "
                        + report.path("undo").asText());
            }
        }
        settings.executePolicies();
        if (hasFences) {
            console.note("waiting until new fencing tokens exceed the restored fences");
            long elapsedMillis = cluster.estimateMillis() - writingSinceMillis;
            Await.pause(Duration.ofMillis(Math.max(0, AccessRestore.FENCE_MARGIN.toMillis() - elapsedMillis)));
        }
        if (tokens != null) {
            cluster.mergeTokens(tokens);
        }
        long written = plan.changedKeys - (conflicts.keys - plan.refusedKeys);
        report.put("written", written).put("conflicts", conflicts.keys);
        console.document(report, () -> "keys written: " + written + ", conflicts: " + conflicts.keys + "\n");
        // Every key has had its turn, so one that is missing from now on may have been deleted on purpose.
        note.delete();
        if (conflicts.keys > 0) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "the restore is incomplete: the keys with a conflict do not have their saved state",
                    remedy(conflicts));
        }
    }

    private String remedy(Conflicts conflicts) {
        if (conflicts.keys == conflicts.oversizedKeys) {
            return "read the saved values with gramme backup export, and put one value into each of these keys"
                    + ": gramme resolve, then gramme put --replace";
        } else if (note.keepsKeys) {
            return "to keep these keys as they are now, run " + resume;
        }
        return command.inPlace
                ? "stop the writers of these keys, resolve any oversized ones and run " + resume
                : "to keep these keys as they are now: " + addMissing
                        + "\nto discard their present values, stop their writers, delete the keys and run " + resume;
    }

    /** @param oversizedKeys those that another run could not restore either */
    private record Conflicts(long keys, long oversizedKeys) {}

    private Conflicts write(RestorePlan plan, ObjectNode report, long sinceMillis) throws IOException {
        refreshHistory(sinceMillis);
        settings.execute();
        indexes.execute();
        RestoreWriter.Sender sender = (turn, operations) -> {
            refreshHistory(sinceMillis);
            return cluster.batchNodes().send(turn, operations);
        };
        long plannedKeys = plan.changedKeys;
        LongSupplier totalKeys = unplanned == null ? () -> plannedKeys : unplanned::estimatedRows;
        try (RestoreWriter writer = new RestoreWriter(sender, cluster.batchNodes()::firstOwner, console, totalKeys)) {
            plan.writeTo(writer, () -> cluster.estimateMillis() - note.firstRunMillis);
            if (unplanned != null) {
                unplanned.drain(plan::add);
            }
            writer.finish();
            if (unplanned != null) {
                report.setAll(confirm(plan));
            }
            report.set("conflictingKeys", Json.of(writer.conflicts()));
            return new Conflicts(
                    writer.conflictCount() + plan.refusedKeys, writer.oversizedCount() + plan.oversizedKeys);
        }
    }

    /** Keeps the history valid in case the process is killed. The writer's threads call it too. */
    private synchronized void refreshHistory(long sinceMillis) {
        long nowMillis = cluster.estimateMillis();
        if (nowMillis >= historyDueMillis) {
            historyDueMillis = nowMillis + HISTORY_REFRESH_MILLIS;
            remember(sinceMillis, historyDueMillis + HISTORY_REFRESH_MILLIS);
        }
    }

    private synchronized void remember(long sinceMillis, long endMillis) {
        if (command.inPlace) {
            long untilMillis = later == null ? Long.MAX_VALUE : later.untilMillis;
            history.record(new RestoreHistory.Run(
                    point.atMillis(), untilMillis, sinceMillis, endMillis, selection.keyFilter(), !command.noStrong));
        }
    }

    static CommandFailure refusal(String reason, String remedy) {
        return new CommandFailure(ExitCodes.ERROR, reason + "; nothing was changed", remedy);
    }
}
