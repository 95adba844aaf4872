package io.gramme.chaos.oracle;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares a node's name index with its live keys. Exactly the keys without the tombstone flag must have names; plain
 * keys may lack them until the fill is complete. A scan may jump over the name of a key only if all of its values have
 * expired. Keys with an uncommitted write and partitions with an unreadable index are inconclusive.
 */
public final class NameIndexAudit {
    private static final NameRange ALL_NAMES = new NameRange(new byte[0], new byte[] {(byte) 0xff}, false);

    private final Oracle oracle;
    private final boolean hasBitRot;
    private final Runnable onJump;

    /**
     * @param hasBitRot whether bits may flip; a group that cannot read the fill's progress stops updating its plain
     *     names
     * @param onJump called when a scan skips a range of expired names
     */
    public NameIndexAudit(Oracle oracle, boolean hasBitRot, Runnable onJump) {
        this.oracle = oracle;
        this.hasBitRot = hasBitRot;
        this.onJump = onJump;
    }

    /** Whether the node has opened its store, and some of its plain keys may still lack names. */
    public static boolean isNameIndexIncomplete(RunningNode node) {
        return partitions(node).anyMatch(partition -> {
            RecordStore records = records(node, partition);
            return records != null && !records.storage().names().hasIndexedPlainKeys(partition);
        });
    }

    /** Audits all partitions of a node, whether or not it owns them. */
    public void check(RunningNode node, boolean reverse) {
        partitions(node).forEach(partition -> {
            RecordStore records = records(node, partition);
            if (records != null) {
                check(node, records, partition, reverse ? ALL_NAMES.reversed() : ALL_NAMES);
            }
        });
    }

    private static IntStream partitions(RunningNode node) {
        Ring ring = node.ring();
        return IntStream.range(0, ring == null ? 0 : ring.shape().partitions().count());
    }

    private static @Nullable RecordStore records(RunningNode node, int partition) {
        return node.records(new Shards(node.loops().size()).of(partition));
    }

    private void check(RunningNode node, RecordStore records, int partition, NameRange range) {
        Storage storage = records.storage();
        long nowMillis = node.wallMillis();
        ScanResult names = scan(storage.names().scan(partition, range, nowMillis));
        Set<Key> live = names == null ? null : liveKeys(storage, partition);
        if (names == null || live == null) {
            return;
        }
        boolean filled = storage.names().hasIndexedPlainKeys(partition);
        for (Key key : names.keys) {
            if (!live.contains(key) && (key.isItem() || filled || !hasBitRot) && isCommitted(storage, key)) {
                oracle.reportProblem(node.machine() + " has a name for " + key + ", which is deleted or absent there");
            }
        }
        for (Key key : live) {
            boolean missing = !names.keys.contains(key) && (key.isItem() || filled) && isCommitted(storage, key);
            if (missing && (!names.jumped || isVisible(records, key, nowMillis))) {
                oracle.reportProblem(node.machine() + " holds " + key + ", but a scan of its names "
                        + (names.jumped ? "with a jump over a dead stretch " : "") + "does not return it");
            }
        }
    }

    private record ScanResult(Set<Key> keys, boolean jumped) {}

    /** Returns {@code null} if the store is closed or the index is unreadable. */
    private @Nullable ScanResult scan(@Nullable NameCursor opened) {
        Set<Key> keys = new LinkedHashSet<>();
        boolean jumped = false;
        try (NameCursor cursor = opened) {
            while (cursor != null) {
                NameCursor.Step step = cursor.next();
                if (step == NameCursor.Step.NAME) {
                    keys.add(KeyNames.key(cursor.name()));
                } else if (step == NameCursor.Step.JUMPED) {
                    jumped = true;
                    onJump.run();
                } else if (step != NameCursor.Step.SKIPPED) {
                    return step == NameCursor.Step.END ? new ScanResult(keys, jumped) : null;
                }
            }
        }
        return null;
    }

    private static @Nullable Set<Key> liveKeys(Storage storage, int partition) {
        Set<Key> keys = new LinkedHashSet<>();
        try (Storage.Cursor cursor = storage.scan(KeySpace.LIVE, partition, null)) {
            while (cursor.next()) {
                if ((cursor.header().flags() & Header.TOMBSTONE) == 0) {
                    keys.add(cursor.key());
                }
            }
            return cursor.readFailure() == null ? keys : null;
        }
    }

    private static boolean isCommitted(Storage storage, Key key) {
        return storage.checkDurability(KeySpace.LIVE, key, durability -> {}) != null;
    }

    private static boolean isVisible(RecordStore records, Key key, long nowMillis) {
        return records.lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present
                && !present.stored().record().liveAt(nowMillis).isNotFound();
    }
}
