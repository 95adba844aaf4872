package io.gramme.node.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Trees;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ScrubberSimTest {
    private static final int PARTITION = 5;
    private static final Duration WEEK = Duration.ofDays(7);

    private final RepairWorld world = new RepairWorld();
    private final TestNode node = world.cluster.node(0);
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
    private final Scrubber audit = new Scrubber(ports, WEEK, new Scrubber.Listener() {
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
        List<Key> keys = world.keys(PARTITION, count);
        keys.forEach(key -> world.plantEverywhere(key, RepairWorld.record(1, 1, "v")));
        return keys;
    }

    private void start() {
        damaged.open(node.records);
        audit.open(
                node.records,
                node.treed,
                world.cluster.ring().shape().partitions(),
                IntStream.range(0, world.partitions()).toArray());
    }

    /** The store closes half a second after the node began to stop. */
    @Test
    void readsNothingAfterItIsStopped() {
        fill(20);
        start();
        audit.suspect(PARTITION);
        audit.stop();
        damaged.stop();
        long steps = audit.progress().records();
        world.cluster.runFor(Duration.ofDays(1).toMillis());
        assertThat(audit.progress().records()).isEqualTo(steps);
        assertThat(findings).isEmpty();
    }

    private PartitionTree tree() {
        return Objects.requireNonNull(node.treed.tree(PARTITION));
    }

    @Test
    void readsAnIntactStoreWithinAWeekAndReportsNothing() {
        fill(1_000);
        start();
        world.cluster.loop.runFor(Duration.ofDays(5));
        assertThat(audit.progress().passes()).isZero();
        world.cluster.loop.runFor(Duration.ofDays(2));
        assertThat(audit.progress().passes()).isEqualTo(1);
        assertThat(audit.progress().records()).isGreaterThanOrEqualTo(1_000);
        assertThat(findings).isEmpty();
    }

    @Test
    void findsAndCorrectsDriftWithinAWeek() {
        List<Key> keys = fill(300);
        // The tree counts one key with a wrong version, so exchanges would never detect that node 0's record differs.
        Key key = keys.get(7);
        tree().add(world.cluster.ring().shape().partitions().leaf(key.hash()), key.hash(), 99);
        assertThat(world.exchange(1, 0, PARTITION).treeSuspect()).isTrue();
        start();
        world.cluster.loop.runFor(WEEK);
        assertThat(findings).containsExactly("drift " + PARTITION + " 1");
        assertThat(world.exchange(1, 0, PARTITION).isEqual()).isTrue();
    }

    @Test
    void driftThatHidesADifferenceIsFoundToo() {
        List<Key> keys = fill(300);
        Key key = keys.get(7);
        int leaf = world.cluster.ring().shape().partitions().leaf(key.hash());
        KeyRecord before = Objects.requireNonNull(node.localRecord(key));
        world.plant(0, key, RepairWorld.record(4, 1, "only here"));
        KeyRecord after = Objects.requireNonNull(node.localRecord(key));
        tree().replace(leaf, key.hash(), node.records.versionHash(after), node.records.versionHash(before));
        assertThat(world.exchange(0, 1, PARTITION).isEqual())
                .as("the tree hides it")
                .isTrue();
        start();
        world.cluster.loop.runFor(WEEK);
        assertThat(findings).containsExactly("drift " + PARTITION + " 1");
        assertThat(world.exchange(0, 1, PARTITION).pushed()).isEqualTo(1);
    }

    /** The scan of each of a partition's leaves hits the same bad index page. */
    @Test
    void reportsAnUnreadableIndexOncePerRoundAndPartition() {
        fill(300);
        Trees damagedTrees = new Trees() {
            @Override
            public @Nullable PartitionTree tree(int partition) {
                return node.treed.tree(partition);
            }

            @Override
            public Checked checkLeaf(int partition, int leaf) {
                return partition == PARTITION ? Checked.UNREADABLE : node.treed.checkLeaf(partition, leaf);
            }

            @Override
            public int nextOccupied(int partition, int from, int to) {
                return from;
            }

            @Override
            public boolean checkInside(int partition) {
                return true;
            }
        };
        int[] all = IntStream.range(0, world.partitions()).toArray();
        audit.open(node.records, damagedTrees, world.cluster.ring().shape().partitions(), all);
        world.cluster.loop.runFor(WEEK);
        assertThat(audit.progress().passes()).isEqualTo(1);
        assertThat(findings).containsExactly("index " + PARTITION);
    }

    @Test
    void checksASuspectPartitionWithinAMinute() {
        Key key = fill(300).get(7);
        tree().add(world.cluster.ring().shape().partitions().leaf(key.hash()), key.hash(), 99);
        start();
        world.cluster.loop.runFor(Duration.ofHours(1));
        audit.suspect(PARTITION);
        world.cluster.loop.runFor(Duration.ofMinutes(1));
        assertThat(findings).containsExactly("drift " + PARTITION + " 1");
    }

    @Test
    void aRecordThatCannotBeReadIsRestoredFromTheOtherOwners() {
        List<Key> keys = fill(200);
        node.treed.damage(keys.get(0));
        node.treed.damage(keys.get(1));
        start();
        world.cluster.loop.runFor(WEEK);
        assertThat(findings)
                .containsExactlyInAnyOrder(
                        "damage " + PARTITION,
                        "damage " + PARTITION,
                        "rescued " + PARTITION + " true",
                        "rescued " + PARTITION + " true");
        assertThat(node.records.lookup(Space.LIVE, keys.get(0))).isInstanceOf(RecordStore.Held.class);
        assertThat(world.exchange(0, 1, PARTITION).isEqual()).isTrue();
    }

    @Test
    void reportsTheLossOfVersionsThatOnlyTheDamagedRecordHad() {
        List<Key> keys = fill(50);
        world.plant(0, keys.get(0), RepairWorld.record(4, 1, "only here"));
        node.treed.damage(keys.get(0));
        damaged.open(node.records);
        damaged.enqueue(PARTITION, keys.get(0));
        world.cluster.loop.runFor(Duration.ofSeconds(5));
        assertThat(findings).containsExactly("rescued " + PARTITION + " false");
        assertThat(node.records.lookup(Space.LIVE, keys.get(0))).isInstanceOf(RecordStore.Held.class);
    }

    @Test
    void discardsNothingWhileAnOwnerThatMayHaveACopyIsDown() {
        List<Key> keys = fill(50);
        world.plant(0, keys.get(0), RepairWorld.record(4, 1, "here and on 2"));
        world.plant(2, keys.get(0), RepairWorld.record(4, 1, "here and on 2"));
        node.treed.damage(keys.get(0));
        world.cluster.kill(world.cluster.node(2));
        damaged.open(node.records);
        damaged.enqueue(PARTITION, keys.get(0));
        world.cluster.loop.runFor(Duration.ofMinutes(5));
        assertThat(findings).isEmpty();
        assertThat(damaged.waiting()).isEqualTo(1);
        world.cluster.revive(world.cluster.node(2));
        world.cluster.loop.runFor(Duration.ofMinutes(1));
        assertThat(findings).containsExactly("rescued " + PARTITION + " true");
    }
}
