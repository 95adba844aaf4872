package io.gramme.cli.backup;

import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.format.Repository;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.command.CommandFailure;
import io.gramme.common.text.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that {@code start} and {@code run} share. */
final class AgentOptions {
    static final String FOREVER = "forever";

    @Parameters(
            paramLabel = "LOCATION",
            arity = "0..1",
            description = "s3://BUCKET/PREFIX or a directory (default: as saved by gramme backup start).")
    @Nullable
    String location;

    @Option(
            names = "--keep",
            paramLabel = "TIME",
            description = "The period that stays restorable, such as 14d, or forever (default: as saved by gramme"
                    + " backup start, which chooses 14d for a new backup).")
    @Nullable
    String keep;

    @Mixin
    StoreOptions store = new StoreOptions();

    Map<String, String> given() {
        Map<String, String> settings = store.given(location);
        if (keep != null) {
            long millis = keepMillis(keep);
            settings.put(StoreOptions.KEEP, millis == AgentSettings.FOREVER ? FOREVER : Units.formatMillis(millis));
        }
        return settings;
    }

    static long keepMillis(String text) {
        if (text.matches("[^a-zA-Z]+M\\s*")) {
            throw CommandFailure.usage(
                    "--keep " + text.strip() + " could mean months or minutes",
                    "give days, such as 180d, or write minutes as min");
        }
        String reason = "it would keep nothing";
        try {
            long millis = text.strip().equalsIgnoreCase(FOREVER) ? AgentSettings.FOREVER : Units.parseMillis(text);
            if (millis > 0) {
                return millis;
            }
        } catch (IllegalArgumentException e) {
            reason = e.getMessage();
        }
        throw CommandFailure.usage(
                "--keep " + text + " is invalid: " + reason, "give a period such as 14d, or forever");
    }

    /**
     * Shows what a shorter retention deletes, and asks on a terminal.
     *
     * @param previous {@code null} if the backup's retention is not known on this machine
     */
    static void confirmKeep(CliContext cli, Repository repository, @Nullable String previous, String keep)
            throws IOException {
        long millis = keepMillis(keep);
        if (millis >= (previous == null ? AgentSettings.FOREVER : keepMillis(previous))) {
            return;
        }
        long fromMillis = new Catalog(repository).oldestMillis();
        long untilMillis = System.currentTimeMillis() - millis;
        if (previous != null || fromMillis < untilMillis) {
            String loss = fromMillis < untilMillis
                    ? "the agent may delete the restorable times from " + BackupReport.formatTime(fromMillis) + " to "
                            + BackupReport.formatTime(untilMillis)
                    : "no restorable time is that old yet";
            ConfirmationPrompt.getOnTerminal(
                    cli,
                    (previous == null ? "--keep is " : "--keep falls from " + previous + " to ") + keep + "; " + loss,
                    "keep only " + keep + "?",
                    "to keep only " + keep);
        }
    }

    static void requireKeyOutside(String location, Path keyFile) throws IOException {
        if (!StoreOptions.isS3(location) && resolveLinks(keyFile).startsWith(resolveLinks(Path.of(location)))) {
            throw CommandFailure.usage(
                    "the key file " + keyFile + " is inside the backup, where it would protect nothing",
                    "pass --key-file with a path outside " + location);
        }
    }

    /** Resolves the part of an absolute path that exists. */
    private static Path resolveLinks(Path path) throws IOException {
        Path parent = path.getParent();
        return parent == null || Files.exists(path)
                ? path.toRealPath()
                : resolveLinks(parent).resolve(path.getFileName());
    }
}
