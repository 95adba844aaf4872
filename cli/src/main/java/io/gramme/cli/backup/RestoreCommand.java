package io.gramme.cli.backup;

import static io.gramme.cli.backup.BackupSelection.require;

import io.gramme.cli.api.CliContext;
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
                    + " an interrupted restore, repeat the command with the times that it printed. Exits with 1 if a key was not restored."
        })
final class RestoreCommand implements Callable<Integer> {
    /** The options that another command needs to reach the same backup and cluster. The token is never printed. */
    private static final List<String> CONNECTION_OPTIONS = List.of(
            "--from",
            "--key-file",
            "--s3-endpoint",
            "--s3-region",
            "--s3-credentials",
            "--aws-roles",
            "--endpoints",
            "--admin",
            "--profile",
            "--ca",
            "--cert",
            "--key");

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
            description = "With --in-place, spares keys that changed after this time, which is after the accident.")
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

    @Option(names = "--shift-ttl", description = "Gives expiring values the lifetime that they had left at that time.")
    boolean shiftTtl;

    @Option(
            names = "--tokens",
            description = "With --all, also restores the access tokens, with their newest revocations.")
    boolean tokens;

    @Option(
            names = "--no-undo",
            description = "With --in-place, does not wait until the backup has the state that will be overwritten.")
    boolean noUndo;

    @Mixin
    BackupOptions backup = new BackupOptions();

    RestoreCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        selection.validate();
        if (selection.all) {
            require(
                    !inPlace && into == null,
                    "--all restores into an empty cluster, and takes neither --in-place nor --into");
        } else {
            require(inPlace == (into == null), "give either --in-place or --into BUCKET");
            require(!tokens, "--tokens applies only to --all");
        }
        require(
                into == null || (!into.isEmpty() && !into.contains("/")),
                "--into takes the name of a bucket, not '" + into + "'");
        require(inPlace || (until == null && !noUndo), "--until and --no-undo apply only to --in-place");
        require(!strong || !noStrong, "give either --strong or --no-strong");
        return backup.withRepository(cli, repository -> new Restore(cli, this, repository).run());
    }

    /** The bucket into which a saved bucket is restored. */
    String targetOf(String bucket) {
        return into == null ? bucket : into;
    }

    /** The command that restores the same selection in place, to another time. */
    String commandFor(long atMillis) {
        StringBuilder line = new StringBuilder("gramme backup restore --in-place --at " + PointInTime.format(atMillis));
        line.append(strong ? " --strong" : noStrong ? " --no-strong" : "");
        line.append(selection.prefix == null ? "" : ShellQuoting.formatOption("--prefix", selection.prefix));
        for (String option : CONNECTION_OPTIONS) {
            Object value = Objects.requireNonNull(spec).findOption(option).getValue();
            if (value instanceof Boolean isSet) {
                line.append(isSet ? " " + option : "");
            } else if (value != null) {
                List<?> values = value instanceof List<?> list ? list : List.of(value);
                values.forEach(each -> line.append(ShellQuoting.formatOption(option, each.toString())));
            }
        }
        String name = String.valueOf(selection.name);
        return line + (name.startsWith("-") ? " -- " : " ") + ShellQuoting.quoteIfNeeded(name);
    }
}
