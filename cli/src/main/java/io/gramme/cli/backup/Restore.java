package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.KeyId;
import io.gramme.backup.format.Repository;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.backup.ScratchTable.Column;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.ResumeCheckpoint;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One run of a restore. It downloads and verifies the selection, lists the target, plans, asks, and only then writes:
 * settings and indexes first, and tokens last. A rerun computes the differences again, so resuming needs only a note
 * that admits a target that is no longer empty.
 */
final class Restore {
    /** A fencing token is a timestamp with its milliseconds above this many bits. */
    private static final int TOKEN_COUNTER_BITS = 16;

    /** How far a node's clock, and thus a token, may be ahead of the cluster's time. */
    private static final long TOKEN_MARGIN_MILLIS = 10_000;

    /**
     * This long after its last run, the same command is a new restore. It shifts TTLs again, and refuses a target that
     * is not empty, whose missing keys clients may have deleted meanwhile.
     */
    private static final long RESUME_MILLIS = Duration.ofDays(1).toMillis();

    private static final long NOTE_REFRESH_MILLIS = Duration.ofMinutes(1).toMillis();

    private static final long NOTABLE_LAG_MILLIS = 10_000;

    private final CliContext cli;
    private final RestoreCommand command;
    private final BackupSelection selection;
    private final Repository repository;
    private final Catalog catalog;
    private final LiveCluster cluster;
    private final IndexRestore indexes;
    private final Properties note = new Properties();
    private final Map<String, JsonNode> newSettings = new TreeMap<>();
    private final long startMillis;
    private final long startNanos = System.nanoTime();
    private final long untilMillis;
    private long noteDueMillis;
    private boolean resuming;
    /** With {@code --until}, the time after which the backup may lack changes. */
    private long changesKnownMillis = Long.MAX_VALUE;
    /** The options with which a repeated command selects the same times. */
    private String times = "";

    Restore(CliContext cli, RestoreCommand command, Repository repository) {
        this.cli = cli;
        this.command = command;
        this.selection = command.selection;
        this.repository = repository;
        this.catalog = new Catalog(repository);
        this.cluster = new LiveCluster(cli);
        this.indexes = new IndexRestore(cluster, cli.console());
        this.startMillis = cluster.timeMillis();
        this.untilMillis = command.until == null
                ? Long.MAX_VALUE
                : PointInTime.parse(command.until, startMillis, ZoneId.systemDefault());
    }

    int run() throws IOException {
        if (command.inPlace && !repository.cluster().equals(cluster.id())) {
            throw refusal(
                    repository.location() + " holds the backup of another cluster, which cannot be restored in place",
                    "restore it with --into BUCKET, or with --all into an empty cluster");
        }
        if (command.inPlace) {
            checkRegions();
        }
        RestorePoint point = selection.point(catalog, startMillis);
        RestorePoint until = untilPoint(point);
        ResumeCheckpoint checkpoint = loadNote(point);
        long fenceMillis = selection.all ? checkClock() : 0;
        JsonNode tokens = command.tokens ? catalog.readTokens() : null;
        SavedSettings settings = SavedSettings.read(repository, point);
        IndexRestore.Saved savedIndexes = IndexRestore.Saved.read(repository, point);
        try (ScratchTable table = new ScratchTable()) {
            Set<String> buckets = download(point, until, settings, table);
            if (selection.all) {
                buckets.addAll(savedIndexes.byBucket().keySet());
            }
            indexes.plan(
                    buckets, command, savedIndexes, until == null ? null : IndexRestore.Saved.read(repository, until));
            planSettings(buckets, settings, until == null ? null : SavedSettings.read(repository, until));
            for (String bucket : buckets) {
                listTarget(bucket, table);
            }
            long shiftMillis = command.shiftTtl ? noted("started") - point.atMillis() : 0;
            RestorePlan.Rules rules = new RestorePlan.Rules(
                    command,
                    settings,
                    point.atMillis(),
                    untilMillis,
                    cluster.timeMillis(),
                    shiftMillis,
                    fenceMillis << TOKEN_COUNTER_BITS,
                    cluster.majority());
            try (RestorePlan plan = new RestorePlan(rules, cli.console())) {
                table.drain(plan::add);
                ObjectNode report = confirm(point, plan);
                if (!command.dryRun) {
                    execute(plan, report, checkpoint, tokens, fenceMillis != 0);
                }
                return ExitCodes.OK;
            }
        }
    }

    /** The lists omit the writes that have not reached this region, and the backup those that have not reached home. */
    private void checkRegions() {
        if (cluster.regionLagMillis() <= NOTABLE_LAG_MILLIS) {
            return;
        }
        String problem = "another region is cut off or behind, so the restore would miss its writes";
        if (!command.noUndo) {
            throw refusal(problem, "wait until gramme cluster regions shows no lag, or pass --no-undo");
        }
        cli.console().warn(problem);
    }

