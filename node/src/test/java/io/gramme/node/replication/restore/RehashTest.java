package io.gramme.node.replication.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.RecordStore.Present;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.node.store.storage.TrustedRecords;
import io.gramme.node.store.storage.memory.MemoryStorage;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rehashes a partition of a former cluster with the tree key of the current one. */
class RehashTest {
    private static final int KEYS = 6_000;
    private static final int PARTITION = 5;

    private final SimLoop loop = new SimLoop();
    private final SimExecutor shard = new SimExecutor(loop, "shard");
    private final MemoryStorage storage = new MemoryStorage(
            new Partitions(16),
            new MemoryStorage.Loops(shard, new SimExecutor(loop, "log"), (message, cause) -> {
                throw new AssertionError(message, cause);
            }),
            MemoryStorage.Limits.GENEROUS);
    private final RecordStore oldKeyStore = records(SipHash.withKey(1, 2));
    private final RecordStore newKeyStore = records(SipHash.withKey(3, 4));

    private RecordStore records(SipHash key) {
        return TrustedRecords.of(storage, new ActorIdentity(3, 0, 0), key, RecordStore.LedgerLookup.NONE);
    }

    private static void store(RecordStore records, Key key, int counter, long millis) {
        Dot dot = new Dot(Actor.of(1, 0, 1), counter);
        long hlc = HybridClock.of(millis);
        Content content = Content.value(ValueBytes.of("v" + counter), "text/plain", millis);
        StoredRecord stored = StoredRecord.unmarked(new KeyRecord(
                CausalContext.of(dot, hlc),
                List.of(new Sibling(dot, hlc, content, null, List.of())),
                SiblingsMode.KEEP,
                List.of()));
        Storage.Entry entry = records.entryOf(stored);
        Storage.Reserved reserved =
                (Storage.Reserved) records.storage().reserve(Storage.WriteKind.ORDINARY, entry.payload().length);
        records.store(reserved.reservation(), ChangeCause.CLIENT, key, entry, durability -> {});
    }

    private List<Key> keys() {
        List<Key> keys = new ArrayList<>();
        try (Cursor cursor = storage.scan(KeySpace.LIVE, PARTITION, null)) {
            while (cursor.next()) {
                keys.add(cursor.key());
            }
        }
        return keys;
    }

    /** Clients write to a partition before or during its rehash. */
    @Test
    void newWritesHideNoRestoredRecord() {
        for (int i = 0; i < KEYS; i++) {
            store(oldKeyStore, Key.of("cart", "k" + i), i + 1, SimClock.START_MILLIS);
        }
        loop.runFor(Duration.ofSeconds(1));
        List<Key> keys = keys();
        assertThat(keys).as("more than a page").hasSizeGreaterThan(300);
        for (int i = 0; i < keys.size(); i += 5) {
            store(newKeyStore, keys.get(i), KEYS + i + 1, SimClock.START_MILLIS + 60_000);
        }
        store(newKeyStore, keys.get(255), 2 * KEYS, SimClock.START_MILLIS + 60_000);
        store(newKeyStore, keys.get(keys.size() - 1), 2 * KEYS + 1, SimClock.START_MILLIS + 60_000);
        loop.runFor(Duration.ofSeconds(1));

        List<Boolean> results = new ArrayList<>();
        new Rehash(newKeyStore, Background.unlimited(shard), () -> false).start(PARTITION, results::add);
        loop.runFor(Duration.ofSeconds(5));

        assertThat(results).containsExactly(true);
        assertThat(keys).allMatch(key -> newKeyStore.hasCurrentHash((Present) newKeyStore.lookup(KeySpace.LIVE, key)));
    }
}
