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
                    RegionQuorum.LOCAL,
                    BucketPolicy.NONE),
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
                    RegionQuorum.MAJORITY,
                    BucketPolicy.NONE));

    private final Random random = new Random(1);

    private BucketSettings randomSettings() {
        return SAMPLES.get(random.nextInt(SAMPLES.size()));
    }

    private BucketEntry randomLegacyEntry() {
        return new BucketEntry(1 + random.nextInt(2), BucketSetting.combine(setting -> randomSettings()), 0, null);
    }

    private BucketEntry randomEntry() {
        return randomLegacyEntry()
                .assign(
                        BucketSetting.matching(setting -> random.nextBoolean()),
                        randomSettings(),
                        2 + random.nextInt(2));
    }

    private static byte[] encode(BucketEntry entry) {
        return BucketCodec.encode(new TreeMap<>(Map.of(new BucketName(new byte[] {'b'}), entry)));
    }

    @Test
    void theMergeIsCommutativeAssociativeAndIdempotentAndKeepsTheNewestValues() {
        for (int i = 0; i < 500; i++) {
            BucketEntry a = randomEntry();
            BucketEntry b = randomEntry();
            BucketEntry c = randomEntry();
            BucketEntry merged = a.merge(b);

            assertThat(merged).isEqualTo(b.merge(a)).isEqualTo(merged.merge(a));
            assertThat(merged.merge(c)).isEqualTo(a.merge(b.merge(c)));
            assertThat(BucketCodec.decode(encode(merged)).values()).containsExactly(merged);
            for (BucketSetting setting : BucketSetting.ALL) {
                long newest = Math.max(a.timestamp(setting), b.timestamp(setting));
                assertThat(List.of(a, b))
                        .anyMatch(input -> input.timestamp(setting) == newest
                                && !setting.differs(input.settings(), merged.settings()));
            }
        }
    }

    /** An older release keeps the entry with the greater timestamp and settings, which is the greater encoding. */
    @Test
    void anOlderReleaseReadsAndAdoptsTheMergeOfItsEntries() {
        for (int i = 0; i < 500; i++) {
            BucketEntry legacy = randomLegacyEntry();
            byte[] merged = encode(legacy.merge(randomLegacyEntry()));

            assertThat(merged).startsWith(1);
            assertThat(Arrays.compareUnsigned(merged, encode(legacy))).isNotNegative();
        }
    }
}
