package io.gramme.cli.backup;

import static io.gramme.cli.backup.StoreOptions.KEY_FILE;
import static io.gramme.cli.backup.StoreOptions.LOCATION;

import io.gramme.backup.Stores;
import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.Repository;
import io.gramme.backup.store.ObjectStore;
import io.gramme.backup.store.StoreRefusedException;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.SavedBackup;
import io.gramme.common.text.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the commands that read a backup. */
final class BackupOptions {
    /** The store's timeout for commands that read little, or that a monitor runs. */
    static final Duration SHORT_TIMEOUT = Duration.ofSeconds(30);

    private static final int DOWNLOAD_THREADS = 8;

    @Option(
            names = "--from",
            paramLabel = "LOCATION",
            description = "The backup: s3://BUCKET/PREFIX or a directory (default: as saved by gramme backup start for"
                    + " this cluster).")
    @Nullable
    String from;

    @Mixin
    StoreOptions store = new StoreOptions();

    /** The given and the saved settings with which the backup was opened. */
    Map<String, String> settings = Map.of();

    /** Work on an open backup. */
    @FunctionalInterface
    interface Task<T> {
        T run(Repository repository) throws IOException;
    }

    /** Opens the backup, runs the task and closes the backup. An {@link IOException} becomes a {@link #failure}. */
    <T> T withRepository(CliContext cli, Task<T> task) {
        return withRepository(cli, Stores.DEFAULT_TIMEOUT, task);
    }

    <T> T withRepository(CliContext cli, Duration defaultTimeout, Task<T> task) {
        KeyFile.requireNotInTlsOption(cli);
        Map<String, String> given = store.given(from);
        settings = StoreOptions.merge(given, from == null ? savedForCluster(cli) : savedFor(given, SavedBackup.all()));
        StoreOptions.require(settings, LOCATION, "--from LOCATION");
        Path keyFile = Path.of(StoreOptions.require(settings, KEY_FILE, "--key-file"));
        ExecutorService downloads = newDownloadPool();
        try (ObjectStore objects =
                StoreOptions.openStore(settings, cli.timeoutOr(defaultTimeout), cli.console()::warn)) {
            return task.run(Repository.open(objects, KeyFile.read(keyFile), downloads));
        } catch (IOException e) {
            throw failure(e);
        } finally {
            downloads.shutdownNow();
        }
    }

    boolean isAnyGiven() {
        return !store.given(from).isEmpty();
    }

    /** A refusal exits with 1, and a failure of the store, which a retry may cure, with 5. */
    static CommandFailure failure(IOException e) {
        boolean isRefusal = Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                .anyMatch(StoreRefusedException.class::isInstance);
        return new CommandFailure(
                isRefusal || e instanceof BackupException ? ExitCodes.ERROR : ExitCodes.UNAVAILABLE,
                FileErrors.describe(e));
    }

    /** The settings of the first candidate that has the given location, or of the first if none was given. */
    static Map<String, String> savedFor(Map<String, String> given, Stream<SavedBackup> candidates) {
        return candidates
                .flatMap(SavedBackup::settingsOfAllLocations)
                .filter(saved ->
                        !given.containsKey(LOCATION) || given.get(LOCATION).equals(saved.get(LOCATION)))
                .findFirst()
                .orElse(Map.of());
    }

    /** The settings of the cluster that responds, or else of the last one that had the same addresses. */
    static Map<String, String> savedForCluster(CliContext cli) {
        Map<String, String> atAddress =
                savedFor(Map.of(), SavedBackup.at(cli.target().baseUris()));
        String cluster;
        try {
            cluster = cli.fetch("/v1/ring").path("cluster").asText();
        } catch (CommandFailure unknownCluster) {
            if (!atAddress.isEmpty()) {
                cli.console()
                        .note("using the backup that was last started at this address: " + atAddress.get(LOCATION));
            }
            return atAddress;
        }
        Map<String, String> saved = SavedBackup.of(cluster).settings();
        if (saved.isEmpty() && !atAddress.isEmpty()) {
            cli.console().note("an earlier cluster at this address was backed up to " + atAddress.get(LOCATION));
        }
        return saved;
    }

    static ExecutorService newDownloadPool() {
        return Executors.newFixedThreadPool(DOWNLOAD_THREADS, task -> {
            Thread thread = new Thread(task, "backup-download");
            thread.setDaemon(true);
            return thread;
        });
    }
}
