package io.gramme.node.base.metrics;

import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * One node's measurements of staleness. A figure for which it has no evidence is absent, never zero.
 *
 * @param pairs the pairs of partition and other owner whose anti-entropy this node initiates. Each pair of a region has
 *     one initiator, so the maximum of {@link #agreedSecondsAgo} over all nodes covers all replicas
 * @param uncomparedPairs those without a complete exchange since this node started or the partition moved
 * @param oldestSeconds the time since the oldest of their last exchanges began, or the oldest hint's age if greater
 */
public record Staleness(Reads reads, int pairs, int uncomparedPairs, long oldestSeconds) {
    /** The period that {@link Reads} covers. */
    public static final int WINDOW_SECONDS = 600;

    public static final Staleness UNKNOWN = new Staleness(Reads.NONE, 0, 0, 0);

    /**
     * The recent client reads that queried all owners.
     *
     * @param superseded those whose response lacked a version that a later reply had
     * @param incomplete those of the rest to which an owner did not reply
     * @param maxAgeMillis the age of the oldest version that a response lacked
     */
    public record Reads(long sampled, long superseded, long incomplete, long maxAgeMillis) {
        public static final Reads NONE = new Reads(0, 0, 0, 0);

        public Reads plus(Reads other) {
            return new Reads(
                    sampled + other.sampled,
                    superseded + other.superseded,
                    incomplete + other.incomplete,
                    Math.max(maxAgeMillis, other.maxAgeMillis));
        }

        /** The superseded share, which is a lower bound if comparisons were incomplete. */
        public OptionalDouble supersededShare() {
            return superseded > 0 || (sampled > 0 && incomplete == 0)
                    ? OptionalDouble.of((double) superseded / sampled)
                    : OptionalDouble.empty();
        }

        /** The superseded share of the reads whose comparison had a result. A few incomplete ones do not hide it. */
        public OptionalDouble supersededShareOfCompared() {
            return sampled > incomplete
                    ? OptionalDouble.of((double) superseded / (sampled - incomplete))
                    : OptionalDouble.empty();
        }
    }

    /** Both owners of each pair have every write that either had this long ago, and this node has no older hint. */
    public OptionalLong agreedSecondsAgo() {
        return uncomparedPairs == 0 && oldestSeconds > 0 ? OptionalLong.of(oldestSeconds) : OptionalLong.empty();
    }
}