    /** A note belongs to absolute times, so an old one never changes the meaning of a relative time. */
    private ResumeCheckpoint loadNote(RestorePoint point) {
        times = "--at " + PointInTime.format(point.atMillis())
                + (command.until == null ? "" : " --until " + PointInTime.format(untilMillis))
                + (point.isInGap() ? " --allow-gap" : "");
        ResumeCheckpoint checkpoint = new ResumeCheckpoint(
                cli.console(),
                "restore",
                repository.cluster(),
                cluster.id(),
                Arrays.asList(selection.name, selection.prefix, times, command.into)
                        .toString());
        Properties saved = Objects.requireNonNullElseGet(checkpoint.load(), Properties::new);
        long startedMillis = Long.parseLong(saved.getProperty("started", "0"));
        resuming = startMillis - Long.parseLong(saved.getProperty("lastRun", "0")) < RESUME_MILLIS;
        if (resuming) {
            note.putAll(saved);
            cli.console().note("resuming the restore that began at " + PointInTime.format(startedMillis));
        } else {
            note.setProperty("started", Long.toString(startMillis));
        }
        if (!resuming && startedMillis > 0) {
            cli.console()
                    .note("the restore that began at " + PointInTime.format(startedMillis)
                            + " is not resumed, because it was interrupted over a day ago");
        }
        note.setProperty("lastRun", Long.toString(startMillis));
        return checkpoint;
    }

    private long noted(String name) {
        return Long.parseLong(note.getProperty(name));
    }

    /** A state with the whole accident. The state at that very time could lack its end, because the feed lags. */
    private @Nullable RestorePoint untilPoint(RestorePoint point) throws IOException {
        if (command.until == null) {
            return null;
        }
        BackupSelection.require(
                untilMillis > point.atMillis(),
                "--until is " + PointInTime.format(untilMillis) + ", but must be after "
                        + PointInTime.format(point.atMillis()));
        BackupSelection.awaitCommit(catalog, untilMillis, startMillis);
        return catalog.completeUntil(untilMillis, selection.allowGap);
    }

    /** Returns the target's time once it is safely past every fencing token, or 0 if the backup has no fence. */
    private long checkClock() throws IOException {
        long saved = catalog.highestToken();
        if (saved == 0 && !cluster.hasStrongKeys()) {
            return 0;
        }
        // A copy omits the locks that were released before it. Their tokens are older than the last commit.
        long highest = Math.max(saved, catalog.newestMark().at() << TOKEN_COUNTER_BITS);
        long neededMillis = (highest >>> TOKEN_COUNTER_BITS) + TOKEN_MARGIN_MILLIS + 1;
        long missingMillis = neededMillis - cluster.timeMillis();
        if (missingMillis > 0 && missingMillis <= 2 * TOKEN_MARGIN_MILLIS) {
            Await.pause(Duration.ofMillis(missingMillis + 100));
        }
        long nowMillis = cluster.timeMillis();
        if (nowMillis < neededMillis) {
            throw refusal(
                    "the cluster's clock shows " + PointInTime.format(nowMillis) + ", but must be past "
                            + PointInTime.format(neededMillis) + ", or new locks would get lower fencing tokens than "
                            + highest + ", the highest that the backup may cover",
                    "correct the nodes' clocks; if that fence came from another system, restore each bucket with --into");
        }
        return saved == 0 ? 0 : nowMillis;
    }

    /** Returns the names of the selected buckets. */
    private Set<String> download(
            RestorePoint point, @Nullable RestorePoint until, SavedSettings settings, ScratchTable table)
            throws IOException {
        String selected = selection.bucket();
        Set<String> buckets =
                new TreeSet<>(selected == null ? settings.byBucket().keySet() : Set.of(selected));
        selection.download(cli.console(), repository, point, entry -> {
            buckets.add(LiveCluster.text(entry.key().bucket()));
            put(table, Column.SAVED, entry.key(), entry.line());
        });
        if (until != null) {
            selection.download(
                    cli.console(), repository, until, entry -> put(table, Column.LATER, entry.key(), entry.line()));
            markChangedKeys(table);
        }
        return buckets;
    }

    /**
     * Finds the keys that changed after {@code --until}, which the live state does not show if it is the same again.
     * Events repeat, and a new generation copies every key, so only the time of the write itself counts.
     */
    private void markChangedKeys(ScratchTable table) throws IOException {
        if (!command.noUndo) {
            BackupSelection.awaitCommit(catalog, startMillis, startMillis);
        }
        Catalog.Changes changes = catalog.changesAfter(untilMillis);
        changesKnownMillis = changes.completeMillis();
        for (RestorePoint generation : changes.generations()) {
            selection.download(cli.console(), repository, generation, entry -> {
                if (StoredValue.lastModifiedMillis(StoredValue.parseLine(entry.line())) > untilMillis) {
                    put(table, Column.CHANGED, entry.key(), new byte[0]);
                }
            });
        }
    }

