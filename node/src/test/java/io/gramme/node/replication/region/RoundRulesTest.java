package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.tree.Sums;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RoundRulesTest {
    @Test
    void aLeasePassesOnlyWhenItIsReleasedOrUnused() {
        RoundLeases leases = new RoundLeases();
        assertThat(leases.renew(7, 1, 0)).isFalse();
        assertThat(leases.acquire(7, 1, 0)).isTrue();
        assertThat(leases.renew(7, 1, 5_000)).isTrue();
        leases.release(7, 2);

        assertThat(leases.acquire(7, 2, 4_999 + RoundLeases.QUIET_MILLIS)).isFalse();
        assertThat(leases.acquire(7, 2, 5_000 + RoundLeases.QUIET_MILLIS)).isTrue();
        assertThat(leases.renew(7, 1, 60_000)).isFalse();

        leases.release(7, 2);
        assertThat(leases.acquire(7, 1, 5_000 + RoundLeases.QUIET_MILLIS)).isTrue();
    }

    @Test
    void batchesGrowOnAFastLinkAndShrinkOnAThinOne() {
        BatchSize size = new BatchSize(1L << 30, 16);
        size.onBatch(100, 200);
        assertThat(size.bytes()).isEqualTo(BatchSize.SMALLEST_BYTES);

        IntStream.range(0, 10).forEach(i -> size.onBatch(size.bytes(), 200));
        assertThat(size.bytes()).isEqualTo(BatchSize.LARGEST_BYTES);

        IntStream.range(0, 10).forEach(i -> size.onBatch(size.bytes(), 5_000));
        assertThat(size.bytes()).isEqualTo(BatchSize.SMALLEST_BYTES);
    }

    @Test
    void choosesEveryLeafInWhichTheSenderHasSomethingDifferent() {
        int fanOut = 8;
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            int keysPerLeaf = 1 + random.nextInt(4);
            Sums mine = new Sums(new long[fanOut * fanOut], new int[fanOut * fanOut]);
            Sums theirs = new Sums(new long[fanOut * fanOut], new int[fanOut * fanOut]);
            for (int leaf = 0; leaf < mine.size(); leaf++) {
                fill(mine, leaf, random.nextInt(keysPerLeaf + 1), random);
                theirs.sums()[leaf] = mine.sums()[leaf];
                theirs.counts()[leaf] = mine.counts()[leaf];
                if (random.nextInt(10) == 0) {
                    fill(theirs, leaf, random.nextInt(keysPerLeaf + 1), random);
                }
            }

            LeafChoice choice =
                    LeafChoice.of(branches(mine, fanOut), branches(theirs, fanOut), leaves -> select(mine, leaves));
            int[] chosen = choice.resolve(select(mine, choice.uncertain()), select(theirs, choice.uncertain()));

            assertThat(IntStream.of(chosen).boxed().toList())
                    .as("seed %d", seed)
                    .isSorted()
                    .doesNotHaveDuplicates()
                    .allMatch(leaf -> mine.counts()[leaf] > 0)
                    .containsAll(IntStream.of(mine.differences(theirs))
                            .filter(leaf -> mine.counts()[leaf] > 0)
                            .boxed()
                            .toList());
        }
    }

    private static void fill(Sums leaves, int leaf, int keys, Random random) {
        leaves.counts()[leaf] = keys;
        leaves.sums()[leaf] = keys == 0 ? 0 : random.nextLong();
    }

    private static Sums select(Sums all, int[] leaves) {
        return new Sums(
                IntStream.of(leaves).mapToLong(leaf -> all.sums()[leaf]).toArray(),
                IntStream.of(leaves).map(leaf -> all.counts()[leaf]).toArray());
    }

    private static Sums branches(Sums leaves, int fanOut) {
        Sums branches = new Sums(new long[fanOut], new int[fanOut]);
        for (int leaf = 0; leaf < leaves.size(); leaf++) {
            branches.sums()[leaf / fanOut] += leaves.sums()[leaf];
            branches.counts()[leaf / fanOut] += leaves.counts()[leaf];
        }
        return branches;
    }
}
