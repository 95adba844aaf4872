package io.gramme.node.replication.coordinator.relay;

import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Regions;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * The other regions whose quorums count for a request, and how many of them it needs besides its own. Pure.
 *
 * <p>A filling region lacks old data, so it counts for no read. Nor does it count towards the majority of a write,
 * which must overlap that of a read. A leaving region counts for reads until it is dropped, because it may hold the
 * only copies of its own writes. It does not count towards the majority of a write, whose copy it would take with it.
 */
public record RegionRequirement(List<Region> counted, int needed) {
    public static RegionRequirement ofWrite(Regions regions, RegionQuorum quorum) {
        if (quorum == RegionQuorum.EACH) {
            return new RegionRequirement(
                    regions.remoteRegions(), regions.remoteRegions().size());
        }
        List<Region> serving =
                regions.remoteRegions().stream().filter(Region::isServing).toList();
        return new RegionRequirement(serving, quorum == RegionQuorum.LOCAL ? 0 : (serving.size() + 1) / 2);
    }

    static RegionRequirement ofRead(Regions regions, RegionQuorum quorum) {
        List<Region> counted = regions.remoteRegions().stream()
                .filter(region -> region.state() != RegionState.FILLING)
                .toList();
        int needed = switch (quorum) {
            case LOCAL -> 0;
            case MAJORITY -> (counted.size() + 1) / 2;
            case EACH -> counted.size();
        };
        return new RegionRequirement(counted, needed);
    }

    /** The number of counted regions whose ids pass the test. */
    int count(IntPredicate predicate) {
        return (int)
                counted.stream().filter(region -> predicate.test(region.id())).count();
    }

    boolean isMetBy(IntPredicate predicate) {
        return count(predicate) >= needed;
    }
}
