package io.gramme.node.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.TestCluster;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.replication.repair.RecordRepair.Result;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.ring.Key;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.Recovery;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A record on the first node is unreadable; the other owners' copies determine how it is repaired. */
class RecordRepairTest {
    private static final Key KEY = Key.of("b", "damaged");

    @Test
    void replacesAnUnreadableRecordWithAnotherOwnersCopy() {
        TestCluster cluster = new TestCluster(3);
        cluster.node(1)
                .records
                .receive(
                        Storage.WriteKind.RELIEF,
                        ChangeCause.REPAIR,
                        KEY,
                        RepairFixture.record(1, 1, "theirs"),
                        durability -> {});
        damage(cluster.node(0));
        assertThat(repair(cluster)).isEqualTo(Result.REPAIRED_WITH_LOSS);
        assertThat(lookup(cluster)).isInstanceOf(RecordStore.Present.class);
    }

    @Test
    void removesTheRecordOnceAllOtherOwnersReportNoCopy() {
        TestCluster cluster = new TestCluster(3);
        damage(cluster.node(0));
        assertThat(repair(cluster)).isEqualTo(Result.REPAIRED_WITH_LOSS);
        assertThat(lookup(cluster)).isInstanceOf(RecordStore.Missing.class);
    }

    @Test
    void removesTheRecordAndStoresNoEmptyOneIfAnotherOwnerHasOnlyItsClock() {
        TestCluster cluster = new TestCluster(3);
        KeyRecord purged =
                new KeyRecord(RepairFixture.record(1, 1, "gone").context(), List.of(), SiblingsMode.KEEP, List.of());
        cluster.node(1).records.receive(Storage.WriteKind.RELIEF, ChangeCause.REPAIR, KEY, purged, durability -> {});
        damage(cluster.node(0));
        assertThat(repair(cluster)).isEqualTo(Result.REPAIRED_WITH_LOSS);
        assertThat(lookup(cluster)).isInstanceOf(RecordStore.Missing.class);
    }

    @Test
    void keepsTheRecordIfAnotherOwnersCopyIsUnreadableToo() {
        TestCluster cluster = new RepairFixture().cluster;
        damage(cluster.node(0));
        damage(cluster.node(2));
        assertThat(repair(cluster)).isEqualTo(Result.NO_INTACT_COPY);
        assertThat(lookup(cluster)).isInstanceOf(RecordStore.ReadFailed.class);
    }

    @Test
    void waitsForAnOwnerThatIsDownAlthoughAnotherCopyIsUnreadableToo() {
        TestCluster cluster = new RepairFixture().cluster;
        damage(cluster.node(0));
        damage(cluster.node(2));
        cluster.kill(cluster.node(1));

        assertThat(repair(cluster)).isEqualTo(Result.WAITING);
    }

    @Test
    void aSoleOwnerKeepsAnUnreadableRecord() {
        TestCluster cluster = new TestCluster(1, 1);
        damage(cluster.node(0));
        assertThat(repair(cluster)).isEqualTo(Result.NO_INTACT_COPY);
        assertThat(lookup(cluster)).isInstanceOf(RecordStore.ReadFailed.class);
    }

    /** Otherwise the record would wait for the lost owners, and their replacement for the record. */
    @Test
    void doesNotWaitForOwnersThatWereDeclaredLost() {
        TestCluster cluster = new TestCluster(3);
        damage(cluster.node(0));
        cluster.kill(cluster.node(1));
        cluster.kill(cluster.node(2));
        assertThat(repair(cluster)).isEqualTo(Result.WAITING);

        cluster.publish(((ChangeResult.Changed) Recovery.recover(cluster.ring(), Set.of(1, 2), Set.of(1, 2))).next());

        assertThat(repair(cluster)).isEqualTo(Result.REPAIRED_WITH_LOSS);
    }

    private static RecordStore.Lookup lookup(TestCluster cluster) {
        return cluster.node(0).records.lookup(KeySpace.LIVE, KEY);
    }

    /** Stores bytes that are not a valid record. */
    private static void damage(TestNode node) {
        Storage storage = node.records.storage();
        byte[] payload = {1, 2, 3};
        Storage.Reserved reserved = (Storage.Reserved) storage.reserve(Storage.WriteKind.RELIEF, payload.length);
        Entry entry = new Entry(new Header(7, 0, 1, 0), payload);
        storage.write(reserved.reservation(), KeySpace.LIVE, KEY, entry, durability -> {});
        assertThat(node.records.lookup(KeySpace.LIVE, KEY)).isInstanceOf(RecordStore.ReadFailed.class);
    }

    private static Result repair(TestCluster cluster) {
        TestNode node = cluster.node(0);
        int partition = cluster.ring().partition(KEY);
        return cluster.await(callback ->
                new RecordRepair(RepairFixture.ports(node), node.records, partition, KEY, callback).start());
    }
}
