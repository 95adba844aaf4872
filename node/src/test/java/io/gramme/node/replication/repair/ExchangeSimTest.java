package io.gramme.node.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import io.gramme.ring.Ownership;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExchangeSimTest {
    private static final int PARTITION = 3;

    @Test
    void equalReplicasExchangeTwoMessages() {
        RepairWorld world = new RepairWorld();
        world.keys(PARTITION, 500).forEach(key -> world.plantEverywhere(key, RepairWorld.record(1, 1, "v")));
        ExchangeResult result = world.exchange(0, 1, PARTITION);
        assertThat(result.isEqual()).isTrue();
        assertThat(world.messages).isEqualTo(2);
        assertThat(world.bytesExchanged()).isLessThan(40);
    }

    @Test
    void emptyReplicasAreEqual() {
        RepairWorld world = new RepairWorld();
        assertThat(world.exchange(2, 0, PARTITION).isEqual()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.0002, 0.1, 0.5, 1})
    void randomDivergenceOfBothSidesConvergesAndOnlyDifferencesMove(double part) {
        RepairWorld world = new RepairWorld();
        SeededRandomness random = new SeededRandomness(4711);
        List<Key> keys = world.keys(PARTITION, 5_000);
        Map<Key, KeyRecord> merged = new HashMap<>();
        int different = 0;
        for (Key key : keys) {
            KeyRecord base = RepairWorld.record(1, 1, "base");
            world.plant(0, key, base);
            world.plant(1, key, base);
            merged.put(key, base);
            if (random.nextDouble() < part) {
                different++;
                KeyRecord other = RepairWorld.record(2 + random.nextInt(2), 1, "other");
                int where = random.nextInt(3);
                merged.put(key, KeyRecord.merge(base, other));
                if (where != 1) {
                    world.plant(0, key, other);
                }
                if (where == 1) {
                    world.plant(1, key, other);
                } else if (where == 2) {
                    KeyRecord third = RepairWorld.record(5, 1, "third");
                    world.plant(1, key, third);
                    merged.put(key, KeyRecord.merge(KeyRecord.merge(base, other), third));
                }
            }
        }
        ExchangeResult result = world.exchange(0, 1, PARTITION);
        assertThat(result.complete()).isTrue();
        assertThat(result.failure()).isNull();
        assertThat(result.treeSuspect()).isFalse();
        assertThat(result.repaired()).isBetween((long) different, 2L * different);
        assertThat(world.versionHashes(0, PARTITION))
                .isEqualTo(world.versionHashes(1, PARTITION))
                .hasSize(5_000);
        merged.forEach((key, record) -> {
            KeyRecord held = world.cluster.node(0).localRecord(key);
            assertThat(held).isNotNull();
            assertThat(held.sameVersions(record)).isTrue();
        });
        assertThat(world.exchange(1, 0, PARTITION).isEqual()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aWipedReplicaIsRefilledWhicheverSideBegins(int from) {
        RepairWorld world = new RepairWorld();
        for (Key key : world.keys(PARTITION, 3_000)) {
            world.plant(0, key, RepairWorld.record(1, 1, "v"));
        }
        ExchangeResult result = world.exchange(from, 1 - from, PARTITION);
        assertThat(from == 0 ? result.pushed() : result.pulled()).isEqualTo(3_000);
        assertThat(result.repaired()).isEqualTo(3_000);
        assertThat(world.versionHashes(1, PARTITION))
                .isEqualTo(world.versionHashes(0, PARTITION))
                .hasSize(3_000);
    }

    @Test
    void writesInFlightDoNotCountAsDifferences() {
        RepairWorld world = new RepairWorld();
        List<Key> keys = world.keys(PARTITION, 200);
        keys.forEach(key -> world.plantEverywhere(key, RepairWorld.record(1, 1, "v")));
        // Node 1 receives every write slightly later than node 0.
        List<ExchangeResult> ended = new ArrayList<>();
        int[] written = {0};
        Runnable[] writer = new Runnable[1];
        writer[0] = () -> {
            int at = written[0]++;
            KeyRecord next = RepairWorld.record(2, 1 + at, "w" + at);
            Key key = keys.get(at % keys.size());
            world.plant(0, key, next);
            world.cluster.node(1).timers.schedule(40, () -> world.plant(1, key, next));
            world.cluster.node(0).timers.schedule(5, writer[0]);
        };
        world.cluster.node(0).timers.schedule(0, writer[0]);
        world.cluster.runFor(100);
        world.repairs
                .get(0)
                .exchange(PARTITION, 1, io.gramme.node.base.metrics.BackgroundMetrics.Task.REPAIR, ended::add);
        world.cluster.runFor(3_000);
        assertThat(ended).hasSize(1);
        assertThat(ended.get(0).complete()).isTrue();
        assertThat(written[0]).isGreaterThan(500);
        assertThat(world.bytes)
                .as("what was asked for of %d writes", written[0])
                .containsKey("LeavesRequest")
                .doesNotContainKey("LeafKeysRequest");
    }

    @Test
    void aLostWriteIsRepairedWhileOthersAreInFlight() {
        RepairWorld world = new RepairWorld();
        List<Key> keys = world.keys(PARTITION, 300);
        List<Key> lost = keys.subList(0, 20);
        keys.forEach(key -> world.plantEverywhere(key, RepairWorld.record(1, 1, "v")));
        lost.forEach(key -> world.plant(0, key, RepairWorld.record(9, 1, "only here")));
        int[] written = {0};
        Runnable[] writer = new Runnable[1];
        writer[0] = () -> {
            int at = written[0]++;
            Key key = keys.get(at % keys.size());
            KeyRecord next = RepairWorld.record(2, 1 + at, "w" + at);
            int first = at % 2;
            world.plant(first, key, next);
            world.cluster.node(1).timers.schedule(25, () -> world.plant(1 - first, key, next));
            if (at < 600) {
                world.cluster.node(0).timers.schedule(5, writer[0]);
            }
        };
        world.cluster.node(0).timers.schedule(0, writer[0]);
        assertThat(world.exchange(1, 0, PARTITION).complete()).isTrue();
        for (Key key : lost) {
            KeyRecord there = world.cluster.node(1).localRecord(key);
            assertThat(there).isNotNull();
            assertThat(there.context()
                            .covers(RepairWorld.record(9, 1, "")
                                    .siblings()
                                    .get(0)
                                    .dot()))
                    .isTrue();
        }
        world.cluster.runFor(6_000);
        assertThat(world.versionHashes(0, PARTITION)).isEqualTo(world.versionHashes(1, PARTITION));
    }

    @Test
    void messagesThatArriveTwiceDoNoHarm() {
        RepairWorld world = new RepairWorld();
        world.cluster.network.duplicating(true);
        for (Key key : world.keys(PARTITION, 400)) {
            world.plant(key.hashCode() & 1, key, RepairWorld.record(1, 1, "v"));
        }
        ExchangeResult result = world.exchange(0, 1, PARTITION);
        assertThat(result.complete()).isTrue();
        assertThat(world.versionHashes(0, PARTITION))
                .isEqualTo(world.versionHashes(1, PARTITION))
                .hasSize(400);
    }

    @Test
    void refusesAPeerWithADifferentReplicaSet() {
        RepairWorld world = new RepairWorld();
        world.plant(0, world.keys(PARTITION, 1).get(0), RepairWorld.record(1, 1, "v"));
        Ring before = world.cluster.ring();
        Ring after = with(before, PARTITION, ReplicaSet.of(2, 1, 0));
        world.cluster.node(1).publish(after);
        ExchangeResult result = world.exchange(0, 1, PARTITION);
        assertThat(result.failure()).contains("different owners");
        assertThat(result.complete()).isFalse();
        assertThat(world.cluster.node(0).requestedEpochs()).contains(after.epoch());
        // Another partition has the same replica sets in both rings.
        assertThat(world.exchange(0, 1, PARTITION + 1).isEqual()).isTrue();
        // The node with the older ring postpones the exchange and requests the newer ring.
        assertThat(world.exchange(1, 0, PARTITION).failure()).contains("not ready");
        assertThat(world.cluster.node(0).requestedEpochs()).contains(after.epoch());
    }

    @Test
    void refusesANonOwner() {
        RepairWorld world = new RepairWorld();
        Ring after = with(world.cluster.ring(), PARTITION, ReplicaSet.of(0, 1));
        world.cluster.publish(after);
        assertThat(world.exchange(2, 1, PARTITION).failure()).contains("owners");
        assertThat(world.exchange(0, 2, PARTITION).failure()).contains("owners");
        assertThat(world.messages).isZero();
    }

    @Test
    void anExchangeEndsWhenThePartitionsOwnersChange() {
        RepairWorld world = new RepairWorld();
        world.plant(0, world.keys(PARTITION, 1).get(0), RepairWorld.record(1, 1, "v"));
        List<ExchangeResult> ended = new ArrayList<>();
        world.repairs
                .get(0)
                .exchange(PARTITION, 1, io.gramme.node.base.metrics.BackgroundMetrics.Task.REPAIR, ended::add);
        world.cluster.runFor(100);
        world.cluster.publish(with(world.cluster.ring(), PARTITION, ReplicaSet.of(1, 0, 2)));
        world.cluster.runFor(2_000);
        assertThat(ended).hasSize(1);
        assertThat(ended.get(0).failure()).contains("owners changed");
    }

    @Test
    void anExchangeEndsWhenThisNodeActsAsAnotherIdentity() {
        RepairWorld world = new RepairWorld();
        world.plant(0, world.keys(PARTITION, 1).get(0), RepairWorld.record(1, 1, "v"));
        List<ExchangeResult> ended = new ArrayList<>();
        AntiEntropy repair = world.repairs.get(0);
        repair.exchange(PARTITION, 1, io.gramme.node.base.metrics.BackgroundMetrics.Task.REPAIR, ended::add);
        world.cluster.runFor(100);
        TestNode node = world.cluster.node(0);
        repair.open(node.records, node.treed, world.cluster.ring().shape().partitions(), new int[] {PARTITION});
        assertThat(ended).hasSize(1);
        assertThat(ended.get(0).failure()).contains("a new identity");
        assertThat(world.exchange(0, 1, PARTITION).pushed()).isEqualTo(1);
    }

    @Test
    void anExchangeWithAnUnresponsivePeerTimesOut() {
        RepairWorld world = new RepairWorld();
        TestNode peer = world.cluster.node(1);
        world.cluster.link(peer, io.gramme.node.replication.coordinator.FakeNetwork.Fault.REQUEST_LOST);
        List<ExchangeResult> ended = new ArrayList<>();
        world.repairs
                .get(0)
                .exchange(PARTITION, 1, io.gramme.node.base.metrics.BackgroundMetrics.Task.REPAIR, ended::add);
        world.cluster.runFor(ExchangeOperation.BUDGET_MILLIS + 100);
        assertThat(ended).hasSize(1);
        assertThat(ended.get(0).failure()).isEqualTo("timed out");
    }

    @Test
    void tenThousandDifferencesCostInProportionToThem() {
        long[] cost = new long[2];
        int[] different = {1_000, 10_000};
        for (int i = 0; i < 2; i++) {
            RepairWorld world = new RepairWorld();
            List<Key> keys = world.keys(PARTITION, 20_000);
            for (int k = 0; k < keys.size(); k++) {
                KeyRecord base = RepairWorld.record(1, 1, "base");
                world.plant(0, keys.get(k), base);
                if (k >= different[i]) {
                    world.plant(1, keys.get(k), base);
                }
            }
            assertThat(world.exchange(0, 1, PARTITION).pushed()).isEqualTo(different[i]);
            cost[i] = world.bytes.get("ReplicaWrite");
            world.cluster.loop.runFor(Duration.ofSeconds(1));
        }
        assertThat(cost[1]).isBetween(cost[0] * 9, cost[0] * 11);
    }

    @Test
    void mergesPushedRecords() {
        RepairWorld world = new RepairWorld();
        Key key = world.keys(PARTITION, 1).get(0);
        world.plant(0, key, RepairWorld.record(1, 1, "one"));
        world.plant(1, key, RepairWorld.record(2, 1, "two"));
        List<ReplicaWrite> writes = new ArrayList<>();
        world.cluster.network.tap((message, length) -> {
            if (message instanceof ReplicaWrite write) {
                writes.add(write);
            }
        });
        ExchangeResult result = world.exchange(0, 1, PARTITION);
        assertThat(result.pulled()).isEqualTo(1);
        assertThat(result.pushed()).isEqualTo(1);
        assertThat(writes).hasSize(1);
        assertThat(writes.get(0).kind())
                .isEqualTo(io.gramme.node.cluster.transport.ReplicaMessage.WriteKind.ANTI_ENTROPY);
        KeyRecord held = world.cluster.node(1).localRecord(key);
        assertThat(held).isNotNull();
        assertThat(held.siblings()).hasSize(2);
    }

    private static Ring with(Ring ring, int partition, ReplicaSet row) {
        var next = ring.epoch().next();
        Ownership ownership =
                ring.ownership().with(Map.of(partition, new Ownership.ReplicaSets(row, ReplicaSet.EMPTY)), next);
        return new Ring(ring.shape(), next, ring.members(), ownership, ring.group(), ring.level());
    }
}
