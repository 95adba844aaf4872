package io.gramme.node.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyList;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.TrustedRecords;
import io.gramme.node.store.storage.memory.MemoryStorage;
import io.gramme.node.store.storage.memory.MerkleTreeStorage;
import io.gramme.node.store.storage.memory.ScanCounter;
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
    private static final Partitions ONE_PARTITION = new Partitions(1);
    private static final int LEAF = 7;
    private static final List<Key> KEYS = IntStream.range(0, Integer.MAX_VALUE)
            .mapToObj(i -> Key.of("b", "key" + i))
            .filter(key -> ONE_PARTITION.leaf(key.hash()) == LEAF)
            .limit(256)
            .sorted(Comparator.comparingLong(Key::hash))
            .toList();
    private static final long[] HASHES = KEYS.stream().mapToLong(Key::hash).toArray();

    private final RepairFixture fixture = new RepairFixture();
    private final TestNode node = fixture.cluster.node(0);
    private final ScanCounter scans = new ScanCounter();
    private final MerkleTreeStorage trees = new MerkleTreeStorage(
            new MemoryStorage(
                    ONE_PARTITION,
                    new MemoryStorage.Loops(node.executor, node.executor, (message, cause) -> {
                        throw new AssertionError(message, cause);
                    }),
                    MemoryStorage.Limits.GENEROUS),
            ONE_PARTITION,
            new TreeKey(3, 4));
    private final RecordStore records = TrustedRecords.of(
            scans.instrument(trees), node.records.identity(), SipHash.withKey(1, 2), RecordStore.LedgerLookup.NONE);
    private final PartitionContents contents = new PartitionContents(ONE_PARTITION, records, trees);

    @BeforeEach
    void fill() {
        for (Key key : KEYS) {
            records.receive(
                    Storage.WriteKind.RELIEF, ChangeCause.REPAIR, key, RepairFixture.record(1, 1, "v"), done -> {});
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
    void sendsNoRecordOfADroppedBucket() throws Exception {
        records.setDroppedKeys(key -> !key.equals(KEYS.get(1)));

        assertThat(contents.keysOf(0, HASHES[0])).isEmpty();
        assertThat(contents.records(0, HASHES).records()).hasSize(1);
    }

    @Test
    void findsNothingForAHashOfAnotherPartition() throws Exception {
        Key key = fixture.keys(1, 1).get(0);
        fixture.storeOn(0, key, RepairFixture.record(1, 1, "v"));
        PartitionContents multiPartition =
                new PartitionContents(fixture.cluster.ring().shape().partitions(), node.records, node.merkleStorage);
        assertThat(multiPartition.keysOf(1, key.hash())).hasSize(1);
        assertThat(multiPartition.keysOf(0, key.hash())).isEmpty();
    }

    @Test
    void theScrubResumesWithinALeaf() {
        Scrubber scrubber = new Scrubber(RepairFixture.ports(node), Duration.ofHours(1), new NoFindings());
        scrubber.open(records, trees, ONE_PARTITION, new int[] {0});
        fixture.cluster.loop.runFor(Duration.ofMinutes(30));
        assertThat(scrubber.progress().records()).isEqualTo(KEYS.size());
        assertThat(scans.visited()).isLessThan(2L * KEYS.size());
    }

    /** The tree counts 512 keys in every leaf, so each step of the scrub covers only one. */
    @Test
    void theScrubKeepsItsIntervalWhenLeavesAreLarge() {
        PartitionTree large = PartitionTree.standalone(ONE_PARTITION.fanout(), new TreeKey(3, 4));
        for (int leaf = 0; leaf < ONE_PARTITION.leaves(); leaf++) {
            large.correctLeaf(leaf, leaf, 512);
        }
        Scrubber scrubber = new Scrubber(RepairFixture.ports(node), Duration.ofHours(10), new NoFindings());
        scrubber.open(records, new CorrectTrees(large), ONE_PARTITION, new int[] {0});
        fixture.cluster.loop.runFor(Duration.ofHours(8));
        assertThat(scrubber.progress().passes()).isZero();
        fixture.cluster.loop.runFor(Duration.ofHours(2));
        assertThat(scrubber.progress().passes()).isEqualTo(1);
    }

    private record CorrectTrees(PartitionTree onlyTree) implements MerkleTrees {
        @Override
        public PartitionTree tree(int partition) {
            return onlyTree;
        }

        @Override
        public CheckResult checkLeaf(int partition, int leaf) {
            return CheckResult.MATCHED;
        }

        @Override
        public int nextOccupied(int partition, int from, int to) {
            return from;
        }

        @Override
        public boolean checkInnerNodes(int partition) {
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
