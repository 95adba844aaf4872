package io.gramme.cli.backup;

import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.EntrySink;
import io.gramme.backup.format.KeyId;
import io.gramme.backup.format.Repository;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.ProgressBar;
import io.gramme.common.text.Units;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that select keys and a time in a backup. */
final class BackupSelection {
    private static final long COMMIT_WAIT_SECONDS = 25;

    @Parameters(
            arity = "0..1",
            paramLabel = "BUCKET[/KEY]",
            description = "A bucket, or a key with its items and the strong key of that name.")
    @Nullable
    String name;

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Selects only the bucket's keys with this prefix.")
    @Nullable
    String prefix;

    @Option(names = "--all", description = "Selects all buckets.")
    boolean all;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "The time, such as 10:42, '2026-01-31 10:42', 2026-01-31T10:42:00Z or '15m ago'. Without an"
                    + " offset, it is in this machine's time zone.")
    @Nullable
    String at;

    @Option(names = "--latest", description = "Selects the newest state in the backup.")
    boolean latest;

    @Option(
            names = "--allow-gap",
            description =
                    "Accepts a time at which the backup was more than a minute behind, and uses the state before.")
    boolean allowGap;

    void validate() {
        require(all == (name == null), "give either a bucket, a key such as cart/alice, or --all");
        require(latest == (at == null), "give either --at TIME or --latest");
        require(name == null || !name.isEmpty(), "the name of the bucket is empty");
        require(prefix == null || !prefix.isEmpty(), "--prefix is empty; omit it to select the whole bucket");
        require(key() == null || prefix == null, "--prefix applies to a bucket, not to a key");
        require(!all || prefix == null, "--prefix applies to one bucket, not to --all");
    }

    static void require(boolean condition, String usageError) {
        if (!condition) {
            throw CommandFailure.usage(usageError);
        }
    }

    /** The bucket, or {@code null} for all. */
    @Nullable
    String bucket() {
        return name == null || key() == null ? name : KeyName.of(name).bucket();
    }

    private @Nullable String key() {
        return name == null || !name.contains("/") ? null : KeyName.of(name).key();
    }

    /** A prefix of all selected keys, or {@code null} if whole buckets are selected. */
    @Nullable
    String commonPrefix() {
        return prefix == null ? key() : prefix;
    }

    /** Tests the keys of the selected bucket. */
    KeyFilter keyFilter() {
        return new KeyFilter(Objects.requireNonNullElse(commonPrefix(), ""), key() != null);
    }

    RestorePoint point(Catalog catalog, long nowMillis) throws IOException {
        if (at == null) {
            return catalog.latest();
        }
        long atMillis = PointInTime.parse(at, nowMillis);
        awaitCommit(catalog, atMillis, nowMillis);
        try {
            return catalog.at(atMillis, allowGap);
        } catch (BackupException e) {
            boolean isLocal = PointInTime.dependsOnZone(at);
            throw isLocal
                    ? new BackupException(e.getMessage() + "; '" + at + "' was read in the time zone "
                            + PointInTime.zoneOf(System.getenv("TZ")))
                    : e;
        }
    }

    /** Reads the settings at a point, and fails if the selected bucket had been dropped by then. */
    SavedSettings settings(Repository repository, RestorePoint point) throws IOException {
        SavedSettings settings = SavedSettings.read(repository, point);
        String bucket = bucket();
        if (bucket != null && settings.isDropped(bucket)) {
            throw new CommandFailure(
                    ExitCodes.NOT_FOUND,
                    "the bucket " + bucket + " had been dropped by " + PointInTime.format(point.atMillis()),
                    "pass --at with a time before the drop; a restore also needs --into, because the name is retired");
        }
        return settings;
    }

    CommandFailure notFound(RestorePoint point) {
        return new CommandFailure(
                ExitCodes.NOT_FOUND,
                "the backup has no selected key of " + name + " at " + PointInTime.format(point.atMillis()),
                "check the name; for a deleted key, pass --at with a time before the delete");
    }

    /** Gives the agent time to commit a moment that has only just passed. */
    static void awaitCommit(Catalog catalog, long millis, long nowMillis) throws IOException {
        long ageSeconds = (nowMillis - millis) / 1_000;
        while (ageSeconds++ < COMMIT_WAIT_SECONDS && catalog.newestMark().complete() < millis) {
            Await.pause(Duration.ofSeconds(1));
        }
    }

    /** Downloads and verifies the selected entries, with a progress display. */
    void download(Console console, Repository repository, RestorePoint point, EntrySink sink) throws IOException {
        String bucket = bucket();
        Predicate<KeyId> filter = keyFilter();
        AtomicLong bytes = new AtomicLong();
        long totalKib = point.bytes() >> 10;
        try (ProgressBar bar = new ProgressBar(console, "download", "KiB")) {
            EntrySink selected = entry -> {
                if (filter.test(entry.key())) {
                    sink.accept(entry);
                }
            };
            point.read(
                    repository,
                    bucket == null ? null : ArgumentBytes.bytes(bucket),
                    selected,
                    read -> bar.show(bytes.addAndGet(read) >> 10, totalKib));
        }
    }

    /** Describes a point's times and the other regions' lag. */
    static String describe(RestorePoint point) {
        StringBuilder text = new StringBuilder("as of " + PointInTime.format(point.atMillis()) + ", complete until "
                + PointInTime.format(point.completeMillis()));
        point.regionLagMillis()
                .forEach((region, lag) -> text.append(
                        "; writes from " + region + " were a further " + Units.formatMillis(lag) + " behind"));
        return text.toString();
    }
}
