package io.gramme.node.cluster.buckets;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PolicyEntryTest {
    private static final BucketName NAME = new BucketName(new byte[] {'b'});

    private static PolicyEntry random(SplittableRandom random) {
        PolicyEntry entry = PolicyEntry.EMPTY;
        for (BucketPolicy.Setting setting : BucketPolicy.Setting.values()) {
            if (random.nextBoolean()) {
                entry = entry.assign(
                        Map.of(setting, random.nextLong(Math.min(2, setting.max) + 1)), 1 + random.nextInt(3));
            }
        }
        return entry;
    }

    private static SortedMap<BucketName, BucketEntry> mapOf(PolicyEntry policy) {
        return new TreeMap<>(Map.of(NAME, new BucketEntry(5, BucketSettings.NONE, 0, null).with(policy)));
    }

    @Test
    void mergesInAnyOrderAndKeepsEveryDrop() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 2_000; i++) {
            PolicyEntry a = random(random);
            PolicyEntry b = random(random);
            PolicyEntry c = random(random);
            assertThat(a.merge(b)).isEqualTo(b.merge(a)).isEqualTo(a.merge(b).merge(a));
            assertThat(a.merge(b).merge(c)).isEqualTo(a.merge(b.merge(c)));
            assertThat(a.merge(b).effective().isDropped())
                    .isEqualTo(a.effective().isDropped() || b.effective().isDropped());
            assertThat(BucketCodec.decode(BucketCodec.encode(mapOf(a)))).isEqualTo(mapOf(a));
        }
    }

    @Test
    void onlyAMapWithAPolicyHasTheNewFormat() {
        PolicyEntry quota = PolicyEntry.EMPTY.assign(Map.of(BucketPolicy.Setting.QUOTA, 258L), 7);
        assertThat(BucketCodec.encode(mapOf(PolicyEntry.EMPTY))[0]).isEqualTo((byte) 1);
        assertThat(HexFormat.of().formatHex(BucketCodec.encode(mapOf(quota))))
                .isEqualTo("03" + "00000001" + "0162" + "0000000000000005" + "00".repeat(8 + 1 + 2 + 2)
                        + "0000000000000007" + "0000000000000102" + "00".repeat(3 * 8));
    }
}
