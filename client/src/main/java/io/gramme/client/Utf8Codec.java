package io.gramme.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;

/** The codec of {@link Codec#utf8()}. */
final class Utf8Codec implements StructuredCodec<String> {
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    /** Returns the UTF-8 bytes of a text. A lone surrogate would become {@code ?}, and so yield another text. */
    static byte[] exactBytes(String subject, String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i)) && !Character.isSupplementaryCodePoint(text.codePointAt(i++))) {
                throw new IllegalArgumentException(subject + " has half of a surrogate pair at index " + (i - 1)
                        + ", which UTF-8 cannot encode; do not split a string within a character");
            }
        }
        return text.getBytes(UTF_8);
    }

    @Override
    public byte[] encode(String value) {
        return exactBytes("the text", value);
    }

    @Override
    public byte[] encodeKey(String key) {
        return Paths.nameBytes(key);
    }

    @Override
    public byte[] encodeReplacing(String value, List<byte[]> stored) {
        if (value.indexOf(REPLACEMENT_CHARACTER) >= 0
                && !stored.stream().allMatch(old -> Arrays.equals(old, encode(decode(old, ""))))) {
            throw new IllegalArgumentException("the stored value is not UTF-8, so the update would replace some of its"
                    + " bytes with U+FFFD; update it with Codec.bytes(), or replace it with put");
        }
        return encode(value);
    }

    @Override
    public String decode(byte[] bytes, String contentType) {
        return new String(bytes, UTF_8);
    }

    @Override
    public String contentType() {
        return "text/plain; charset=utf-8";
    }
}
