package io.gramme.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class StrongKeyTest {
    private static final Key PLAIN = Key.of("chat", "room7");

    @Test
    void theEncodingAndTheHashNeverChange() {
        Key strong = PLAIN.strong();

        assertThat(strong.bucketField()).isEmpty();
        assertThat(HexFormat.of().formatHex(strong.nameField())).isEqualTo("0204636861740005726f6f6d37");
        assertThat(strong.hash() >>> 52).isEqualTo(PLAIN.hash() >>> 52);
        assertThat(strong.hash() << 12).isEqualTo(KeyHash.murmur3(strong.nameField()) << 12);
    }

    @Test
    void aStrongKeyDecodesFromItsFieldsAndDiffersFromThePlainKey() {
        for (Key plain : List.of(PLAIN, Key.of("b", "k"), Key.of("b".repeat(128), "k".repeat(1_024)))) {
            Key decoded =
                    Key.ofFields(plain.strong().bucketField(), plain.strong().nameField());

            assertThat(decoded).isEqualTo(plain.strong()).isNotEqualTo(plain);
            assertThat(decoded.isStrong()).isTrue();
            assertThat(List.of(decoded.bucket(), decoded.name())).containsExactly(plain.bucket(), plain.name());
            assertThat(decoded.fieldBytes()).isLessThanOrEqualTo(Key.MAX_FIELD_BYTES);
        }
    }

    @Test
    void rejectsAFieldOfAnyOtherLength() {
        byte[] field = PLAIN.strong().nameField();
        for (int length = 0; length < field.length + 3; length++) {
            byte[] other = Arrays.copyOf(field, length);
            if (length != field.length) {
                assertThatIllegalArgumentException().isThrownBy(() -> Key.ofFields(new byte[0], other));
            }
        }
    }
}
