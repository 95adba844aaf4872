package io.gramme.node.store.tree;

import static io.gramme.node.store.tree.TreeComparison.differingLeaves;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.ring.Partitions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the tree with plain maps from which every sum is recomputed. */
class PartitionTreePropertyTest {
    private static final TreeKey KEY = new TreeKey(0x1234_5678_9abc_def0L, 0x0fed_cba9_8765_4321L);

    @ParameterizedTest
    @ValueSource(ints = {256, 4096})
    void agreesWithRecomputedSums(int partitionCount) {
        Partitions partitions = new Partitions(partitionCount);
        Random random = new Random(partitionCount);
        PartitionTree tree = PartitionTree.standalone(partitions.fanout(), KEY);
        Map<Long, Long> model = new TreeMap<>();
        List<Long> keys = random.longs(300).boxed().toList();
        for (int i = 0; i < 20_000; i++) {
            long key = keys.get(random.nextInt(keys.size()));
            int leaf = partitions.leaf(key);
            Long old = model.get(key);
            if (old == null) {
                long version = random.nextLong();
                model.put(key, version);
                tree.add(leaf, key, version);
            } else if (random.nextInt(3) == 0) {
                model.remove(key);
                tree.remove(leaf, key, old);
            } else {
                long version = random.nextInt(4) == 0 ? old : random.nextLong();
                model.put(key, version);
                tree.replace(leaf, key, old, version);
            }
            assertThat(tree.leaf(leaf)).isEqualTo(naiveLeaf(partitions, model, leaf));
            assertThat(tree.keyCount()).isEqualTo(model.size());
        }
        assertThat(tree.isConsistent()).isTrue();
        model.forEach((key, version) -> tree.remove(partitions.leaf(key), key, version));
        assertThat(tree.isEmpty()).isTrue();
        assertThat(differingLeaves(tree, PartitionTree.standalone(partitions.fanout(), KEY)))
                .isEmpty();
    }

