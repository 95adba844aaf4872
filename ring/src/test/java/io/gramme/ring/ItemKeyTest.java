package io.gramme.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ItemKeyTest {
    private static final Key COLLECTION_KEY = Key.of("chat", "room7");

    @Test
    void theEncodingAndTheHashNeverChange() {
        Key item = COLLECTION_KEY.item("a");
        assertThat(item.bucketField()).isEmpty();
        assertThat(HexFormat.of().formatHex(item.nameField())).isEqualTo("0104636861740005726f6f6d3761");
        assertThat(item.hash() >>> 52).isEqualTo(COLLECTION_KEY.hash() >>> 52);
        assertThat(item.hash() << 12).isEqualTo(KeyHash.murmur3(item.nameField()) << 12);
    }

    @Test
    void itemsShareThePartitionOfTheirKeyAndSpreadOverItsLeaves() {
        Set<Integer> leaves = new HashSet<>();
        for (int i = 0; i < 5_000; i++) {
            Key item = COLLECTION_KEY.item("s" + i);
            for (int count = 1; count <= Partitions.MAX; count *= 2) {
                assertThat(new Partitions(count).of(item)).isEqualTo(new Partitions(count).of(COLLECTION_KEY));
            }
            leaves.add(new Partitions(256).leaf(item.hash()));
        }
        assertThat(leaves).hasSize(256);
    }

    @Test
    void keysOfEveryKindAndSizeDecodeFromTheirFields() {
        Key longest = Key.of("b".repeat(128), "k".repeat(1_000));
        List<Key> keys = List.of(
                COLLECTION_KEY,
                COLLECTION_KEY.item("a"),
                Key.of("chat", "room").item("7a"),
                Key.of("cha", "troom7").item("a"),
                Key.of("chat", "room7a"),
                longest,
                longest.item(new byte[24]));
        assertThat(keys).doesNotHaveDuplicates();
        for (Key key : keys) {
            Key decoded = Key.ofFields(key.bucketField(), key.nameField());
            assertThat(decoded).isEqualTo(key);
            assertThat(List.of(decoded.bucket(), decoded.name(), decoded.sort()))
                    .containsExactly(key.bucket(), key.name(), key.sort());
            assertThat(key.fieldBytes()).isLessThanOrEqualTo(Key.MAX_FIELD_BYTES);
        }
    }

    @Test
    void rejectsInvalidSortKeysAndFields() {
        assertThatIllegalArgumentException().isThrownBy(() -> COLLECTION_KEY.item(""));
        assertThatIllegalArgumentException().isThrownBy(() -> COLLECTION_KEY.item(new byte[1_020]));
        byte[] field = COLLECTION_KEY.item("a").nameField();
        for (int length = 0; length < field.length; length++) {
            byte[] truncated = Arrays.copyOf(field, length);
            assertThatIllegalArgumentException().isThrownBy(() -> Key.ofFields(new byte[0], truncated));
        }
        byte[] unknownKind = field.clone();
        unknownKind[0] = 3;
        assertThatIllegalArgumentException().isThrownBy(() -> Key.ofFields(new byte[0], unknownKind));
        assertThatIllegalArgumentException().isThrownBy(() -> Key.ofFields(new byte[0], Arrays.copyOf(field, 1_040)));
    }
}
