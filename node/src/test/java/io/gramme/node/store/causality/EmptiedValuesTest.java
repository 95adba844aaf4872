package io.gramme.node.store.causality;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class EmptiedValuesTest {
    private static final SipHash TREE_KEY = SipHash.withKey(1, 2);

    private final KeyRecord full = record(1, 5_000);
    private final KeyRecord emptied = Objects.requireNonNull(full.withEmptiedValues(version -> true));

    private static KeyRecord record(int node, long expiryMillis) {
        Dot dot = new Dot(Actor.of(node, 1, 1), 1);
        long hlc = HybridClock.of(1_000);
        Content content = Content.value(ValueBytes.of("x".repeat(1_000)), "image/png", 1_000)
                .withMetadata(Map.of("a", "b"))
                .expiringAt(expiryMillis);
        Sibling version = new Sibling(dot, hlc, content, null, List.of());
        return new KeyRecord(CausalContext.of(dot, hlc), List.of(version), SiblingsMode.KEEP, List.of());
    }

    @Test
    void isNotLiveAtAnyTime() {
        assertThat(full.liveAt(0).isNotFound()).isFalse();
        assertThat(emptied.liveAt(0).isNotFound()).isTrue();
        assertThat(emptied.liveAt(0).context()).isEqualTo(full.context());
    }

    @Test
    void needsNoRepairAndKeepsItsPurgeTime() {
        assertThat(emptied.hasSameVersions(full)).isTrue();
        assertThat(emptied.headerValues(TREE_KEY)).isEqualTo(full.headerValues(TREE_KEY));
    }

    @Test
    void winsAMergeWithTheFullValueInEitherOrder() {
        assertThat(KeyRecord.mergeWithCounts(full, emptied)).isEqualTo(new KeyRecord.Merged(emptied, 0, 0));
        assertThat(KeyRecord.mergeWithCounts(emptied, full)).isEqualTo(new KeyRecord.Merged(emptied, 0, 0));
        assertThat(KeyRecord.merge(emptied, full)).as("nothing to write").isSameAs(emptied);
    }

    @Test
    void leavesOtherSiblingsAndValuesWithoutTtlAlone() {
        KeyRecord both = KeyRecord.merge(full, record(2, 0));
        KeyRecord partlyEmptied = Objects.requireNonNull(both.withEmptiedValues(version -> true));
        assertThat(partlyEmptied.liveAt(0).siblings()).isEqualTo(record(2, 0).siblings());
        assertThat(partlyEmptied.withEmptiedValues(version -> true)).isNull();
    }

    @Test
    void hasOneStableEncoding() throws MalformedRecordException {
        byte[] bytes = RecordCodec.encode(emptied);
        assertThat(HexFormat.of().formatHex(bytes)).isEqualTo("01008080a01f0101010101000108010101010000882701000000");
        assertThat(RecordCodec.decode(bytes)).isEqualTo(emptied);
    }

    @Test
    void rejectsAnEmptiedVersionWithAValue() {
        byte[] bytes = RecordCodec.encode(full);
        byte[] emptiedBytes = RecordCodec.encode(emptied);
        int flagsOffset = Arrays.mismatch(bytes, emptiedBytes);
        bytes[flagsOffset] = emptiedBytes[flagsOffset];
        assertThatThrownBy(() -> RecordCodec.decode(bytes))
                .isInstanceOf(MalformedRecordException.class)
                .hasMessageContaining("emptied");
    }
}
