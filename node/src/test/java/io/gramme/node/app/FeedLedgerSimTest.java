package io.gramme.node.app;

import static io.gramme.node.replication.feed.FeedStart.Fresh.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Entries of the purge ledger as notices of a change feed. */
class FeedLedgerSimTest {
    private static final Key KEY = Key.of("b", "k");
    private static final Duration MOMENT = Duration.ofMillis(500);

    /** Appends the entry to the log again, as compaction does when it moves it. */
    private static void moveLedgerEntry(Storage storage) {
        Storage.Entry entry = ((Storage.Found) storage.read(Space.LEDGER, KEY)).entry();
        Storage.Reserved room = (Storage.Reserved) storage.reserve(Storage.WriteKind.RELIEF, entry.payload().length);
        storage.write(room.reservation(), Space.LEDGER, KEY, entry, durability -> {});
    }

    @Test
    void anOldLedgerEntryBehindANewValueDoesNotHideIt() throws Exception {
        PurgeScene scene = PurgeScene.of(1, 3, FeatureLevel.SUPPORTED);
        FeedConsumer consumer = new FeedConsumer(scene.cluster, FeedConsumer.BUCKET).open(scene.nodes.get(0), NOW);
        scene.put(0, KEY, "old");
        scene.delete(0, KEY);
        scene.run(PurgeScene.LONG);
        assertThat(scene.isPurged(KEY)).isTrue();

        // The feed waits at another key, so that it then receives both frames in one reply.
        consumer.full = true;
        scene.put(0, Key.of("b", "other"), "v");
        scene.run(MOMENT);
        scene.put(0, KEY, "new");
        scene.run(MOMENT);
        for (int node = 0; node < 3; node++) {
            Storage storage = scene.records(node).storage();
            scene.nodes.get(node).node.control().execute(() -> moveLedgerEntry(storage));
        }
        scene.run(MOMENT);
        consumer.resume();
        scene.run(MOMENT);

        assertThat(consumer.copy).containsEntry("k", "new");
    }
}
