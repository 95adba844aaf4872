package io.gramme.node.replication.find;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.TestCluster;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CoverageTest {
    private static final int PARTITIONS = 16;

    @Test
    void queriesOnlyThePreferredOwnersUntilItHedges() {
        Coverage coverage = new Coverage(TestCluster.initialRing(3, 3, PARTITIONS), partition -> 2, node -> -node);

        assertThat(coverage.assign(false)).containsOnlyKeys(1, 2);
        assertThat(coverage.assign(false)).isEmpty();
        assertThat(coverage.assign(true)).containsOnlyKeys(0);
    }

    /** One node is unusable, and the others decline random partitions. */
    @Test
    void completesExactlyThePartitionsThatEnoughOwnersCanScan() {
        Ring ring = TestCluster.initialRing(6, 3, PARTITIONS);
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            int r = 1 + random.nextInt(3);
            int unusable = random.nextInt(12);
            List<BitSet> able = IntStream.range(0, 6)
                    .mapToObj(node -> BitSet.valueOf(
                            new long[] {node == unusable ? 0 : random.nextLong() | random.nextLong() | random.nextLong()
                            }))
                    .toList();
            Coverage coverage = new Coverage(
                    ring, partition -> r, node -> node == unusable ? Coverage.UNUSABLE : random.nextInt(3));
            Set<List<Integer>> queried = new HashSet<>();
            for (Map<Integer, BitSet> requests = coverage.assign(false);
                    !requests.isEmpty();
                    requests = coverage.assign(false)) {
                assertThat(requests).doesNotContainKey(unusable);
                requests.forEach((node, partitions) -> {
                    assertThat(partitions.stream())
                            .allMatch(p -> ring.isOwner(p, node) && queried.add(List.of(node, p)));
                    coverage.onResponse(partitions, able.get(node));
                });
            }

            IntUnaryOperator ableOwners =
                    p -> (int) Arrays.stream(ring.current(p).toArray())
                            .filter(node -> able.get(node).get(p))
                            .count();
            int firstShort = IntStream.range(0, PARTITIONS)
                    .filter(p -> ableOwners.applyAsInt(p) < r)
                    .findFirst()
                    .orElse(-1);
            assertThat(IntStream.range(0, PARTITIONS))
                    .allMatch(p -> coverage.scanned(p) == Math.min(r, ableOwners.applyAsInt(p)));
            assertThat(coverage.firstIncomplete()).isEqualTo(firstShort);
            assertThat(coverage.firstImpossible()).isEqualTo(firstShort);
        }
    }
}
