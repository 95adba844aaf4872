package io.gramme.node.store.causality;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.TrustedRecords;
import io.gramme.node.store.storage.memory.MemoryStorage;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import org.junit.jupiter.api.Test;

/** A replica counts a discarded concurrent version once, wherever the versions were merged. */
class LwwDiscardsTest {
    private static final Key KEY = Key.of("cart", "anna");

    private final SimLoop loop = new SimLoop();
    private final MemoryStorage.Loops loops =
            new MemoryStorage.Loops(new SimExecutor(loop, "shard"), new SimExecutor(loop, "log"), (message, cause) -> {
                throw new AssertionError(message, cause);
            });
    private final RecordStore records = TrustedRecords.of(
            new MemoryStorage(new Partitions(16), loops, MemoryStorage.Limits.GENEROUS),
            new ActorIdentity(3, 0, 0),
            SipHash.withKey(1, 2),
            RecordStore.LedgerLookup.NONE);
    private int discarded;

    private void receive(KeyRecord record) {
        records.receive(Storage.WriteKind.RELIEF, ChangeCause.REPAIR, KEY, record, durability -> {});
    }

    private static KeyRecord recordWrittenBy(int node, long atMillis) {
        ScenarioNode writer = new ScenarioNode(node, SiblingsMode.LWW).at(atMillis);
        writer.put("by " + node, CausalContext.EMPTY);
        return writer.record();
    }

    @Test
    void aMergeAtAReplicaCountsADiscardedVersionOnce() {
        records.onLwwDiscarded(versions -> discarded += versions);
        KeyRecord late = recordWrittenBy(1, 2_000);
        KeyRecord early = recordWrittenBy(2, 1_000);
        receive(late);
        assertThat(discarded).isZero();
        receive(early);
        assertThat(discarded).isEqualTo(1);
        receive(early);
        receive(late);
        assertThat(discarded).as("it is covered now").isEqualTo(1);
    }
}
