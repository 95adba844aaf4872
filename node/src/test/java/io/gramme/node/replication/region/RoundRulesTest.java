package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.tree.MerkleSums;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RoundRulesTest {
    @Test
    void aLeaseChangesHolderOnlyWhenItIsReleasedOrIdle() {
        RoundLeases leases = new RoundLeases();
        assertThat(leases.renew(7, 1, 0)).isFalse();
        assertThat(leases.acquire(7, 1, 0)).isTrue();
        assertThat(leases.renew(7, 1, 5_000)).isTrue();
        leases.release(7, 2);

        assertThat(leases.acquire(7, 2, 4_999 + RoundLeases.IDLE_TIMEOUT_MILLIS))
                .isFalse();
        assertThat(leases.acquire(7, 2, 5_000 + RoundLeases.IDLE_TIMEOUT_MILLIS))
                .isTrue();
        assertThat(leases.renew(7, 1, 60_000)).isFalse();

        leases.release(7, 2);
        assertThat(leases.acquire(7, 1, 5_000 + RoundLeases.IDLE_TIMEOUT_MILLIS))
                .isTrue();
    }

    @Test
    void batchesGrowOnAFastLinkAndShrinkOnASlowOne() {
        BatchSize size = new BatchSize(1L << 30, 16);
        size.onBatch(100, 200);
        assertThat(size.bytes()).isEqualTo(BatchSize.MIN_BYTES);

        IntStream.range(0, 10).forEach(i -> size.onBatch(size.bytes(), 200));
        assertThat(size.bytes()).isEqualTo(BatchSize.MAX_BYTES);

        IntStream.range(0, 10).forEach(i -> size.onBatch(size.bytes(), 5_000));
        assertThat(size.bytes()).isEqualTo(BatchSize.MIN_BYTES);
    }

    @Test
    void choosesEveryLeafInWhichTheSenderHasSomethingDifferent() {
        int fanOut = 8;
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            int keysPerLeaf = 1 + random.nextInt(4);
            MerkleSums local = new MerkleSums(new long[fanOut * fanOut], new int[fanOut * fanOut]);
            MerkleSums remote = new MerkleSums(new long[fanOut * fanOut], new int[fanOut * fanOut]);
            for (int leaf = 0; leaf < local.size(); leaf++) {
                fill(local, leaf, random.nextInt(keysPerLeaf + 1), random);
                remote.sums()[leaf] = local.sums()[leaf];
                remote.counts()[leaf] = local.counts()[leaf];
                if (random.nextInt(10) == 0) {
                    fill(remote, leaf, random.nextInt(keysPerLeaf + 1), random);
                }
            }

            LeafSelection selection = LeafSelection.of(
                    branches(local, fanOut), branches(remote, fanOut), leaves -> select(local, leaves));
            int[] chosen =
                    selection.resolve(select(local, selection.uncertain()), select(remote, selection.uncertain()));

            assertThat(IntStream.of(chosen).boxed().toList())
                    .as("seed %d", seed)
                    .isSorted()
                    .doesNotHaveDuplicates()
                    .allMatch(leaf -> local.counts()[leaf] > 0)
                    .containsAll(IntStream.of(local.differences(remote))
                            .filter(leaf -> local.counts()[leaf] > 0)
                            .boxed()
                            .toList());
        }
    }

    private static void fill(MerkleSums leaves, int leaf, int keys, Random random) {
        leaves.counts()[leaf] = keys;
        leaves.sums()[leaf] = keys == 0 ? 0 : random.nextLong();
    }

    private static MerkleSums select(MerkleSums all, int[] leaves) {
        return new MerkleSums(
                IntStream.of(leaves).mapToLong(leaf -> all.sums()[leaf]).toArray(),
                IntStream.of(leaves).map(leaf -> all.counts()[leaf]).toArray());
    }

    private static MerkleSums branches(MerkleSums leaves, int fanOut) {
        MerkleSums branches = new MerkleSums(new long[fanOut], new int[fanOut]);
        for (int leaf = 0; leaf < leaves.size(); leaf++) {
            branches.sums()[leaf / fanOut] += leaves.sums()[leaf];
            branches.counts()[leaf / fanOut] += leaves.counts()[leaf];
        }
        return branches;
    }
}
