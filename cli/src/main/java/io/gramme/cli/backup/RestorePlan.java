package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.format.KeyId;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.Spill;
import io.gramme.cli.data.JsonNames;
import io.gramme.cli.importer.ScratchTable;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.Json;
import java.io.Closeable;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a restore, and their counts. Each changed key has a list of batch operations, of which the first is
 * conditional on the listed state and the others add siblings. They are kept in a temporary file until
 * the writing begins.
 */
final class RestorePlan implements Closeable {
    /** The first columns of the {@link ScratchTable} from which a plan is made. */
    static final int SAVED = 0;

    static final int LIVE = 1;

    /**
     * The inputs of the plan, apart from the keys' states.
     *
     * @param atMillis the time of the saved state
     * @param later the changes to spare
     * @param keepsKeys whether the target's keys stay as they are, without being conflicts
     * @param shiftMillis moves the saved expiry times to the start of the first run; each write moves them further
     * @param newFence replaces every fence that is not 0, unless it is 0 itself
     * @param majority the owners that must store each write
     */
    record Rules(
            RestoreCommand command,
            SavedSettings settings,
            long atMillis,
            @Nullable LaterChanges later,
            boolean keepsKeys,
            long nowMillis,
            long shiftMillis,
            long newFence,
            int majority,
            Supplier<LiveCluster.RecordLimit> recordLimit) {}

    private final Rules rules;
    private final Console console;
    private final Spill shrinking = new Spill();
    private final Spill growing = new Spill();
    private final Map<RestoreAction, Long> counts = new EnumMap<>(RestoreAction.class);
    private @Nullable ObjIntConsumer<ArrayNode> sink;
    long expiredKeys;
    long changedKeys;
    long changedStrongKeys;

    /** The time of the last write among the target's keys that have their saved state. */
    long lastRestoredMillis;

    /** The keys whose conflict is known before any write. */
    long refusedKeys;

    /** Those of them whose saved siblings do not fit into a record. */
    long oversizedKeys;

    /** The members whose unknown limit has caused a conflict, or an empty string. */
    String awaitedMembers = "";

    RestorePlan(Rules rules, Console console) {
        this.rules = rules;
        this.console = console;
    }

    void add(KeyId key, Map<Integer, byte[]> row) throws IOException {
        JsonNode savedLine = StoredValue.parseLine(row.get(SAVED));
        JsonNode liveLine = StoredValue.parseLine(row.get(LIVE));
        String siblings = rules.settings.siblings(key);
        List<StoredValue> atTheTime = StoredValue.visible(savedLine, siblings, rules.atMillis);
        List<StoredValue> saved = atTheTime.stream()
                .map(value -> value.expiringLater(rules.shiftMillis))
                .filter(value ->
                        rules.command.shiftTtl || value.expiryMillis() == 0 || value.expiryMillis() > rules.nowMillis)
                .toList();
        List<StoredValue> live = StoredValue.visible(liveLine, siblings, rules.nowMillis).stream()
                .map(value -> beforeItsWrite(value, saved))
                .toList();
        expiredKeys += saved.size() < atTheTime.size() ? 1 : 0;
        // A merge bucket shows siblings as one value, which cannot be compared with them.
        boolean mayOverwrite = rules.command.inPlace
                || (!rules.keepsKeys && siblings.equals(DocumentSupport.MERGE) && saved.size() > 1);
        RestoreAction action = rules.later == null
                ? RestoreAction.decide(saved, mayOverwrite ? null : List.of(), live, false)
                : rules.later.decide(key, row, saved, live, rules);
        boolean overwrites = action == RestoreAction.REPLACE || action == RestoreAction.DELETE;
        if (overwrites && refuseIfTooLarge(key, saved, live)) {
            return;
        }
        if (action == RestoreAction.KEEP) {
            lastRestoredMillis = Math.max(lastRestoredMillis, StoredValue.lastModifiedMillis(liveLine));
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
            if (sink == null) {
                (saved.isEmpty() || bytesOf(saved) < bytesOf(live) ? shrinking : growing).add(Json.bytes(operations));
            } else {
                sink.accept(operations, row.getOrDefault(SAVED, new byte[0]).length);
            }
            changedKeys++;
            changedStrongKeys += key.strong() ? 1 : 0;
        }
    }

