package io.gramme.gossip;

import java.util.Locale;

/** The cluster that a packet belongs to: 128 random bits chosen at bootstrap. */
public record ClusterId(long high, long low) {
    /** 32 lower-case hexadecimal digits. */
    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%016x%016x", high, low);
    }
}
