package io.gramme.node.replication.coordinator.quorum;

import io.gramme.ring.Ring;
import org.jspecify.annotations.Nullable;

/**
 * Caches each partition's fallback order. Computing it costs one logarithm per member, and a ring change would
 * otherwise recompute all partitions at about the same time. An entry survives a ring change that leaves the members
 * and the partition's replica sets unchanged.
 */
public final class FallbackOrder {
    private @Nullable Ring ring;
    private int[] @Nullable [] byPartition = new int[0][];

    @SuppressWarnings("ReferenceEquality") // rings are shared snapshots; a different instance is checked again
    public int[] of(Ring current, int partition) {
        if (ring != current) {
            byPartition = carryOver(ring, current);
            ring = current;
        }
        int[] order = byPartition[partition];
        if (order == null) {
            order = current.fallbacks(partition);
            byPartition[partition] = order;
        }
        return order;
    }

    private int[] @Nullable [] carryOver(@Nullable Ring previous, Ring next) {
        int[] @Nullable [] retained = new int[next.shape().partitions().count()][];
        if (previous != null
                && previous.shape().equals(next.shape())
                && previous.members().equals(next.members())) {
            for (int p = 0; p < retained.length; p++) {
                boolean unchanged = previous.current(p).equals(next.current(p))
                        && previous.target(p).equals(next.target(p));
                retained[p] = unchanged ? byPartition[p] : null;
            }
        }
        return retained;
    }
}
