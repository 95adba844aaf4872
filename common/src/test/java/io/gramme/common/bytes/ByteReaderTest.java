package io.gramme.common.bytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ByteReaderTest {
    private static final String FIELDS = "ff" + "fffe" + "fffffffe" + "0102030405060708" + "ac02" + "02c3a9" + "0709";

    private static ByteReader<IOException> reader(String hex) {
        return new ByteReader<>(HexFormat.of().parseHex(hex), IOException::new);
    }

    private static void readFields(ByteReader<IOException> in) throws IOException {
        assertThat(in.fixed8()).isEqualTo(255);
        assertThat(in.fixed16()).isEqualTo(65_534);
        assertThat(in.fixed32()).isEqualTo(-2);
        assertThat(in.fixed64()).isEqualTo(0x0102030405060708L);
        assertThat(in.boundedInt(300)).isEqualTo(300);
        assertThat(in.text(2)).isEqualTo("é");
        assertThat(in.array(2)).containsExactly(7, 9);
        in.requireEnd();
    }

    @Test
    void readsEveryFieldThatTheSinkWrites() throws IOException {
        ByteSink out = new ByteSink(0).fixed8(255).fixed16(65_534).fixed32(-2).fixed64(0x0102030405060708L);
        out.varint(300).text("é").array(new byte[] {7, 9});
        assertThat(HexFormat.of().formatHex(out.toByteArray())).isEqualTo(FIELDS);
        readFields(reader(FIELDS));
    }

    @Test
    void rejectsTruncatedAndTrailingInput() {
        for (int digits = 0; digits < FIELDS.length(); digits += 2) {
            ByteReader<IOException> in = reader(FIELDS.substring(0, digits));
            assertThatIOException().isThrownBy(() -> readFields(in));
        }
        assertThatIOException().isThrownBy(() -> readFields(reader(FIELDS + "00")));
    }

    @Test
    void readsVarintsOfEveryWidth() throws IOException {
        for (int shift = 0; shift < 64; shift++) {
            long value = Long.MAX_VALUE >>> shift;
            byte[] bytes = new ByteSink(0).varint(value).toByteArray();
            assertThat(new ByteReader<>(bytes, IOException::new).varint()).isEqualTo(value);
        }
    }

    @Test
    void rejectsNumbersThatAreOverlongOrOutOfBounds() {
        assertThatIOException().isThrownBy(() -> reader("8100").varint()).withMessageContaining("overlong");
        assertThatIOException().isThrownBy(() -> reader("ff".repeat(9) + "01").varint());
        assertThatIOException()
                .isThrownBy(() -> reader("05").boundedInt(4))
                .withMessage("number 5 at byte 0, at most 4");
        assertThatIOException().isThrownBy(() -> reader("020000").readCount(4));
        assertThatIOException().isThrownBy(() -> reader("020000").readCount(1, 1));
        assertThatIOException().isThrownBy(() -> reader("00").array(-1));
        assertThatIOException().isThrownBy(() -> reader("00").array(Integer.MAX_VALUE));
    }

    @Test
    void staysWithinItsRange() throws IOException {
        ByteReader<IOException> in = new ByteReader<>(new byte[8], 2, 5, IOException::new);
        assertThat(in.skip(3)).isEqualTo(2);
        in.requireEnd();
        assertThatIOException().isThrownBy(in::fixed8).withMessageContaining("cut off at byte 5");
    }

    @Test
    void acceptsTheSameTextAsTheStrictDecoder() throws IOException {
        assertThat(reader("efbfbd").utf8(3)).isEqualTo("\ufffd");
        byte[] alphabet = HexFormat.of().parseHex("0041809fa0bdbfc0c3e0edeff0f4ff");
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 5_000; i++) {
            byte[] bytes = new byte[random.nextInt(5)];
            for (int j = 0; j < bytes.length; j++) {
                bytes[j] = alphabet[random.nextInt(alphabet.length)];
            }
            ByteReader<IOException> in = new ByteReader<>(bytes, IOException::new);
            try {
                CharSequence expected = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
                assertThat(in.utf8(bytes.length)).isEqualTo(expected.toString());
            } catch (CharacterCodingException e) {
                assertThatIOException().isThrownBy(() -> in.utf8(bytes.length));
            }
        }
    }
}
