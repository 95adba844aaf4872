package io.gramme.kafka;

import io.gramme.client.Sibling;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A sibling as it appears in the format {@code struct}: as text or as bytes.
 *
 * <p>Valid UTF-8 is text whatever its content type, because many writers set none. But JSON needs six bytes for most
 * control characters, so 175 kB of zeros would exceed Kafka's default record limit. In a record that large, and only
 * there, a value becomes bytes if such characters alone make it longer than its Base64 form.
 *
 * @param text {@code null} if the sibling is written as bytes
 */
record EncodedSibling(Sibling<byte[]> sibling, @Nullable String text) {
    /** Kafka's default record limit of 1 MiB, less room for the key, the headers and the other fields. */
    static final long LARGE_RECORD_BYTES = 1_000_000;

    private static final String CHARACTERS_WITH_SHORT_ESCAPE = "\"\\\b\f\n\r\t";
    /** The bytes that a six-character escape adds to the character that it replaces. */
    private static final int LONG_ESCAPE_EXTRA_BYTES = 5;

    static List<EncodedSibling> encodeAll(List<Sibling<byte[]>> siblings) {
        List<EncodedSibling> preferred = siblings.stream()
                .map(sibling -> new EncodedSibling(sibling, decodeUtf8(sibling.value())))
                .toList();
        return jsonBytes(preferred) <= LARGE_RECORD_BYTES
                ? preferred
                : preferred.stream().map(EncodedSibling::compact).toList();
    }

    /** Returns the size of the siblings' values in JSON. */
    static long jsonBytes(List<EncodedSibling> siblings) {
        return siblings.stream().mapToLong(EncodedSibling::valueJsonBytes).sum();
    }

    private static @Nullable String decodeUtf8(byte[] value) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(value))
                    .toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    private EncodedSibling compact() {
        return text != null && sibling.value().length + longEscapeBytes(text) > base64Bytes()
                ? new EncodedSibling(sibling, null)
                : this;
    }

    private long valueJsonBytes() {
        if (text == null) {
            return base64Bytes();
        }
        return sibling.value().length
                + longEscapeBytes(text)
                + text.chars().filter(EncodedSibling::hasShortEscape).count();
    }

    private long base64Bytes() {
        return (sibling.value().length + 2L) / 3 * 4;
    }

    private static long longEscapeBytes(String text) {
        return LONG_ESCAPE_EXTRA_BYTES
                * text.chars().filter(c -> c < ' ' && !hasShortEscape(c)).count();
    }

    private static boolean hasShortEscape(int character) {
        return CHARACTERS_WITH_SHORT_ESCAPE.indexOf(character) >= 0;
    }
}
