package io.gramme.ring;

import java.util.HexFormat;

/** The text form of 128-bit identities: 32 lower-case hexadecimal digits. */
final class HexId {
    static final int DIGITS = 32;

    private HexId() {}

    static String format(long high, long low) {
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(high) + hex.toHexDigits(low);
    }

    /** Parses the 16 digits at {@code from} (0 or 16). Throws {@link IllegalArgumentException} for an invalid id. */
    static long parseHalf(String text, int from) {
        if (text.length() != DIGITS) {
            throw new IllegalArgumentException("identity of " + text.length() + " characters, expected " + DIGITS);
        }
        return HexFormat.fromHexDigitsToLong(text, from, from + DIGITS / 2);
    }
}
