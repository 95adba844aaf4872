package io.gramme.ring;

/** A cluster's identity: 128 random bits chosen at bootstrap, written as 32 lower-case hexadecimal digits. */
public record ClusterId(long high, long low) {
    @Override
    public String toString() {
        return HexId.format(high, low);
    }
}