    private void put(ScratchTable table, Column column, KeyId key, byte[] line) throws IOException {
        if (!key.strong() || !command.noStrong) {
            table.put(column, key, line);
        }
    }

    private void planSettings(Set<String> buckets, SavedSettings saved, @Nullable SavedSettings until) {
        for (String bucket : buckets) {
            String target = command.targetOf(bucket);
            ObjectNode live = cluster.settings(target);
            ObjectNode wanted = saved.fittedTo(bucket, cluster.replicas());
            String siblings = SavedSettings.siblingsOf(wanted);
            if (!siblings.equals(SavedSettings.siblingsOf(live)) && (command.inPlace || live.has("siblings"))) {
                throw refusal(
                        "the bucket " + target + " has siblings=" + SavedSettings.siblingsOf(live) + ", which is"
                                + " permanent, but the saved bucket has siblings=" + siblings,
                        "restore it into a new bucket with --into BUCKET");
            }
            if (live.has("siblings")) {
                wanted.set("siblings", live.get("siblings"));
            }
            boolean isSpared = command.inPlace
                    && (selection.commonPrefix() != null
                            || (until != null && !until.of(bucket).equals(live)));
            boolean differs = !wanted.equals(live) && !saved.of(bucket).equals(live);
            if (differs && isSpared) {
                cli.console().warn("the settings of " + target + " stay " + live + ", although they were " + wanted);
            } else if (differs) {
                newSettings.put(target, wanted);
            }
            if (!isSpared && !saved.fittedTo(bucket, cluster.replicas()).equals(saved.of(bucket))) {
                cli.console()
                        .warn("the quorums of " + target + " are lowered to this cluster's N of " + cluster.replicas());
            }
        }
    }

    private void listTarget(String bucket, ScratchTable table) throws IOException {
        String target = command.targetOf(bucket);
        boolean mustBeEmpty = !command.inPlace && !resuming;
        Predicate<KeyId> isSelected = selection.keyFilter();
        byte[] savedBucket = ArgumentBytes.bytes(bucket);
        cluster.list(target, mustBeEmpty ? null : selection.commonPrefix(), !command.noStrong, (key, line) -> {
            if (mustBeEmpty) {
                throw refusal(
                        "the bucket " + target + " is not empty: it has " + LiveCluster.describe(key),
                        "restore into an empty " + (selection.all ? "cluster" : "bucket")
                                + ", use --in-place on a bucket, or resume a restore with the --at that it printed");
            } else if (isSelected.test(key)) {
                put(table, Column.LIVE, new KeyId(savedBucket, key.key(), key.sort(), key.strong()), line);
            }
        });
    }

    /** Shows the plan, and returns it as a document if it may be executed. */
    private ObjectNode confirm(RestorePoint point, RestorePlan plan) {
        if (plan.changedStrongKeys > 0 && !cluster.hasStrongKeys()) {
            throw refusal(
                    "the backup has strong keys, which are not enabled in this cluster",
                    "gramme cluster enable strong, or leave them out with --no-strong");
        }
        ObjectNode counts = plan.counts();
        if (!selection.all && !changesMetadata() && counts.valueStream().allMatch(count -> count.asLong() == 0)) {
            throw new CommandFailure(
                    ExitCodes.NOT_FOUND,
                    "the backup has no selected key of " + selection.name + " at "
                            + PointInTime.format(point.atMillis()),
                    "check the name; for a deleted key, pass --at with a time before the delete");
        }
        ObjectNode report = Json.object()
                .put("at", point.atMillis())
                .put("complete", point.completeMillis())
                .put("dryRun", command.dryRun)
                .<ObjectNode>setAll(counts);
        ArrayNode regions = report.putArray("regions");
        point.regionLagMillis()
                .forEach(
                        (region, lag) -> regions.addObject().put("name", region).put("lagMillis", lag));
        report.putArray("conflictingKeys");
        report.put("changedSettings", newSettings.size()).put("createdIndexes", indexes.count());
        StringBuilder text = new StringBuilder("state " + BackupSelection.describe(point) + "\n");
        if (command.until != null) {
            text.append("sparing writes and deletes after " + PointInTime.format(untilMillis) + "\n");
        }
        newSettings.forEach((bucket, settings) ->
                text.append("settings of " + PrintableName.escapeControls(bucket) + ": " + settings + "\n"));
        text.append(indexes.planText());
        text.append(command.tokens ? "the saved access tokens are merged last\n" : "");
        text.append(counts.properties().stream()
                .map(count -> count.getKey() + ": " + count.getValue())
                .collect(Collectors.joining(", ")));
        if (command.dryRun) {
            cli.console().document(report, () -> text + "\n");
        } else if (cli.yes) {
            cli.console().note(text.toString());
        } else {
            cli.console().error(text.toString());
        }
        warn(point, plan);
        if (plan.changedStrongKeys > 0 && command.inPlace && !command.strong) {
            throw refusal(
                    "the restore would change strong keys (" + plan.changedStrongKeys
                            + "), whose counters could then repeat numbers",
                    "pass --strong to restore them too, or --no-strong to leave them as they are");
        }
        if (!command.dryRun && (plan.changedKeys > 0 || changesMetadata() || command.tokens)) {
            ConfirmationPrompt.get(
                    cli, "this writes to the cluster at " + cli.baseUris().get(0), "restore?", "to restore");
        }
        return report;
    }

