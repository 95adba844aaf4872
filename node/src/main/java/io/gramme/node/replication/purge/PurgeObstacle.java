package io.gramme.node.replication.purge;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;

/**
 * A region that stops the purges and folds of all partitions, in every region. Pure.
 *
 * @param region the region's name
 */
public record PurgeObstacle(String region, Cause cause) {
    /** The reason why purges wait for a region. */
    public enum Cause {
        /** None of its members is up, as seen from this node. */
        UNREACHABLE("is unreachable"),
        FILLING("is being filled"),
        LEAVING("is leaving");

        private final String text;

        Cause(String text) {
            this.text = text;
        }
    }

    /** Returns the regions for which purges wait, by id. The list is empty in a cluster of one region. */
    public static List<PurgeObstacle> in(ClusterView view) {
        Ring ring = view.ring();
        if (ring == null) {
            return List.of();
        }
        OwnerLiveness liveness = new OwnerLiveness(view, ring);
        List<PurgeObstacle> obstacles = new ArrayList<>();
        for (Region region : ring.regions().all()) {
            boolean reachable = region.id() == ring.region().id()
                    || ring.members().in(region.id()).stream().anyMatch(member -> liveness.isUp(member.index()));
            if (!reachable) {
                obstacles.add(new PurgeObstacle(region.name(), Cause.UNREACHABLE));
            } else if (!region.isServing()) {
                obstacles.add(new PurgeObstacle(
                        region.name(), region.state() == RegionState.FILLING ? Cause.FILLING : Cause.LEAVING));
            }
        }
        return obstacles;
    }

    /** Returns a sentence for operators, without a full stop. */
    public String text() {
        return "tombstones are not purged and documents are not folded while region " + region + " " + cause.text;
    }
}
