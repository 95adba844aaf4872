package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.KeyId;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.data.JsonNames;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.Json;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a restore, and their counts. Each changed key has a list of batch operations, of which the first is
 * conditional on the listed state and the others add siblings. They are kept in a temporary file.
 */
final class RestorePlan implements Closeable {
    /**
     * The inputs of the plan, apart from the keys' states.
     *
     * @param atMillis the time of the saved state
     * @param untilMillis a key that was written after this time is spared
     * @param shiftMillis is added to every saved expiry time
     * @param newFence replaces every fence that is not 0, unless it is 0 itself
     * @param majority the owners that must store each write
     */
    record Rules(
            RestoreCommand command,
            SavedSettings settings,
            long atMillis,
            long untilMillis,
            long nowMillis,
            long shiftMillis,
            long newFence,
            int majority) {}

    private final Rules rules;
    private final Console console;
    private final Spill changes = new Spill(BackupKey.generate());
    private final Map<RestoreAction, Long> counts = new EnumMap<>(RestoreAction.class);
    long expiredKeys;
    long changedKeys;
    long changedStrongKeys;

    /** The keys of a new target that another client has written since an interrupted run. */
    long occupiedKeys;

    RestorePlan(Rules rules, Console console) {
        this.rules = rules;
        this.console = console;
    }

    void add(KeyId key, Map<ScratchTable.Column, byte[]> row) throws IOException {
        JsonNode savedLine = StoredValue.parseLine(row.get(ScratchTable.Column.SAVED));
        JsonNode liveLine = StoredValue.parseLine(row.get(ScratchTable.Column.LIVE));
        String siblings = rules.settings.siblings(key);
        List<StoredValue> atTheTime = StoredValue.visible(savedLine, siblings, rules.atMillis);
        List<StoredValue> saved = atTheTime.stream()
                .map(value -> value.expiringLater(rules.shiftMillis))
                .filter(value -> value.expiryMillis() == 0 || value.expiryMillis() > rules.nowMillis)
                .toList();
        List<StoredValue> live = StoredValue.visible(liveLine, siblings, rules.nowMillis);
        expiredKeys += saved.size() < atTheTime.size() ? 1 : 0;
        boolean isMerge = siblings.equals(DocumentSupport.MERGE);
        // A merge bucket shows siblings as one value, which cannot be compared with them.
        boolean mayOverwrite = rules.command.inPlace ? rules.command.until == null : isMerge && saved.size() > 1;
        JsonNode untilLine = StoredValue.parseLine(row.get(ScratchTable.Column.LATER));
        RestoreAction action = RestoreAction.decide(
                saved,
                mayOverwrite ? null : StoredValue.visible(untilLine, siblings, rules.nowMillis),
                live,
                row.containsKey(ScratchTable.Column.CHANGED));
        if (action != RestoreAction.KEEP && StoredValue.lastModifiedMillis(untilLine) > rules.untilMillis) {
            action = RestoreAction.SPARE;
        }
        long fence = savedLine.path("fence").asLong();
        boolean isAbsent = saved.isEmpty() && live.isEmpty();
        if (!isAbsent) {
            count(key, action, !saved.isEmpty());
        }
        boolean raisesFence = isAbsent && fence != 0 && rules.newFence != 0;
        if (raisesFence || (action != RestoreAction.KEEP && action != RestoreAction.SPARE)) {
            ArrayNode operations = operations(key, saved, fence == 0 ? 0 : Math.max(fence, rules.newFence));
            ObjectNode first = (ObjectNode) operations.get(0);
            addCondition(first, live.isEmpty() ? null : liveLine);
            if (saved.size() == 1 && savedLine.path("document").asBoolean()) {
                first.put("document", true);
            }
            changes.add(Json.compact(operations).getBytes(StandardCharsets.UTF_8));
            changedKeys++;
            changedStrongKeys += key.strong() ? 1 : 0;
        }
    }

    private void count(KeyId key, RestoreAction action, boolean isSaved) {
        counts.merge(action, 1L, Long::sum);
        if (action == RestoreAction.SPARE && isSaved && !rules.command.inPlace) {
            occupiedKeys++;
            console.warn("conflict: " + LiveCluster.describe(key) + ": the key already has another value");
        } else if (action != RestoreAction.KEEP && console.isVerbose()) {
            console.detail(action.name().toLowerCase(Locale.ROOT) + " " + LiveCluster.describe(key));
        }
    }

    private ArrayNode operations(KeyId key, List<StoredValue> values, long fence) {
        ObjectNode common =
                Json.object().put("op", values.isEmpty() ? "delete" : "put").put("restore", true);
        JsonNames.put(common, "bucket", rules.command.targetOf(LiveCluster.text(key.bucket())));
        JsonNames.put(common, "key", LiveCluster.text(key.key()));
        if (key.sort() != null) {
            JsonNames.put(common, "sort", LiveCluster.text(key.sort()));
        }
        if (!key.strong()) {
            common.put("pw", rules.majority);
        } else if (fence == 0) {
            common.put("strong", true);
        } else {
            common.put("strong", true).put("fence", fence);
        }
        ArrayNode operations = Json.array();
        values.forEach(value -> operations.add(value.addTo(common.deepCopy())));
        return values.isEmpty() ? operations.add(common) : operations;
    }

    private static void addCondition(ObjectNode operation, @Nullable JsonNode live) {
        if (live == null) {
            operation.put("ifNoneMatch", "*");
            return;
        }
        operation.set("ifMatch", live.path("etag"));
        if (!operation.has("strong")) {
            operation.set("context", live.path("context"));
        }
    }

    /** Passes each changed key's operations to the writer. */
    void writeTo(RestoreWriter writer) throws IOException {
        changes.forEach(fields -> writer.add(fields[0]));
    }

    /** The counts, by their names in the output. */
    ObjectNode counts() {
        ObjectNode json = Json.object();
        for (RestoreAction action : RestoreAction.values()) {
            json.put(action.label, counts.getOrDefault(action, 0L));
        }
        return json.put("expired", expiredKeys);
    }

    @Override
    public void close() throws IOException {
        changes.close();
    }
}
