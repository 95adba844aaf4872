package io.gramme.node.replication.feed;

import static io.gramme.node.replication.feed.FeedStart.Initial.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.FeedConsumer;
import io.gramme.node.app.PurgeFixture;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Entries of the purge ledger as notices of a change feed. */
class FeedLedgerSimTest {
    private static final Key KEY = Key.of("b", "k");
    private static final Duration HALF_SECOND = Duration.ofMillis(500);

    /** Appends the entry to the log again, as compaction does when it moves it. */
    private static void moveLedgerEntry(Storage storage) {
        Storage.Entry entry = ((Storage.Found) storage.read(KeySpace.LEDGER, KEY)).entry();
        Storage.Reserved reserved =
                (Storage.Reserved) storage.reserve(Storage.WriteKind.RELIEF, entry.payload().length);
        storage.write(reserved.reservation(), KeySpace.LEDGER, KEY, entry, durability -> {});
    }

    @Test
    void anOldLedgerEntryAppendedAfterANewValueDoesNotHideIt() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(1);
        FeedConsumer consumer =
                new FeedConsumer(fixture.cluster, FeedConsumer.WHOLE_BUCKET).open(fixture.nodes.get(0), NOW);
        fixture.put(0, KEY, "old");
        fixture.delete(0, KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.isPurged(KEY)).isTrue();

        // The feed waits at another key, so that it then receives both frames in one reply.
        consumer.full = true;
        fixture.put(0, Key.of("b", "other"), "v");
        fixture.run(HALF_SECOND);
        fixture.put(0, KEY, "new");
        fixture.run(HALF_SECOND);
        for (int node = 0; node < 3; node++) {
            Storage storage = fixture.records(node).storage();
            fixture.nodes.get(node).node.control().execute(() -> moveLedgerEntry(storage));
        }
        fixture.run(HALF_SECOND);
        consumer.resume();
        fixture.run(HALF_SECOND);

        assertThat(consumer.valuesByKey).containsEntry("k", "new");
    }
}
