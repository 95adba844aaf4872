package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.EntrySink;
import io.gramme.backup.format.KeyId;
import io.gramme.backup.format.Repository;
import io.gramme.cli.backup.RestoreHistory.Run;
import io.gramme.cli.importer.ScratchTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Finds the changes that {@code --until} spares: those that clients made after that time. The live state alone does not
 * show them, because a key may be the same again. A key is the work of an earlier restore, not of a client, if it has
 * the value that this restore wrote, with a timestamp from while it ran.
 */
final class LaterChanges {
    /** The columns of the table: a key's state at {@code --until}. */
    private static final int UNTIL = RestorePlan.LIVE + 1;

    /** Present if a client has changed the key since. */
    private static final int CHANGED = UNTIL + 1;

    /** Present if the key changed while an earlier restore ran. */
    private static final int CHANGED_DURING_RUN = UNTIL + 2;

    /** Present if an earlier restore spared the key, so that a delete while it ran is a client's. */
    private static final int SPARED_BY_RUN = UNTIL + 3;

    /** The states that the earlier restores wrote, one column for each. */
    private static final int FIRST_RUN = UNTIL + 4;

    /** Downloads the selected entries of a point. */
    @FunctionalInterface
    interface Download {
        void read(RestorePoint point, EntrySink sink) throws IOException;
    }

    @FunctionalInterface
    private interface ChangeSink {
        void accept(KeyId key, long millis) throws IOException;
    }

    private record Earlier(Run run, RestorePoint point, SavedSettings settings) {}

    final long untilMillis;

    /** A state with the whole accident. The state at that very time could lack its end, because the feed lags. */
    final RestorePoint point;

    /** The time after which the backup may lack changes. */
    long knownUntilMillis;

    private final Catalog catalog;
    private final SavedSettings settings;
    private final List<Run> runs;
    private final List<Earlier> earlier = new ArrayList<>();

    LaterChanges(Repository repository, long untilMillis, boolean allowGap, List<Run> runs) throws IOException {
        this.untilMillis = untilMillis;
        this.runs = runs;
        this.catalog = new Catalog(repository);
        this.point = catalog.completeUntil(untilMillis, allowGap);
        this.settings = SavedSettings.read(repository, point);
        for (Run run :
                runs.stream().filter(run -> !run.endedBefore(untilMillis)).toList()) {
            try {
                RestorePoint written = catalog.at(run.atMillis(), true);
                earlier.add(new Earlier(run, written, SavedSettings.read(repository, written)));
            } catch (BackupException noLongerSaved) {
                // Its writes count as clients' writes, which are spared with a warning.
            }
        }
    }

    /** Events repeat, and a new generation copies every key, so only the time of the write itself counts. */
    void download(Download download, ScratchTable table) throws IOException {
        download.read(point, entry -> table.put(UNTIL, entry.key(), entry.line()));
        Catalog.Changes changes = catalog.changesAfter(untilMillis);
        knownUntilMillis = changes.completeMillis();
        forEachChange(
                download,
                changes,
                untilMillis,
                (key, millis) -> table.put(isDuringRun(key, millis) ? CHANGED_DURING_RUN : CHANGED, key, new byte[0]));
        for (int i = 0; i < earlier.size(); i++) {
            int column = FIRST_RUN + i;
            Run run = earlier.get(i).run;
            download.read(earlier.get(i).point, entry -> table.put(column, entry.key(), entry.line()));
            if (run.untilMillis() < untilMillis) {
                forEachChange(download, catalog.changesAfter(run.untilMillis()), run.untilMillis(), (key, millis) -> {
                    if (run.selects(key) && millis < run.startMillis() && !isDuringRun(key, millis)) {
                        table.put(SPARED_BY_RUN, key, new byte[0]);
                    }
                });
            }
        }
    }

    private boolean isDuringRun(KeyId key, long millis) {
        return runs.stream().anyMatch(run -> run.covers(key, millis));
    }

    private static void forEachChange(Download download, Catalog.Changes changes, long afterMillis, ChangeSink sink)
            throws IOException {
        for (RestorePoint generation : changes.generations()) {
            download.read(generation, entry -> {
                long millis = StoredValue.lastModifiedMillis(StoredValue.parseLine(entry.line()));
                if (millis > afterMillis) {
                    sink.accept(entry.key(), millis);
                }
            });
        }
    }

    /** Decides what happens to a key, given its row and its saved and live siblings. */
    RestoreAction decide(
            KeyId key,
            Map<Integer, byte[]> row,
            List<StoredValue> saved,
            List<StoredValue> live,
            RestorePlan.Rules rules)
            throws IOException {
        String siblings = rules.settings().siblings(key);
        long nowMillis = rules.nowMillis();
        if (!row.containsKey(CHANGED) && isRestored(key, row, siblings, live, nowMillis)) {
            return RestoreAction.decide(saved, null, live, false);
        }
        JsonNode line = StoredValue.parseLine(row.get(UNTIL));
        boolean isChanged = row.containsKey(CHANGED) || row.containsKey(CHANGED_DURING_RUN);
        RestoreAction action =
                RestoreAction.decide(saved, StoredValue.visible(line, siblings, nowMillis), live, isChanged);
        return action != RestoreAction.KEEP && StoredValue.lastModifiedMillis(line) > untilMillis
                ? RestoreAction.SPARE
                : action;
    }

    private boolean isRestored(
            KeyId key, Map<Integer, byte[]> row, String siblings, List<StoredValue> live, long nowMillis)
            throws IOException {
        long liveMillis = StoredValue.lastModifiedMillis(StoredValue.parseLine(row.get(RestorePlan.LIVE)));
        // A run may have shifted the expiry times, and values may have expired before or after it.
        List<StoredValue> present = StoredValue.withoutExpiry(live);
        for (int i = 0; i < earlier.size(); i++) {
            Run run = earlier.get(i).run;
            JsonNode line = StoredValue.parseLine(row.get(FIRST_RUN + i));
            List<StoredValue> saved = StoredValue.withoutExpiry(StoredValue.visible(line, siblings, run.atMillis()));
            List<StoredValue> lasting = StoredValue.withoutExpiry(StoredValue.visible(line, siblings, nowMillis));
            if (run.selects(key)
                    && StoredValue.includes(saved, present)
                    && StoredValue.includes(present, lasting)
                    && (live.isEmpty() ? !row.containsKey(SPARED_BY_RUN) : run.covers(key, liveMillis))) {
                return true;
            }
        }
        return false;
    }

    /** Whether someone other than a restore has changed a bucket's settings since {@code --until}. */
    boolean sparesSettings(String bucket, JsonNode live) {
        return !settings.of(bucket).equals(live)
                && earlier.stream()
                        .noneMatch(each -> each.run.keys().prefix().isEmpty()
                                && each.settings.of(bucket).equals(live));
    }
}
