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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class ExchangeSimTest {
    private static final int PARTITION = 3;

    @Test
    void equalReplicasExchangeTwoMessages() {
        RepairFixture fixture = new RepairFixture();
        fixture.keys(PARTITION, 500).forEach(key -> fixture.storeOnAll(key, RepairFixture.record(1, 1, "v")));
        ExchangeResult result = fixture.exchange(0, 1, PARTITION);
        assertThat(result.isEqual()).isTrue();
        assertThat(fixture.messages).isEqualTo(2);
        assertThat(fixture.bytesExchanged()).isLessThan(40);
    }

    @Test
    void emptyReplicasAreEqual() {
        RepairFixture fixture = new RepairFixture();
        assertThat(fixture.exchange(2, 0, PARTITION).isEqual()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.0002, 0.1, 0.5, 1})
    void randomDivergenceOfBothSidesConvergesAndOnlyDifferencesMove(double divergentFraction) {
        RepairFixture fixture = new RepairFixture();
        SeededRandomness random = new SeededRandomness(4711);
        List<Key> keys = fixture.keys(PARTITION, 5_000);
        Map<Key, KeyRecord> merged = new HashMap<>();
        int different = 0;
        for (Key key : keys) {
            KeyRecord base = RepairFixture.record(1, 1, "base");
            fixture.storeOn(0, key, base);
            fixture.storeOn(1, key, base);
            merged.put(key, base);
            if (random.nextDouble() < divergentFraction) {
                different++;
                KeyRecord other = RepairFixture.record(2 + random.nextInt(2), 1, "other");
                int placement = random.nextInt(3);
                merged.put(key, KeyRecord.merge(base, other));
                if (placement != 1) {
                    fixture.storeOn(0, key, other);
                }
                if (placement == 1) {
                    fixture.storeOn(1, key, other);
                } else if (placement == 2) {
                    KeyRecord third = RepairFixture.record(5, 1, "third");
                    fixture.storeOn(1, key, third);
                    merged.put(key, KeyRecord.merge(KeyRecord.merge(base, other), third));
                }
            }
        }
        ExchangeResult result = fixture.exchange(0, 1, PARTITION);
        assertThat(result.complete()).isTrue();
        assertThat(result.failure()).isNull();
        assertThat(result.treeSuspect()).isFalse();
        assertThat(result.repaired()).isBetween((long) different, 2L * different);
        assertThat(fixture.versionHashes(0, PARTITION))
                .isEqualTo(fixture.versionHashes(1, PARTITION))
                .hasSize(5_000);
        merged.forEach((key, record) -> {
            KeyRecord stored = fixture.cluster.node(0).localRecord(key);
            assertThat(stored).isNotNull();
            assertThat(stored.hasSameVersions(record)).isTrue();
        });
        assertThat(fixture.exchange(1, 0, PARTITION).isEqual()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aWipedReplicaIsRefilledWhicheverSideBegins(int from) {
        RepairFixture fixture = new RepairFixture();
        for (Key key : fixture.keys(PARTITION, 3_000)) {
            fixture.storeOn(0, key, RepairFixture.record(1, 1, "v"));
        }
        ExchangeResult result = fixture.exchange(from, 1 - from, PARTITION);
        assertThat(from == 0 ? result.pushed() : result.pulled()).isEqualTo(3_000);
        assertThat(result.repaired()).isEqualTo(3_000);
        assertThat(fixture.versionHashes(1, PARTITION))
                .isEqualTo(fixture.versionHashes(0, PARTITION))
                .hasSize(3_000);
    }

    @Test
    void writesInFlightDoNotCountAsDifferences() {
        RepairFixture fixture = new RepairFixture();
        List<Key> keys = fixture.keys(PARTITION, 200);
        keys.forEach(key -> fixture.storeOnAll(key, RepairFixture.record(1, 1, "v")));
        // Node 1 receives every write slightly later than node 0.
        List<ExchangeResult> results = new ArrayList<>();
        int[] written = {0};
        Runnable[] writer = new Runnable[1];
        writer[0] = () -> {
            int sequence = written[0]++;
            KeyRecord next = RepairFixture.record(2, 1 + sequence, "w" + sequence);
            Key key = keys.get(sequence % keys.size());
            fixture.storeOn(0, key, next);
            fixture.cluster.node(1).timers.schedule(40, () -> fixture.storeOn(1, key, next));
            fixture.cluster.node(0).timers.schedule(5, writer[0]);
        };
        fixture.cluster.node(0).timers.schedule(0, writer[0]);
        fixture.cluster.runFor(100);
        fixture.repairs
                .get(0)
                .exchange(PARTITION, 1, io.gramme.node.base.metrics.BackgroundMetrics.Task.REPAIR, results::add);
        fixture.cluster.runFor(3_000);
        assertThat(results).hasSize(1);
        assertThat(results.get(0).complete()).isTrue();
        assertThat(written[0]).isGreaterThan(500);
        assertThat(fixture.bytes)
                .as("the requests sent during %d writes", written[0])
                .containsKey("LeavesRequest")
                .doesNotContainKey("LeafKeysRequest");
    }

    @Test
    void aLostWriteIsRepairedWhileOthersAreInFlight() {
        RepairFixture fixture = new RepairFixture();
        List<Key> keys = fixture.keys(PARTITION, 300);
        List<Key> lost = keys.subList(0, 20);
        keys.forEach(key -> fixture.storeOnAll(key, RepairFixture.record(1, 1, "v")));
        lost.forEach(key -> fixture.storeOn(0, key, RepairFixture.record(9, 1, "only here")));
        int[] written = {0};
        Runnable[] writer = new Runnable[1];
        writer[0] = () -> {
            int sequence = written[0]++;
            Key key = keys.get(sequence % keys.size());
            KeyRecord next = RepairFixture.record(2, 1 + sequence, "w" + sequence);
            int first = sequence % 2;
            fixture.storeOn(first, key, next);
            fixture.cluster.node(1).timers.schedule(25, () -> fixture.storeOn(1 - first, key, next));
            if (sequence < 600) {
                fixture.cluster.node(0).timers.schedule(5, writer[0]);
            }
        };
        fixture.cluster.node(0).timers.schedule(0, writer[0]);
        assertThat(fixture.exchange(1, 0, PARTITION).complete()).isTrue();
        for (Key key : lost) {
            KeyRecord repaired = fixture.cluster.node(1).localRecord(key);
            assertThat(repaired).isNotNull();
            assertThat(repaired.context()
                            .covers(RepairFixture.record(9, 1, "")
                                    .siblings()
                                    .get(0)
                                    .dot()))
                    .isTrue();
        }
        fixture.cluster.runFor(6_000);
        assertThat(fixture.versionHashes(0, PARTITION)).isEqualTo(fixture.versionHashes(1, PARTITION));
    }

    @Test
    void toleratesDuplicateMessages() {
        RepairFixture fixture = new RepairFixture();
        fixture.cluster.network.setDuplicating(true);
        for (Key key : fixture.keys(PARTITION, 400)) {
            fixture.storeOn(key.hashCode() & 1, key, RepairFixture.record(1, 1, "v"));
        }
        ExchangeResult result = fixture.exchange(0, 1, PARTITION);
        assertThat(result.complete()).isTrue();
        assertThat(fixture.versionHashes(0, PARTITION))
                .isEqualTo(fixture.versionHashes(1, PARTITION))
                .hasSize(400);
    }

    @Test
    void refusesAPeerWithADifferentReplicaSet() {
        RepairFixture fixture = new RepairFixture();
        fixture.storeOn(0, fixture.keys(PARTITION, 1).get(0), RepairFixture.record(1, 1, "v"));
        Ring before = fixture.cluster.ring();
        Ring after = with(before, PARTITION, ReplicaSet.of(2, 1, 0));
        fixture.cluster.node(1).publish(after);
        ExchangeResult result = fixture.exchange(0, 1, PARTITION);
        assertThat(result.failure()).contains("different owners");
        assertThat(result.complete()).isFalse();
        assertThat(fixture.cluster.node(0).requestedEpochs()).contains(after.epoch());
        // Another partition has the same replica sets in both rings.
        assertThat(fixture.exchange(0, 1, PARTITION + 1).isEqual()).isTrue();
        // The node with the older ring postpones the exchange and requests the newer ring.
        assertThat(fixture.exchange(1, 0, PARTITION).failure()).contains("not ready");
        assertThat(fixture.cluster.node(0).requestedEpochs()).contains(after.epoch());
    }

    @Test
    void refusesANonOwner() {
        RepairFixture fixture = new RepairFixture();
        Ring after = with(fixture.cluster.ring(), PARTITION, ReplicaSet.of(0, 1));
        fixture.cluster.publish(after);
        assertThat(fixture.exchange(2, 1, PARTITION).failure()).contains("owners");
        assertThat(fixture.exchange(0, 2, PARTITION).failure()).contains("owners");
        assertThat(fixture.messages).isZero();
    }

    @Test
    void anExchangeEndsWhenThePartitionsOwnersChange() {
        RepairFixture fixture = new RepairFixture();
        fixture.storeOn(0, fixture.keys(PARTITION, 1).get(0), RepairFixture.record(1, 1, "v"));
        List<ExchangeResult> results = new ArrayList<>();
        fixture.repairs
                .get(0)
                .exchange(PARTITION, 1, io.gramme.node.base.metrics.BackgroundMetrics.Task.REPAIR, results::add);
        fixture.cluster.runFor(100);
        fixture.cluster.publish(with(fixture.cluster.ring(), PARTITION, ReplicaSet.of(1, 0, 2)));
        fixture.cluster.runFor(2_000);
        assertThat(results).hasSize(1);
        assertThat(results.get(0).failure()).contains("owners changed");
    }

    @Test
    void anExchangeEndsWhenTheNodesIdentityChanges() {
        RepairFixture fixture = new RepairFixture();
        fixture.storeOn(0, fixture.keys(PARTITION, 1).get(0), RepairFixture.record(1, 1, "v"));
        List<ExchangeResult> results = new ArrayList<>();
        AntiEntropy repair = fixture.repairs.get(0);
        repair.exchange(PARTITION, 1, io.gramme.node.base.metrics.BackgroundMetrics.Task.REPAIR, results::add);
        fixture.cluster.runFor(100);
        TestNode node = fixture.cluster.node(0);
        repair.open(
                node.records, node.merkleStorage, fixture.cluster.ring().shape().partitions(), new int[] {PARTITION});
        assertThat(results).hasSize(1);
        assertThat(results.get(0).failure()).contains("a new identity");
        assertThat(fixture.exchange(0, 1, PARTITION).pushed()).isEqualTo(1);
    }

    @Test
    void anExchangeWithAnUnresponsivePeerTimesOut() {
        RepairFixture fixture = new RepairFixture();
        TestNode peer = fixture.cluster.node(1);
        fixture.cluster.setFault(peer, io.gramme.node.replication.coordinator.FakeNetwork.Fault.REQUEST_LOST);
        List<ExchangeResult> results = new ArrayList<>();
        fixture.repairs
                .get(0)
                .exchange(PARTITION, 1, io.gramme.node.base.metrics.BackgroundMetrics.Task.REPAIR, results::add);
        fixture.cluster.runFor(ExchangeOperation.TIMEOUT_MILLIS + 100);
        assertThat(results).hasSize(1);
        assertThat(results.get(0).failure()).isEqualTo("timed out");
    }

    @Test
    void tenThousandDifferencesCostInProportionToThem() {
        long[] writeBytes = new long[2];
        int[] different = {1_000, 10_000};
        for (int i = 0; i < 2; i++) {
            RepairFixture fixture = new RepairFixture();
            List<Key> keys = fixture.keys(PARTITION, 20_000);
            for (int k = 0; k < keys.size(); k++) {
                KeyRecord base = RepairFixture.record(1, 1, "base");
                fixture.storeOn(0, keys.get(k), base);
                if (k >= different[i]) {
                    fixture.storeOn(1, keys.get(k), base);
                }
            }
            assertThat(fixture.exchange(0, 1, PARTITION).pushed()).isEqualTo(different[i]);
            writeBytes[i] = fixture.bytes.get("ReplicaWrite");
            fixture.cluster.loop.runFor(Duration.ofSeconds(1));
        }
        assertThat(writeBytes[1]).isBetween(writeBytes[0] * 9, writeBytes[0] * 11);
    }

    @Test
    void mergesPushedRecords() {
        RepairFixture fixture = new RepairFixture();
        Key key = fixture.keys(PARTITION, 1).get(0);
        fixture.storeOn(0, key, RepairFixture.record(1, 1, "one"));
        fixture.storeOn(1, key, RepairFixture.record(2, 1, "two"));
        List<ReplicaWrite> writes = new ArrayList<>();
        fixture.cluster.network.setTap((message, length) -> {
            if (message instanceof ReplicaWrite write) {
                writes.add(write);
            }
        });
        ExchangeResult result = fixture.exchange(0, 1, PARTITION);
        assertThat(result.pulled()).isEqualTo(1);
        assertThat(result.pushed()).isEqualTo(1);
        assertThat(writes).hasSize(1);
        assertThat(writes.get(0).kind())
                .isEqualTo(io.gramme.node.cluster.transport.ReplicaMessage.WriteKind.ANTI_ENTROPY);
        KeyRecord stored = fixture.cluster.node(1).localRecord(key);
        assertThat(stored).isNotNull();
        assertThat(stored.siblings()).hasSize(2);
    }

    private static Ring with(Ring ring, int partition, ReplicaSet replicaSet) {
        var next = ring.epoch().next();
        Ownership ownership =
                ring.ownership().with(Map.of(partition, new Ownership.ReplicaSets(replicaSet, ReplicaSet.EMPTY)), next);
        return new Ring(ring.shape(), next, ring.members(), ownership, ring.voters(), ring.level());
    }
}
