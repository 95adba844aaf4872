package io.gramme.node.store.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.replication.coordinator.TestCluster;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.node.store.storage.memory.MemoryStorage;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RecordStoreTest {
    private static final Key KEY = Key.of("cart", "alice");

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
    private final List<String> events = new ArrayList<>();
    private final KeyRecord record = sampleRecord();

    @BeforeEach
    void listen() {
        records.onChange((key, header, cause, durability) -> events.add(
                key + " " + (header == null ? "removed" : header.versionHash()) + " " + cause + " " + durability));
    }

    private static KeyRecord sampleRecord() {
        TestCluster cluster = new TestCluster(3);
        cluster.owner(KEY, 0).put(KEY, "v", null);
        cluster.runFor(50);
        return Objects.requireNonNull(cluster.owner(KEY, 0).localRecord(KEY));
    }

    @Test
    void refusesRecordsAndEveryUseUntilItsGuardsAreConnected() {
        RecordStore unconnected = new RecordStore(
                records.storage(), records.identity(), SipHash.withKey(1, 2), RecordStore.LedgerLookup.NONE);
        assertThat(ReplicaUse.values()).noneMatch(use -> unconnected.allows(KEY, use));
        assertThat(unconnected.receive(WriteKind.ORDINARY, ChangeCause.REPAIR, KEY, record, durability -> {}))
                .isInstanceOf(RecordStore.NotReadable.class);
        assertThat(records.lookup(KeySpace.LIVE, KEY)).isInstanceOf(RecordStore.Missing.class);
    }

    /** A response can arrive after this node has stopped owning the partition. */
    @Test
    void rejectsARecordOfAPartitionThatThisNodeNoLongerOwns() {
        TestNode formerOwner = new TestCluster(5).fallback(KEY, 0);
        formerOwner.records.setLiveKeyFilter(key -> false);
        assertThat(formerOwner.records.receive(WriteKind.RELIEF, ChangeCause.REPAIR, KEY, record, durability -> {}))
                .isInstanceOf(RecordStore.NotReadable.class);
        assertThat(formerOwner.localRecord(KEY)).isNull();
        assertThat(formerOwner.records.reinstate(ChangeCause.TRANSFER, KEY, record))
                .isInstanceOf(RecordStore.Merged.class);
        assertThat(formerOwner.localRecord(KEY)).isEqualTo(record);
    }

    @Test
    void reportsAWriteOnlyAfterItsFsyncAndTheWritersCallback() {
        records.receive(WriteKind.ORDINARY, ChangeCause.HANDOFF, KEY, record, durability -> events.add("acknowledged"));
        assertThat(records.lookup(KeySpace.LIVE, KEY)).isInstanceOf(RecordStore.Present.class);
        assertThat(events).isEmpty();
        sync();
        assertThat(events).containsExactly("acknowledged", storedEvent(ChangeCause.HANDOFF));
    }

    @Test
    void reportsEveryKindOfChangeWithItsCauseInOrder() {
        Storage.Entry entry = records.entryOf(StoredRecord.unmarked(record));
        records.store(reserve(entry.payload().length), ChangeCause.CLIENT, KEY, entry, durability -> {});
        records.remove(reserve(0), ChangeCause.PURGE, KeySpace.LIVE, KEY, durability -> {});
        records.reinstate(ChangeCause.RESTORE, KEY, record);
        records.replace(ChangeCause.REPAIR, KEY, record);
        records.remove(ChangeCause.TRANSFER, KeySpace.LIVE, KEY, durability -> {});
        assertThat(events).isEmpty();
        sync();
        assertThat(events)
                .containsExactly(
                        storedEvent(ChangeCause.CLIENT),
                        removedEvent(ChangeCause.PURGE),
                        storedEvent(ChangeCause.RESTORE),
                        storedEvent(ChangeCause.REPAIR),
                        removedEvent(ChangeCause.TRANSFER));
    }

    @Test
    void doesNotReportAMergeThatChangesNothing() {
        records.receive(WriteKind.ORDINARY, ChangeCause.CLIENT, KEY, record, durability -> {});
        records.receive(WriteKind.RELIEF, ChangeCause.HANDOFF, KEY, record, durability -> {});
        sync();
        records.receive(WriteKind.RELIEF, ChangeCause.REPAIR, KEY, record, durability -> {});
        sync();
        assertThat(events).containsExactly(storedEvent(ChangeCause.CLIENT));
    }

    @Test
    void doesNotReportARemovalFromAnotherSpace() {
        records.remove(ChangeCause.TRANSFER, KeySpace.RETIRED, KEY, durability -> events.add("acknowledged"));
        sync();
        assertThat(events).containsExactly("acknowledged");
    }

    private Storage.Reservation reserve(int bytes) {
        return ((Storage.Reserved) records.storage().reserve(WriteKind.ORDINARY, bytes)).reservation();
    }

    private void sync() {
        loop.runFor(Duration.ofSeconds(1));
    }

    private String storedEvent(ChangeCause cause) {
        return KEY + " " + records.versionHash(record) + " " + cause + " DURABLE";
    }

    private static String removedEvent(ChangeCause cause) {
        return KEY + " removed " + cause + " DURABLE";
    }
}
