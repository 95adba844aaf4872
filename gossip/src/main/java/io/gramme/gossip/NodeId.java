package io.gramme.gossip;

import java.util.Locale;

/**
 * The identity of a data directory: 128 random bits, generated with the directory and never reused. Ids are ordered as
 * unsigned numbers. Zero is not a valid id.
 */
public record NodeId(long high, long low) implements Comparable<NodeId> {
    public NodeId {
        Bounds.require((high | low) != 0, "a node id must not be zero");
    }

    @Override
    public int compareTo(NodeId other) {
        int order = Long.compareUnsigned(high, other.high);
        return order != 0 ? order : Long.compareUnsigned(low, other.low);
    }

    @Override
    public int hashCode() {
        return Long.hashCode((high ^ low) * 0x9e3779b97f4a7c15L);
    }

    /** 32 lower-case hexadecimal digits. */
    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%016x%016x", high, low);
    }
}
