package io.gramme.node.cluster.topology;

import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;

/**
 * Chooses the region from which a node sees the ring. A member sees it from its region in the ring. Any other node sees
 * it from its configured region, or from the home region if the ring has none of that name.
 *
 * @param configuredRegion the setting {@code node.region}; may be empty
 */
public record LocalRegionSelector(NodeId self, String configuredRegion) {
    Ring apply(Ring ring) {
        return ring.seenFromRegion(ring.members()
                .byId(self)
                .map(Member::region)
                .or(() -> ring.regions().byName(configuredRegion).map(Region::id))
                .orElse(ring.regions().home().id()));
    }
}
