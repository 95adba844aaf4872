package io.gramme.node.cluster.buckets;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The laws of the merge, over seeded entries with many equal timestamps. */
class BucketEntryTest {
    private static final List<BucketSettings> SAMPLES = List.of(
            BucketSettings.NONE,
            new BucketSettings(
                    1,
                    2,
                    3,
                    0,
                    true,
                    Siblings.LWW,
                    0L,
                    false,
                    10,
                    99_000,
                    5,
                    true,
                    RegionQuorum.EACH,
                    RegionQuorum.LOCAL),
            new BucketSettings(
                    3,
                    1,
                    0,
                    2,
                    false,
                    Siblings.KEEP,
                    200L,
                    true,
                    200,
                    99_900,
                    50,
                    false,
                    RegionQuorum.LOCAL,
                    RegionQuorum.MAJORITY));

    private final Random random = new Random(1);

    private BucketSettings sample() {
        return SAMPLES.get(random.nextInt(SAMPLES.size()));
    }

    private BucketEntry oldEntry() {
        return new BucketEntry(1 + random.nextInt(2), BucketSetting.combine(setting -> sample()), 0, null);
    }

    private BucketEntry entry() {
        return oldEntry()
                .assign(BucketSetting.matching(setting -> random.nextBoolean()), sample(), 2 + random.nextInt(2));
    }

    private static byte[] encode(BucketEntry entry) {
        return BucketCodec.encode(new TreeMap<>(Map.of(new BucketName(new byte[] {'b'}), entry)));
    }

    @Test
    void theMergeIsCommutativeAssociativeAndIdempotentAndKeepsTheNewestValues() {
        for (int i = 0; i < 500; i++) {
            BucketEntry a = entry();
            BucketEntry b = entry();
            BucketEntry c = entry();
            BucketEntry both = a.merge(b);

            assertThat(both).isEqualTo(b.merge(a)).isEqualTo(both.merge(a));
            assertThat(both.merge(c)).isEqualTo(a.merge(b.merge(c)));
            assertThat(BucketCodec.decode(encode(both)).values()).containsExactly(both);
            for (BucketSetting setting : BucketSetting.ALL) {
                long newest = Math.max(a.stamp(setting), b.stamp(setting));
                assertThat(List.of(a, b))
                        .anyMatch(input ->
                                input.stamp(setting) == newest && !setting.differs(input.settings(), both.settings()));
            }
        }
    }

    /** An older release keeps the entry with the greater timestamp and settings, which is the greater encoding. */
    @Test
    void anOlderReleaseReadsAndAdoptsTheMergeOfItsEntries() {
        for (int i = 0; i < 500; i++) {
            BucketEntry own = oldEntry();
            byte[] merged = encode(own.merge(oldEntry()));

            assertThat(merged).startsWith(1);
            assertThat(Arrays.compareUnsigned(merged, encode(own))).isNotNegative();
        }
    }
}
