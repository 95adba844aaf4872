package io.gramme.node.cluster.buckets;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.Set;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

class BucketCodecTest {
    /** One bucket named b, with the timestamp 7 and no sibling mode. */
    private static final String PREFIX_HEX =
            "01" + "00000001" + "0162" + "0000000000000007" + "0000000000000000" + "00";

    private static final BucketSettings EXPIRY_EVENTS = BucketSettings.NONE.withExpiryEvents(true);

    private static void assertGolden(String settingsHex, BucketSettings settings) {
        byte[] bytes = HexFormat.of().parseHex(PREFIX_HEX + settingsHex);
        SortedMap<BucketName, BucketEntry> entries = BucketCodec.decode(bytes);

        assertThat(entries.values()).containsExactly(new BucketEntry(7, settings, 0, null));
        assertThat(BucketCodec.encode(entries)).isEqualTo(bytes);
    }

    @Test
    void readsAndWritesTheGoldenBytesOfATimestampPerSetting() {
        byte[] bytes = HexFormat.of()
                .parseHex("02" + PREFIX_HEX.substring(2) + "0400" + "01" + "0420" + "0000000000000009"
                        + "0000000000000008");
        BucketEntry entry = new BucketEntry(7, BucketSettings.NONE, 0, null)
                .assign(Set.of(BucketSetting.EXPIRY_EVENTS), EXPIRY_EVENTS, 8)
                .assign(Set.of(BucketSetting.TTL), BucketSettings.NONE, 9);

        assertThat(BucketCodec.decode(bytes).values()).containsExactly(entry);
        assertThat(BucketCodec.encode(BucketCodec.decode(bytes))).isEqualTo(bytes);
    }

    @Test
    void unsetRegionsAddNoBytes() {
        assertGolden("0400" + "01", EXPIRY_EVENTS);
    }

    @Test
    void readsAndWritesTheGoldenBytesOfTheRegions() {
        assertGolden("1c00" + "010203", EXPIRY_EVENTS.withRegions(RegionQuorum.MAJORITY, RegionQuorum.EACH));
        assertGolden("1000" + "01", BucketSettings.NONE.withRegions(null, RegionQuorum.LOCAL));
    }
}
