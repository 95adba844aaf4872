package io.gramme.cli.backup;

import static io.gramme.cli.backup.BackupSelection.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.catalog.Catalog;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of {@code gramme backup restore}; {@link Restore} does the work. */
@Command(
        name = "restore",
        description = {
            "Restores a key, a prefix, a bucket or everything to its state at an earlier time.",
            "Verifies the backup, shows what will change and asks before it writes. Locks are never restored. To resume"
                    + " an interrupted restore, run the command that it printed. Exits with 1 if a key was not restored."
        })
final class RestoreCommand implements Callable<Integer> {
    private static final List<String> SELECTION_OPTIONS = List.of("--prefix", "--strong", "--no-strong");
    private static final List<String> MODE_OPTIONS =
            List.of("--all", "--in-place", "--into", "--shift-ttl", "--tokens", "--no-undo");

    /** The options that another command needs to reach the same cluster. The token is never printed. */
    private static final List<String> CLUSTER_OPTIONS =
            List.of("--endpoints", "--admin", "--profile", "--ca", "--cert", "--key");

    private final CliContext cli;

    @Spec
    @Nullable
    CommandSpec spec;

    @Mixin
    BackupSelection selection = new BackupSelection();

    @Option(
            names = "--in-place",
            description = "Overwrites the selected keys, and deletes those that did not exist at that time. A whole"
                    + " bucket also gets its settings and missing indexes back.")
    boolean inPlace;

    @Option(names = "--into", paramLabel = "BUCKET", description = "Restores into this empty bucket.")
    @Nullable
    String into;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "With --in-place, leaves keys that changed after this time as they are. Pass the"
                    + " time at which the mistake ended, to keep the writes made since.")
    @Nullable
    String until;

    @Option(names = "--dry-run", description = "Only shows what would change; with -v, it names the keys.")
    boolean dryRun;

    @Option(
            names = "--strong",
            description = "With --in-place, also restores strong keys, whose counters may then repeat numbers.")
    boolean strong;

    @Option(names = "--no-strong", description = "Leaves strong keys out.")
    boolean noStrong;

    @Option(
            names = "--shift-ttl",
            description = "Gives each expiring value the lifetime that it had left at the selected time,"
                    + " counted from when the restore writes it. By default, values keep their expiry times.")
    boolean shiftTtl;

    @Option(
            names = "--tokens",
            description = "With --all or alone, restores the access tokens, with their newest revocations.")
    boolean tokens;

    @Option(
            names = "--no-undo",
            description = "With --in-place, does not wait until the backup has the state that will be overwritten.")
    boolean noUndo;

    @Option(
            names = "--resume",
            paramLabel = "ID",
            description = "Continues the restore that printed this id, on any machine, even if the target has keys.")
    @Nullable
    String resume;

    @Mixin
    BackupOptions backup = new BackupOptions();

    RestoreCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        if (tokens && selection.name == null && !selection.all) {
            require(
                    selection.at == null
                            && formatOptions(SELECTION_OPTIONS).isEmpty()
                            && until == null
                            && resume == null
                            && formatOptions(MODE_OPTIONS).equals(" --tokens"),
                    "--tokens alone restores the newest tokens, and takes no time and no option for keys");
            return backup.withRepository(
                    cli,
                    repository ->
                            restoreOnlyTokens(new LiveCluster(cli), AccessRestore.readTokens(new Catalog(repository))));
        }
        selection.validate();
        if (selection.all) {
            require(
                    !inPlace && into == null,
                    "--all restores into an empty cluster, and takes neither --in-place nor --into");
        } else {
            require(inPlace == (into == null), "give either --in-place or --into BUCKET");
            require(!tokens, "--tokens applies only to --all, or alone");
        }
        require(
                into == null || (!into.isEmpty() && !into.contains("/")),
                "--into takes the name of a bucket, not '" + into + "'");
        require(inPlace || (until == null && !noUndo), "--until and --no-undo apply only to --in-place");
        require(!strong || !noStrong, "give either --strong or --no-strong");
        return backup.withRepository(cli, repository -> new Restore(new RestoreJob(cli, this, repository)).run());
    }

    /** The bucket into which a saved bucket is restored. */
    String targetOf(String bucket) {
        return into == null ? bucket : into;
    }

    void confirm() {
        ConfirmationPrompt.get(
                cli, "this writes to the cluster at " + cli.baseUris().get(0), "restore?", "to restore");
    }

    int restoreOnlyTokens(LiveCluster cluster, JsonNode saved) {
        if (!dryRun) {
            confirm();
            cluster.mergeTokens(saved);
        }
        cli.console().reportSuccess("the saved access tokens " + (dryRun ? "would be merged" : "are merged"));
        return ExitCodes.OK;
    }

    String tokensCommand() {
        return "gramme backup restore --tokens" + connectionOptions();
    }

    /** This command with absolute times and a {@link ResumeToken}. */
    String resumeCommand(String times, String token) {
        return commandWith(formatOptions(MODE_OPTIONS) + " " + times
                + (selection.allowGap && !times.endsWith("--allow-gap") ? " --allow-gap" : "")
                + " --resume " + token);
    }

    /** The command that reverts the changes of the same selection between two times, and spares later ones. */
    String undoCommand(long startMillis, long endMillis) {
        return commandWith(
                " --in-place --at " + PointInTime.format(startMillis) + " --until " + PointInTime.format(endMillis));
    }

    private String commandWith(String options) {
        String name = selection.name;
        return "gramme backup restore" + options + formatOptions(SELECTION_OPTIONS) + connectionOptions()
                + (name == null ? "" : (name.startsWith("-") ? " -- " : " ") + ShellQuoting.quoteIfNeeded(name));
    }

    private String connectionOptions() {
        return StoreOptions.toCliArguments(backup.settings) + formatOptions(CLUSTER_OPTIONS);
    }

    /** Those of the named options that this command has. */
    private String formatOptions(List<String> names) {
        StringBuilder line = new StringBuilder();
        for (String option : names) {
            Object value = Objects.requireNonNull(spec).findOption(option).getValue();
            if (value instanceof Boolean isSet) {
                line.append(isSet ? " " + option : "");
            } else if (value != null) {
                List<?> values = value instanceof List<?> list ? list : List.of(value);
                values.forEach(each -> line.append(ShellQuoting.formatOption(option, each.toString())));
            }
        }
        return line.toString();
    }
}
