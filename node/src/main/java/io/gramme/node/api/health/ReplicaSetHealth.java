package io.gramme.node.api.health;

import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Region;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Describes the replica sets that are too small, because the moves that enlarge them are pending or were cancelled. */
final class ReplicaSetHealth {
    private ReplicaSetHealth() {}

    /** The number of owners that a partition should have: N, or all nodes of a smaller region. */
    static int fullSize(Ring ring, Region region) {
        return Math.min(region.replicas(), ring.members().activeIn(region.id()).size());
    }

    static List<HealthReason> reasons(Ring ring) {
        List<HealthReason> reasons = new ArrayList<>();
        for (Region region :
                ring.regions().all().stream().filter(Region::isServing).toList()) {
            String name = region.name();
            int size = fullSize(ring, region);
            long stalled = countBelow(ring, size, region.ownership()::targetOrCurrent);
            long undersized = countBelow(ring, size, region::current);
            String shortfallText = " partitions with fewer than " + size + " owners";
            if (stalled > 0) {
                String upgrade = !ring.level().allows(FeatureLevel.REGIONS) ? "gramme cluster upgrade, then " : "";
                reasons.add(new HealthReason(
                        name,
                        "under-replicated",
                        "region " + name + " has " + stalled + shortfallText + ", because their moves were cancelled",
                        upgrade + "gramme plan region set " + name + " --n " + region.replicas() + " --commit"));
            } else if (undersized > 0) {
                reasons.add(new HealthReason(
                        name,
                        "region-growing",
                        "region " + name + " has " + undersized + shortfallText + " until they have moved",
                        "gramme cluster wait --for balanced"));
            }
        }
        return reasons;
    }

    private static long countBelow(Ring ring, int size, IntFunction<ReplicaSet> sets) {
        return IntStream.range(0, ring.shape().partitions().count())
                .filter(p -> sets.apply(p).size() < size)
                .count();
    }
}
