package io.gramme.node.store.causality;

import java.util.Locale;

/** The client's identifier for one write, which stays the same across retries: 128 bits, compared unsigned. */
public record RequestId(long high, long low) implements Comparable<RequestId> {
    @Override
    public int compareTo(RequestId other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    /** 32 hexadecimal digits. */
    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%016x%016x", high, low);
    }
}
