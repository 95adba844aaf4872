package io.gramme.ring;

/** A cluster's identity: 128 random bits chosen at bootstrap, written as 32 lower-case hexadecimal digits. */
public record ClusterId(long high, long low) {
    /** Parses the text form. Throws {@link IllegalArgumentException} if it is invalid. */
    public static ClusterId parse(String text) {
        return new ClusterId(HexPair.parseHalf(text, 0), HexPair.parseHalf(text, HexPair.DIGITS / 2));
    }

    @Override
    public String toString() {
        return HexPair.format(high, low);
    }
}
