package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.KeyId;
import io.gramme.backup.format.Repository;
import io.gramme.cli.api.BucketPolicies;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.JsonNames;
import io.gramme.cli.importer.ScratchTable;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares a backup with the cluster's ordinary lists, in both directions. It takes the newest saved state, lists the
 * buckets, and waits until the backup covers the end of the listing. A key without an event since that state has not
 * changed meanwhile, so both sides must agree on it.
 */
final class LiveComparison {
    private static final int MAX_REPORTED_KEYS = 20;

    // The columns of the table.
    private static final int SAVED = 0;
    private static final int LIVE = 1;
    private static final int CHANGED = 2;

    private final List<String> examples = new ArrayList<>();
    private final long maxRecordBytes;
    private long compared;
    private long skipped;
    private long different;

    /**
     * The outcome of a comparison.
     *
     * @param skipped the keys that changed during the comparison, whose saved form cannot be compared, or whose bucket is
     *     closed or dropped
     * @param examples the first of the different keys, each with the kind of difference
     */
    record Result(long compared, long skipped, long different, List<String> examples) {
        /** Reports the outcome, and fails if a key differs. */
        void requireEqual(Console console) {
            console.note("keys compared with the cluster: " + compared + ", skipped: " + skipped);
            examples.forEach(console::warn);
            if (different > 0) {
                throw new CommandFailure(
                        ExitCodes.ERROR,
                        "keys that differ between the backup and the cluster: " + different,
                        "check gramme cluster health and verify again; if they still differ, start a backup in a new location");
            }
        }
    }

    private LiveComparison(long maxRecordBytes) {
        this.maxRecordBytes = maxRecordBytes;
    }

    static Result run(CliContext cli, Repository repository) throws IOException {
        LiveCluster cluster = new LiveCluster(cli);
        repository.requireCluster(cluster.id());
        RestorePoint before = new Catalog(repository).latest();
        Set<String> buckets = new TreeSet<>();
        Set<String> unlistable = new TreeSet<>();
        for (JsonNode bucket : cluster.source().path("buckets")) {
            boolean isOpen = BucketPolicies.stateOf(bucket.path("settings")).equals(BucketPolicies.OPEN);
            (isOpen ? buckets : unlistable).add(String.valueOf(JsonNames.get(bucket, "bucket")));
        }
        try (ScratchTable table = new ScratchTable()) {
            new BackupSelection().download(cli.console(), repository, before, entry -> {
                buckets.add(KeyName.text(entry.key().bucket()));
                table.put(SAVED, entry.key(), entry.line());
            });
            buckets.removeAll(unlistable);
            for (String bucket : buckets) {
                cluster.list(bucket, null, true, (key, line) -> table.put(LIVE, key.toId(), line));
            }
            RestorePoint after = cluster.awaitBackup(repository, "see gramme backup status, or verify without --live");
            RestorePoint changes = after.since(before);
            if (changes == null) {
                throw new CommandFailure(
                        ExitCodes.UNAVAILABLE,
                        "the backup changed to another generation or agent during the comparison",
                        "run the same command again");
            }
            changes.read(repository, null, entry -> table.put(CHANGED, entry.key(), new byte[0]), bytes -> {});
            SavedSettings settings = SavedSettings.read(repository, after);
            SavedSettings earlier = SavedSettings.read(repository, before);
            LiveComparison comparison = new LiveComparison(cluster.maxRecordBytes());
            table.drain((key, row) -> {
                if (row.containsKey(CHANGED)
                        || unlistable.contains(KeyName.text(key.bucket()))
                        || !settings.siblings(key).equals(earlier.siblings(key))) {
                    comparison.skipped++;
                } else {
                    comparison.compare(
                            key,
                            row,
                            settings.siblings(key),
                            after.atMillis() + Duration.ofMinutes(1).toMillis());
                }
            });
            return new Result(comparison.compared, comparison.skipped, comparison.different, comparison.examples);
        }
    }

    /** @param atMillis values that expire before this time are ignored, because a node may have considered them expired */
    private void compare(KeyId key, Map<Integer, byte[]> row, String siblings, long atMillis) throws IOException {
        JsonNode savedLine = StoredValue.parseLine(row.get(SAVED));
        List<StoredValue> saved = StoredValue.visible(savedLine, siblings, atMillis);
        List<StoredValue> live = StoredValue.visible(StoredValue.parseLine(row.get(LIVE)), siblings, atMillis);
        JsonNode savedSiblings = savedLine.path("siblings");
        if (StoredValue.same(saved, live)) {
            compared += saved.isEmpty() ? 0 : 1;
        } else if (siblings.equals(DocumentSupport.MERGE)
                && !live.isEmpty()
                && (savedSiblings.size() > 1 || savedSiblings.path(0).has("expires"))) {
            // A merge bucket shows siblings as one value, and a document's fields can expire without an event.
            skipped++;
        } else if (StoredValue.mayExceed(saved, maxRecordBytes)
                && !live.isEmpty()
                && StoredValue.includes(saved, live)) {
            // The backup has the siblings of all owners, and a list only those of a majority.
            skipped++;
        } else {
            compared++;
            if (different++ < MAX_REPORTED_KEYS) {
                String kind =
                        saved.isEmpty() ? "missing in the backup" : live.isEmpty() ? "only in the backup" : "differs";
                examples.add(LiveCluster.describe(KeyName.of(key)) + ": " + kind);
            }
        }
    }
}