    private boolean changesMetadata() {
        return !newSettings.isEmpty() || indexes.count() > 0;
    }

    private void warn(RestorePoint point, RestorePlan plan) {
        long behindMillis = point.atMillis() - point.completeMillis();
        if (behindMillis > NOTABLE_LAG_MILLIS) {
            cli.console()
                    .warn("the backup was behind: writes of the last " + behindMillis / 1_000
                            + " s before that time may be missing");
        }
        if (changesKnownMillis < startMillis && plan.changedKeys > 0) {
            cli.console()
                    .warn(
                            "the backup may lack changes after " + PointInTime.format(changesKnownMillis)
                                    + ", so the restore may not spare a key that was deleted, or changed and changed back, since then");
        }
        if (plan.expiredKeys > 0 && !command.shiftTtl) {
            cli.console().warn("values that have expired since are left out; --shift-ttl restores them");
        }
    }

    private void execute(
            RestorePlan plan,
            ObjectNode report,
            ResumeCheckpoint checkpoint,
            @Nullable JsonNode tokens,
            boolean hasFences)
            throws IOException {
        if (command.inPlace && !command.noUndo && (plan.changedKeys > 0 || !newSettings.isEmpty())) {
            RestorePoint present = cluster.awaitBackup(
                    repository,
                    "nothing was changed; see gramme backup status, or pass --no-undo to restore without a way back");
            report.put("undo", command.commandFor(present.atMillis()));
            cli.console().note("to undo this restore: " + report.path("undo").asText());
        }
        cli.console().note("if it is interrupted, repeat the command with " + times);
        checkpoint.save(note);
        long fencesRaisedNanos = System.nanoTime();
        newSettings.forEach(cluster::putSettings);
        indexes.execute();
        long conflicts = write(plan, report, checkpoint);
        if (hasFences) {
            cli.console().note("waiting until new fencing tokens exceed the restored fences");
            long elapsedMillis = (System.nanoTime() - fencesRaisedNanos) / 1_000_000;
            Await.pause(Duration.ofMillis(Math.max(0, TOKEN_MARGIN_MILLIS - elapsedMillis)));
        }
        if (tokens != null) {
            cluster.mergeTokens(tokens);
        }
        long written = plan.changedKeys - (conflicts - plan.occupiedKeys);
        report.put("written", written).put("conflicts", conflicts);
        cli.console().document(report, () -> "keys written: " + written + ", conflicts: " + conflicts + "\n");
        if (conflicts > 0) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "the restore is incomplete: the keys with a conflict were left as they are",
                    "stop the writers of these keys" + (command.inPlace ? "" : ", delete the keys")
                            + " and repeat the command with " + times);
        }
        checkpoint.delete();
    }

    /** Returns the number of conflicts. */
    private long write(RestorePlan plan, ObjectNode report, ResumeCheckpoint checkpoint) throws IOException {
        RestoreWriter.Sender sender = (turn, operations) -> {
            refreshNote(checkpoint);
            return cluster.sendBatch(turn, operations);
        };
        try (RestoreWriter writer = new RestoreWriter(sender, cluster::firstOwner, cli.console(), plan.changedKeys)) {
            plan.writeTo(writer);
            writer.finish();
            report.set("conflictingKeys", Json.of(writer.conflicts()));
            return writer.conflictCount() + plan.occupiedKeys;
        }
    }

    /** Keeps a run that takes over a day resumable. The writer's threads call it. */
    private synchronized void refreshNote(ResumeCheckpoint checkpoint) {
        long nowMillis = startMillis + (System.nanoTime() - startNanos + 999_999) / 1_000_000;
        if (nowMillis >= noteDueMillis) {
            noteDueMillis = nowMillis + NOTE_REFRESH_MILLIS;
            note.setProperty("lastRun", Long.toString(nowMillis));
            checkpoint.save(note);
        }
    }

    private static CommandFailure refusal(String reason, String remedy) {
        return new CommandFailure(ExitCodes.ERROR, reason + "; nothing was changed", remedy);
    }
}
