package io.gramme.node.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyList;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.storage.Cause;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Trees;
import io.gramme.node.store.storage.memory.MemoryStorage;
import io.gramme.node.store.storage.memory.ScanCounter;
import io.gramme.node.store.storage.memory.TreedStorage;
import io.gramme.node.store.tree.PartitionTree;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The cost of repair and of the scrub must not grow with the square of a Merkle tree leaf's size. */
class LargeLeavesTest {
    private static final Partitions ONE = new Partitions(1);
    private static final int LEAF = 7;
    private static final List<Key> KEYS = IntStream.range(0, Integer.MAX_VALUE)
            .mapToObj(i -> Key.of("b", "key" + i))
            .filter(key -> ONE.leaf(key.hash()) == LEAF)
            .limit(256)
            .sorted(Comparator.comparingLong(Key::hash))
            .toList();
    private static final long[] HASHES = KEYS.stream().mapToLong(Key::hash).toArray();

    private final RepairWorld world = new RepairWorld();
    private final TestNode node = world.cluster.node(0);
    private final ScanCounter scans = new ScanCounter();
    private final TreedStorage trees = new TreedStorage(
            new MemoryStorage(
                    ONE,
                    new MemoryStorage.Loops(node.executor, node.executor, (message, cause) -> {
                        throw new AssertionError(message, cause);
                    }),
                    MemoryStorage.Limits.GENEROUS),
            ONE,
            new TreeKey(3, 4));
    private final RecordStore records = new RecordStore(
            scans.watch(trees), node.records.identity(), SipHash.withKey(1, 2), RecordStore.LedgerLookup.NONE);
    private final PartitionContents contents = new PartitionContents(ONE, records.storage(), trees);

    @BeforeEach
    void fill() {
        for (Key key : KEYS) {
            records.receive(Storage.WriteKind.RELIEF, Cause.REPAIR, key, RepairWorld.record(1, 1, "v"), done -> {});
        }
    }

    @Test
    void seeksToEachRequestedRecord() throws Exception {
        assertThat(contents.records(0, HASHES).records()).hasSize(KEYS.size());
        assertThat(scans.visited()).isLessThanOrEqualTo(2L * KEYS.size());
    }

    @Test
    void seeksToTheStartOfTheNextPageOfKeys() throws Exception {
        KeyList page = contents.keys(0, new int[] {LEAF}, true, HASHES[249]);
        assertThat(page.keyHashes()).isEqualTo(Arrays.copyOfRange(HASHES, 250, 256));
        assertThat(scans.visited()).isLessThan(10);
    }

    @Test
    void findsNothingForAHashOfAnotherPartition() throws Exception {
        Key key = world.keys(1, 1).get(0);
        world.plant(0, key, RepairWorld.record(1, 1, "v"));
        PartitionContents many =
                new PartitionContents(world.cluster.ring().shape().partitions(), node.treed, node.treed);
        assertThat(many.keysOf(1, key.hash())).hasSize(1);
        assertThat(many.keysOf(0, key.hash())).isEmpty();
    }

    @Test
    void theScrubResumesWithinALeaf() {
        Scrubber scrubber = new Scrubber(RepairWorld.ports(node), Duration.ofHours(1), new NoFindings());
        scrubber.open(records, trees, ONE, new int[] {0});
        world.cluster.loop.runFor(Duration.ofMinutes(30));
        assertThat(scrubber.progress().records()).isEqualTo(KEYS.size());
        assertThat(scans.visited()).isLessThan(2L * KEYS.size());
    }

    /** The tree counts 512 keys in every leaf, so each step of the scrub covers only one. */
    @Test
    void theScrubKeepsItsIntervalWhenLeavesAreLarge() {
        PartitionTree large = PartitionTree.standalone(ONE.fanout(), new TreeKey(3, 4));
        for (int leaf = 0; leaf < ONE.leaves(); leaf++) {
            large.correct(leaf, leaf, 512);
        }
        Scrubber scrubber = new Scrubber(RepairWorld.ports(node), Duration.ofHours(10), new NoFindings());
        scrubber.open(records, new CorrectTrees(large), ONE, new int[] {0});
        world.cluster.loop.runFor(Duration.ofHours(8));
        assertThat(scrubber.progress().passes()).isZero();
        world.cluster.loop.runFor(Duration.ofHours(2));
        assertThat(scrubber.progress().passes()).isEqualTo(1);
    }

    private record CorrectTrees(PartitionTree only) implements Trees {
        @Override
        public PartitionTree tree(int partition) {
            return only;
        }

        @Override
        public Checked checkLeaf(int partition, int leaf) {
            return Checked.RIGHT;
        }

        @Override
        public int nextOccupied(int partition, int from, int to) {
            return from;
        }

        @Override
        public boolean checkInside(int partition) {
            return true;
        }
    }

    private static final class NoFindings implements Scrubber.Listener {
        @Override
        public void onDrift(int partition, int leaves) {
            throw new AssertionError("drift in " + leaves + " leaves");
        }

        @Override
        public void onDamage(int partition, Key key, String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public void onIndexDamage(int partition, String reason) {
            throw new AssertionError(reason);
        }
    }
}
