package io.gramme.chaos.cluster;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.buckets.RegionQuorum;
import org.jspecify.annotations.Nullable;

/** Chooses the {@code regions} parameter of a request. */
public final class RegionQuorums {
    private RegionQuorums() {}

    /** Most requests are local. In a cluster without regions, returns {@code null} and uses no randomness. */
    public static @Nullable RegionQuorum choose(Cluster cluster, Randomness random) {
        return switch (cluster.shape().hasRegions() ? random.nextInt(10) : -1) {
            case 0, 1 -> RegionQuorum.EACH;
            case 2, 3 -> RegionQuorum.MAJORITY;
            case 4 -> RegionQuorum.LOCAL;
            default -> null;
        };
    }
}
