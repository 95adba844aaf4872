package io.gramme.gossip;

import java.util.HashMap;
import java.util.Map;

/**
 * The region of each member, which decides whose evidence counts. A probe that fails between two regions may show only
 * a fault of the link between them. An accusation is therefore accepted only if it comes from the accused member's
 * region, or from this process's region, which shares its links. Without regions, all members count as neighbours.
 */
final class RegionMap {
    private final NodeId self;
    private Map<NodeId, Integer> regions = Map.of();

    RegionMap(NodeId self) {
        this.self = self;
    }

    /** A process that has no region itself ignores those of the others. */
    void set(Map<NodeId, Integer> newRegions) {
        regions = newRegions.containsKey(self) ? new HashMap<>(newRegions) : Map.of();
    }

    boolean hasRegions() {
        return !regions.isEmpty();
    }

    /** Whether a node is in this process's region. */
    boolean isLocal(NodeId node) {
        return regions.isEmpty() || inSameRegion(self, node);
    }

    boolean isCredible(NodeId accuser, NodeId accused) {
        return !regions.containsKey(accused) || isLocal(accuser) || inSameRegion(accuser, accused);
    }

    private boolean inSameRegion(NodeId first, NodeId second) {
        Integer region = regions.get(first);
        return region != null && region.equals(regions.get(second));
    }
}
