package io.gramme.cli.backup;

import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.Repository;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What one run of a restore is to do, as its options and the earlier runs determine it, and the parts that it uses. */
final class RestoreJob {
    static final long NOTABLE_LAG_MILLIS = 10_000;

    final CliContext cli;
    final Console console;
    final RestoreCommand command;
    final BackupSelection selection;
    final Repository repository;
    final Catalog catalog;
    final LiveCluster cluster;
    final IndexRestore indexes;
    final SettingsRestore settings;
    final RestoreHistory history;
    final long startMillis;
    final RestorePoint point;
    final @Nullable LaterChanges later;
    final RestoreNote note;

    /** The command that continues this restore on any machine. */
    final String resume;

    /** The command that restores only the keys that the target lacks. */
    final String addMissing;

    RestoreJob(CliContext cli, RestoreCommand command, Repository repository) throws IOException {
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

    boolean changesMetadata() {
        return settings.count() > 0 || indexes.count() > 0;
    }

    static CommandFailure refusal(String reason, String remedy) {
        return new CommandFailure(ExitCodes.ERROR, reason + "; nothing was changed", remedy);
    }
}
