package io.gramme.ring;

/**
 * A node's identity: 128 random bits chosen when its data directory is created, written as 32 lower-case hexadecimal
 * digits. Ids are ordered as unsigned numbers, which matches the order of their text forms.
 */
public record NodeId(long high, long low) implements Comparable<NodeId> {
    /** Parses the text form. Throws {@link IllegalArgumentException} if it is invalid. */
    public static NodeId parse(String text) {
        return new NodeId(HexId.parseHalf(text, 0), HexId.parseHalf(text, HexId.DIGITS / 2));
    }

    /** The first four digits, used in the provisional name of a node that has not joined ({@code n1~ab12}). */
    public String prefix() {
        return toString().substring(0, 4);
    }

    @Override
    public int compareTo(NodeId other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    @Override
    public String toString() {
        return HexId.format(high, low);
    }
}
