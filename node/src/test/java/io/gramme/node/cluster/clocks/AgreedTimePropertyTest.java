package io.gramme.node.cluster.clocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.clocks.PeerClocks.Bounds;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The agreed time is the median of all clocks, or the lower median of an even number. */
class AgreedTimePropertyTest {
    @Test
    void equalsTheMedianOfTheSortedClocks() {
        for (int seed = 0; seed < 20_000; seed++) {
            Random random = new Random(seed);
            long monotonicMillis = random.nextInt(1_000_000);
            long localWallMillis = random.nextInt(50);
            long[] peers = random.longs(random.nextInt(8), 0, 50).toArray();
            long[] all = LongStream.concat(LongStream.of(localWallMillis), LongStream.of(peers))
                    .sorted()
                    .toArray();
            long[] offsets = LongStream.of(peers)
                    .map(wall -> wall - monotonicMillis)
                    .sorted()
                    .toArray();
            assertThat(Bounds.of(offsets).median(localWallMillis, monotonicMillis))
                    .as("seed %d", seed)
                    .isEqualTo(all[(all.length - 1) / 2]);
        }
    }

    /** Two nodes, or any number that know all clocks, therefore agree on whether a TTL has expired. */
    @Test
    void nodesThatKnowAllClocksAgree() {
        for (int seed = 0; seed < 10_000; seed++) {
            long[] wallClocks =
                    new Random(seed).longs(2 + seed % 6, 0, 1_000_000).toArray();
            long[] agreed = new long[wallClocks.length];
            for (int node = 0; node < wallClocks.length; node++) {
                int self = node;
                long[] others = java.util.stream.IntStream.range(0, wallClocks.length)
                        .filter(each -> each != self)
                        .mapToLong(each -> wallClocks[each])
                        .sorted()
                        .toArray();
                agreed[node] = Bounds.of(others).median(wallClocks[node], 0);
            }
            assertThat(agreed).as("seed %d", seed).containsOnly(agreed[0]);
        }
    }
}
