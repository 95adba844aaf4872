package io.gramme.node.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Records without an intact copy delay neither the sweep nor the repair of other records. */
@Tag("full")
class DamageSweepSimTest {
    private static final int PARTITION = 5;

    private final RepairFixture fixture = new RepairFixture();
    private final TestNode node = fixture.cluster.node(0);
    private final ExchangePorts ports = RepairFixture.ports(node);
    private final List<Boolean> repairs = new ArrayList<>();
    private final DamagedRecords damaged = new DamagedRecords(ports, (partition, lossless) -> repairs.add(lossless));

    private List<Key> fill(int count) {
        List<Key> keys = fixture.keys(PARTITION, count);
        keys.forEach(key -> fixture.storeOnAll(key, RepairFixture.record(1, 1, "v")));
        damaged.open(node.records);
        return keys;
    }

    private void damageOnAllOwners(Key key) {
        fixture.cluster.nodes.forEach(owner -> owner.merkleStorage.damage(key));
    }

    @Test
    void finishesAlthoughAllOwnersHaveLostMoreRecordsThanBothQueuesHold() {
        fill(2 * DamagedRecords.MAX_PENDING + 500).forEach(this::damageOnAllOwners);
        DamageSweep sweep = new DamageSweep(ports, damaged);
        AtomicBoolean swept = new AtomicBoolean();
        sweep.open(node.records.storage(), new int[] {PARTITION});
        try (var cursor = node.records.storage().scan(KeySpace.LIVE, PARTITION, null)) {
            cursor.next();
            sweep.add(cursor.segment(), () -> swept.set(true));
        }

        fixture.cluster.loop.runFor(Duration.ofMinutes(5));

        assertThat(swept).isTrue();
        assertThat(damaged.pendingCount()).isEqualTo(DamagedRecords.MAX_PENDING);
    }

    @Test
    void repairsTheRecordsThatItCouldNotRememberOnceAnOwnerHasThemAgain() {
        List<Key> keys = fill(DamagedRecords.MAX_PENDING + 500);
        keys.forEach(this::damageOnAllOwners);
        DamageSweep sweep = new DamageSweep(ports, damaged);
        AtomicInteger reports = new AtomicInteger();
        sweep.open(node.records.storage(), new int[] {PARTITION});
        try (var cursor = node.records.storage().scan(KeySpace.LIVE, PARTITION, null)) {
            cursor.next();
            sweep.add(cursor.segment(), reports::incrementAndGet);
        }
        fixture.cluster.loop.runFor(Duration.ofMinutes(5));

        keys.forEach(key ->
                fixture.cluster.node(1).records.replace(ChangeCause.REPAIR, key, RepairFixture.record(1, 1, "v")));
        fixture.cluster.loop.runFor(Duration.ofMinutes(5));

        assertThat(repairs.size()).isEqualTo(keys.size());
        assertThat(reports).hasValue(1);
    }

    @Test
    void repairsANewRecordWhileItBacksOffFromAnUnrepairableOne() {
        List<Key> keys = fill(2);
        damageOnAllOwners(keys.get(0));
        damaged.enqueue(PARTITION, keys.get(0));
        fixture.cluster.loop.runFor(Duration.ofSeconds(100));
        assertThat(fixture.bytes).containsKey("ReplicaRead");
        assertThat(fixture.messages).as("messages of the retries").isLessThan(200);

        node.merkleStorage.damage(keys.get(1));
        damaged.enqueue(PARTITION, keys.get(1));
        fixture.cluster.loop.runFor(Duration.ofSeconds(1));

        assertThat(repairs).containsExactly(true);
    }
}