    /** The first write of an overwrite removes the live siblings, so the later ones must not fail for their size. */
    private boolean refuseIfTooLarge(KeyId key, List<StoredValue> saved, List<StoredValue> live) {
        LiveCluster.RecordLimit limit = rules.recordLimit.get();
        if (StoredValue.mayExceed(saved, limit.bytes())) {
            oversizedKeys++;
            refuse(
                    key,
                    "its saved siblings exceed the largest record (" + limit.bytes()
                            + " bytes), so it is left as it is");
        } else if (StoredValue.mayExceed(live, limit.bytes())) {
            refuse(key, "its live siblings exceed the largest record, so it is left as it is; run gramme resolve");
        } else if (!limit.silentMembers().isEmpty()
                && (StoredValue.mayExceed(saved, LiveCluster.COMMON_RECORD_BYTES)
                        || StoredValue.mayExceed(live, LiveCluster.COMMON_RECORD_BYTES))) {
            awaitedMembers = String.join(", ", limit.silentMembers());
            refuse(
                    key,
                    "its siblings may not fit on every member (no response from " + awaitedMembers
                            + "), so it is left as it is");
        } else {
            return false;
        }
        return true;
    }

    private static long bytesOf(List<StoredValue> values) {
        return values.stream().mapToLong(value -> value.bytes().remaining()).sum();
    }

    /** Returns the saved value whose lifetime an interrupted run has shifted to that of a live one, or the live one. */
    private StoredValue beforeItsWrite(StoredValue live, List<StoredValue> saved) {
        long maxDelayMillis = rules.command.shiftTtl ? rules.nowMillis - rules.atMillis - rules.shiftMillis : 0;
        for (StoredValue value : saved) {
            long delayMillis = live.expiryMillis() - value.expiryMillis();
            if (delayMillis > 0
                    && delayMillis <= maxDelayMillis
                    && value.expiringLater(delayMillis).equals(live)) {
                return value;
            }
        }
        return live;
    }

    private void count(KeyId key, RestoreAction action, boolean isSaved) {
        counts.merge(action, 1L, Long::sum);
        if (action == RestoreAction.SPARE && isSaved && !rules.command.inPlace && !rules.keepsKeys) {
            refuse(key, "the key already has another value");
        } else if (action != RestoreAction.KEEP && console.isVerbose()) {
            console.detail(action.name().toLowerCase(Locale.ROOT) + " " + LiveCluster.describe(targetOf(key)));
        }
    }

    private void refuse(KeyId key, String reason) {
        refusedKeys++;
        console.warn("conflict: " + LiveCluster.describe(targetOf(key)) + ": " + reason);
    }

    private KeyName targetOf(KeyId key) {
        KeyName saved = KeyName.of(key);
        return saved.withBucket(rules.command.targetOf(saved.bucket()));
    }

    long count(RestoreAction action) {
        return counts.getOrDefault(action, 0L);
    }

    /** Whether a key of the target differs from its saved state. */
    boolean differs() {
        return refusedKeys > 0 || counts.size() > (counts.containsKey(RestoreAction.KEEP) ? 1 : 0);
    }

    private ArrayNode operations(KeyId key, List<StoredValue> values, long fence) {
        ObjectNode common =
                Json.object().put("op", values.isEmpty() ? "delete" : "put").put("restore", true);
        JsonNames.put(common, targetOf(key));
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

    /**
     * Passes on the changes that are planned, and from now on each further one. Those that shrink a key go first, to make
     * room in a bucket with a quota.
     *
     * @param elapsedMillis the time since the first run began, by which shifted lifetimes begin later
     */
    void writeTo(RestoreWriter writer, LongSupplier elapsedMillis) throws IOException {
        ObjIntConsumer<ArrayNode> write = (operations, bytes) -> {
            if (rules.command.shiftTtl) {
                operations.forEach(
                        operation -> StoredValue.postponeExpiry((ObjectNode) operation, elapsedMillis.getAsLong()));
            }
            writer.add(operations, bytes);
        };
        Spill.Reader writePlanned = fields -> write.accept((ArrayNode) Json.read(fields[0]), fields[0].length);
        shrinking.forEach(writePlanned);
        writer.awaitWritten();
        growing.forEach(writePlanned);
        sink = write;
    }

    /** The counts, by their names in the output. */
    ObjectNode counts() {
        ObjectNode json = Json.object();
        for (RestoreAction action : RestoreAction.values()) {
            json.put(action.label, count(action));
        }
        return json.put("expired", expiredKeys);
    }

    @Override
    public void close() throws IOException {
        try (shrinking) {
            growing.close();
        }
    }
}
