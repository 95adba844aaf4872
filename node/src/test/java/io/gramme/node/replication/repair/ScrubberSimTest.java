package io.gramme.node.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class ScrubberSimTest {
    private static final int PARTITION = 5;
    private static final Duration WEEK = Duration.ofDays(7);

    private final RepairFixture fixture = new RepairFixture();
    private final TestNode node = fixture.cluster.node(0);
    private final List<String> findings = new ArrayList<>();
    private final ExchangePorts ports = new ExchangePorts(
            node.clock,
            node.timers,
            node.transport,
            node,
            Background.unlimited(node.executor),
            new SeededRandomness(1),
            AntiEntropyMetrics.NONE);
    private final DamagedRecords damaged =
            new DamagedRecords(ports, (partition, lossless) -> findings.add("rescued " + partition + " " + lossless));
    private final Scrubber scrubber = new Scrubber(ports, WEEK, new Scrubber.Listener() {
        @Override
        public void onDrift(int partition, int leaves) {
            findings.add("drift " + partition + " " + leaves);
        }

        @Override
        public void onDamage(int partition, Key key, String reason) {
            findings.add("damage " + partition);
            damaged.enqueue(partition, key);
        }

        @Override
        public void onIndexDamage(int partition, String reason) {
            findings.add("index " + partition);
        }
    });

    private List<Key> fill(int count) {
        List<Key> keys = fixture.keys(PARTITION, count);
        keys.forEach(key -> fixture.storeOnAll(key, RepairFixture.record(1, 1, "v")));
        return keys;
    }

    private void start() {
        damaged.open(node.records);
        scrubber.open(
                node.records,
                node.merkleStorage,
                fixture.cluster.ring().shape().partitions(),
                IntStream.range(0, fixture.partitionCount()).toArray());
    }

    /** The store closes half a second after the node began to stop. */
    @Test
    void readsNothingAfterItIsStopped() {
        fill(20);
        start();
        scrubber.markSuspect(PARTITION);
        scrubber.stop();
        damaged.stop();
        long recordsScrubbed = scrubber.progress().records();
        fixture.cluster.runFor(Duration.ofDays(1).toMillis());
        assertThat(scrubber.progress().records()).isEqualTo(recordsScrubbed);
        assertThat(findings).isEmpty();
    }

    private PartitionTree tree() {
        return Objects.requireNonNull(node.merkleStorage.tree(PARTITION));
    }

    @Test
    @Tag("slow")
    void readsAnIntactStoreWithinAWeekAndReportsNothing() {
        fill(1_000);
        start();
        fixture.cluster.loop.runFor(Duration.ofDays(5));
        assertThat(scrubber.progress().passes()).isZero();
        fixture.cluster.loop.runFor(Duration.ofDays(2));
        assertThat(scrubber.progress().passes()).isEqualTo(1);
        assertThat(scrubber.progress().records()).isGreaterThanOrEqualTo(1_000);
        assertThat(findings).isEmpty();
    }

    @Test
    void findsAndCorrectsDriftWithinAWeek() {
        List<Key> keys = fill(300);
        // The tree counts one key with a wrong version, so exchanges would never detect that node 0's record differs.
        Key key = keys.get(7);
        tree().add(fixture.cluster.ring().shape().partitions().leaf(key.hash()), key.hash(), 99);
        assertThat(fixture.exchange(1, 0, PARTITION).treeSuspect()).isTrue();
        start();
        fixture.cluster.loop.runFor(WEEK);
        assertThat(findings).containsExactly("drift " + PARTITION + " 1");
        assertThat(fixture.exchange(1, 0, PARTITION).isEqual()).isTrue();
    }

    @Test
    @Tag("slow")
    void driftThatHidesADifferenceIsFoundToo() {
        List<Key> keys = fill(300);
        Key key = keys.get(7);
        int leaf = fixture.cluster.ring().shape().partitions().leaf(key.hash());
        KeyRecord before = Objects.requireNonNull(node.localRecord(key));
        fixture.storeOn(0, key, RepairFixture.record(4, 1, "only here"));
        KeyRecord after = Objects.requireNonNull(node.localRecord(key));
        tree().replace(leaf, key.hash(), node.records.versionHash(after), node.records.versionHash(before));
        assertThat(fixture.exchange(0, 1, PARTITION).isEqual())
                .as("the tree hides it")
                .isTrue();
        start();
        fixture.cluster.loop.runFor(WEEK);
        assertThat(findings).containsExactly("drift " + PARTITION + " 1");
        assertThat(fixture.exchange(0, 1, PARTITION).pushed()).isEqualTo(1);
    }

    /** The scan of each of a partition's leaves hits the same bad index page. */
    @Test
    @Tag("slow")
    void reportsAnUnreadableIndexOncePerRoundAndPartition() {
        fill(300);
        MerkleTrees damagedTrees = new MerkleTrees() {
            @Override
            public @Nullable PartitionTree tree(int partition) {
                return node.merkleStorage.tree(partition);
            }

            @Override
            public CheckResult checkLeaf(int partition, int leaf) {
                return partition == PARTITION ? CheckResult.UNREADABLE : node.merkleStorage.checkLeaf(partition, leaf);
            }

            @Override
            public int nextOccupied(int partition, int from, int to) {
                return from;
            }

            @Override
            public boolean checkInnerNodes(int partition) {
                return true;
            }
        };
        int[] allPartitions = IntStream.range(0, fixture.partitionCount()).toArray();
        scrubber.open(node.records, damagedTrees, fixture.cluster.ring().shape().partitions(), allPartitions);
        fixture.cluster.loop.runFor(WEEK);
        assertThat(scrubber.progress().passes()).isEqualTo(1);
        assertThat(findings).containsExactly("index " + PARTITION);
    }

    @Test
    void checksASuspectPartitionWithinAMinute() {
        Key key = fill(300).get(7);
        tree().add(fixture.cluster.ring().shape().partitions().leaf(key.hash()), key.hash(), 99);
        start();
        fixture.cluster.loop.runFor(Duration.ofHours(1));
        scrubber.markSuspect(PARTITION);
        fixture.cluster.loop.runFor(Duration.ofMinutes(1));
        assertThat(findings).containsExactly("drift " + PARTITION + " 1");
    }

    @Test
    void aRecordThatCannotBeReadIsRestoredFromTheOtherOwners() {
        List<Key> keys = fill(200);
        node.merkleStorage.damage(keys.get(0));
        node.merkleStorage.damage(keys.get(1));
        start();
        fixture.cluster.loop.runFor(WEEK);
        assertThat(findings)
                .containsExactlyInAnyOrder(
                        "damage " + PARTITION,
                        "damage " + PARTITION,
                        "rescued " + PARTITION + " true",
                        "rescued " + PARTITION + " true");
        assertThat(node.records.lookup(KeySpace.LIVE, keys.get(0))).isInstanceOf(RecordStore.Present.class);
        assertThat(fixture.exchange(0, 1, PARTITION).isEqual()).isTrue();
    }

    @Test
    void reportsTheLossOfVersionsThatOnlyTheDamagedRecordHad() {
        List<Key> keys = fill(50);
        fixture.storeOn(0, keys.get(0), RepairFixture.record(4, 1, "only here"));
        node.merkleStorage.damage(keys.get(0));
        damaged.open(node.records);
        damaged.enqueue(PARTITION, keys.get(0));
        fixture.cluster.loop.runFor(Duration.ofSeconds(5));
        assertThat(findings).containsExactly("rescued " + PARTITION + " false");
        assertThat(node.records.lookup(KeySpace.LIVE, keys.get(0))).isInstanceOf(RecordStore.Present.class);
    }

    @Test
    void discardsNothingWhileAnOwnerThatMayHaveACopyIsDown() {
        List<Key> keys = fill(50);
        fixture.storeOn(0, keys.get(0), RepairFixture.record(4, 1, "here and on 2"));
        fixture.storeOn(2, keys.get(0), RepairFixture.record(4, 1, "here and on 2"));
        node.merkleStorage.damage(keys.get(0));
        fixture.cluster.kill(fixture.cluster.node(2));
        damaged.open(node.records);
        damaged.enqueue(PARTITION, keys.get(0));
        fixture.cluster.loop.runFor(Duration.ofMinutes(5));
        assertThat(findings).isEmpty();
        assertThat(damaged.pendingCount()).isEqualTo(1);
        fixture.cluster.revive(fixture.cluster.node(2));
        fixture.cluster.loop.runFor(Duration.ofMinutes(1));
        assertThat(findings).containsExactly("rescued " + PARTITION + " true");
    }
}