    @Test
    void findsExactlyTheLeavesThatDiffer() {
        Partitions partitions = new Partitions(256);
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            PartitionTree left = PartitionTree.standalone(64, KEY);
            PartitionTree right = PartitionTree.standalone(64, KEY);
            TreeSet<Integer> expected = new TreeSet<>();
            List<long[]> sharedEntries = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                sharedEntries.add(new long[] {random.nextLong(), random.nextLong()});
            }
            sharedEntries.forEach(pair -> left.add(partitions.leaf(pair[0]), pair[0], pair[1]));
            Collections.shuffle(sharedEntries, random);
            sharedEntries.forEach(pair -> right.add(partitions.leaf(pair[0]), pair[0], pair[1]));
            for (int i = random.nextInt(6); i > 0; i--) {
                long key = random.nextLong();
                expected.add(partitions.leaf(key));
                (random.nextBoolean() ? left : right).add(partitions.leaf(key), key, random.nextLong());
            }
            assertThat(differingLeaves(left, right))
                    .as("seed %s", seed)
                    .containsExactly(
                            expected.stream().mapToInt(Integer::intValue).toArray());
            assertThat(left.root().differences(right.root())).hasSize(expected.isEmpty() ? 0 : 1);
        }
    }

    @Test
    void aChangeAppliedTwiceIsVisibleInTheCount() {
        PartitionTree once = PartitionTree.standalone(64, KEY);
        PartitionTree twice = PartitionTree.standalone(64, KEY);
        once.add(5, 77, 1);
        twice.add(5, 77, 1);
        twice.add(5, 77, 1);
        assertThat(twice.leaf(5).counts()[0]).isEqualTo(2);
        assertThat(differingLeaves(twice, once)).containsExactly(5);

        // Removals count too: trees whose sums happen to agree still differ in their counts.
        MerkleSums sums = new MerkleSums(new long[] {9}, new int[] {1});
        assertThat(sums.differences(new MerkleSums(new long[] {9}, new int[] {2})))
                .containsExactly(0);
    }

    @Test
    void sumsDependOnTheSecret() {
        PartitionTree left = PartitionTree.standalone(64, KEY);
        PartitionTree right = PartitionTree.standalone(64, new TreeKey(1, 2));
        left.add(5, 77, 1);
        right.add(5, 77, 1);
        assertThat(differingLeaves(left, right)).containsExactly(5);
        assertThat(KEY.toString()).doesNotContain("1234").doesNotContain(Long.toString(KEY.first()));
    }

    /** The 16-byte message of the reference vectors: key bytes 00..0f, message bytes 00..0f. */
    @Test
    void matchesTheSipHashReferenceVector() {
        TreeKey reference = new TreeKey(0x0706050403020100L, 0x0f0e0d0c0b0a0908L);
        assertThat(reference.hash(0x0706050403020100L, 0x0f0e0d0c0b0a0908L)).isEqualTo(0x3f2acc7f57c29bdbL);
    }

    @Test
    void treesAndMessagesSurviveARoundTrip() {
        Random random = new Random(5);
        TreeArena arena = new TreeArena(64, 40, KEY);
        for (int partition = 0; partition < 40; partition++) {
            for (int i = 0; i < 30; i++) {
                arena.tree(partition).add(random.nextInt(4096), random.nextLong(), random.nextLong());
            }
        }
        for (int partition = 0; partition < 40; partition++) {
            PartitionTree tree = arena.tree(partition);
            ByteBuffer saved = ByteBuffer.allocate(PartitionTree.bytes(64));
            tree.save(saved);
            PartitionTree loaded = PartitionTree.standalone(64, KEY);
            loaded.load(saved.flip());
            assertThat(differingLeaves(loaded, tree)).isEmpty();
            assertThat(loaded.keyCount()).isEqualTo(30);
            assertThat(loaded.isConsistent()).isTrue();

            assertThat(MerkleSums.decode(tree.branches().encode())).isEqualTo(tree.branches());
        }
    }

    @Test
    void aDroppedTreesMemoryIsClearedAndReused() {
        TreeArena arena = new TreeArena(32, 2, KEY);
        arena.tree(7).add(3, 1, 1);
        arena.drop(7);
        assertThat(arena.find(7)).isNull();
        for (int partition = 0; partition < 16; partition++) {
            assertThat(arena.tree(partition).isEmpty()).isTrue();
            arena.tree(partition).add(3, 1, 1);
            arena.drop(partition);
        }
        assertThat(arena.bytes()).isEqualTo(2L * PartitionTree.bytes(32));
        arena.tree(1);
        arena.tree(2);
        assertThatThrownBy(() -> arena.tree(3)).hasMessageContaining("more than 2");
    }

    @Test
    void aDriftedTreeIsFoundByARebuild() {
        Random random = new Random(9);
        Partitions partitions = new Partitions(256);
        PartitionTree drifted = PartitionTree.standalone(64, KEY);
        PartitionTree rebuilt = PartitionTree.standalone(64, KEY);
        long driftedKey = random.nextLong();
        for (int i = 0; i < 1_000; i++) {
            long key = i == 500 ? driftedKey : random.nextLong();
            drifted.add(partitions.leaf(key), key, 1);
            rebuilt.add(partitions.leaf(key), key, key == driftedKey ? 2 : 1);
        }
        assertThat(differingLeaves(drifted, rebuilt)).containsExactly(partitions.leaf(driftedKey));
    }

    private static MerkleSums naiveLeaf(Partitions partitions, Map<Long, Long> model, int leaf) {
        long sum = 0;
        int count = 0;
        for (Map.Entry<Long, Long> entry : model.entrySet()) {
            if (partitions.leaf(entry.getKey()) == leaf) {
                sum += KEY.hash(entry.getKey(), entry.getValue());
                count++;
            }
        }
        return new MerkleSums(new long[] {sum}, new int[] {count});
    }
}
