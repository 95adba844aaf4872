package io.gramme.ring.change;

import io.gramme.ring.Epoch;
import io.gramme.ring.Ownership;
import io.gramme.ring.Refusal.Reason;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Regions;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.HomeRules;
import io.gramme.ring.plan.Plan;
import java.util.Set;

/** The ring changes that complete the addition or removal of a region. For {@code dead}, see {@link RingChanges}. */
public final class RegionChanges {
    private RegionChanges() {}

    /** Lets a filling region serve. The caller must check that it has received all data. */
    public static ChangeResult open(Ring ring, int regionId, Set<Integer> dead) {
        Region region = ring.regions().byId(regionId);
        if (region == null || region.state() != RegionState.FILLING) {
            return RingChanges.refused(Reason.NOTHING_TO_DO, "region " + regionId + " is not filling");
        }
        return RingChanges.nextRing(
                ring, ring.members(), epoch -> ring.regions().with(region.withState(RegionState.SERVING, epoch)), dead);
    }

    /** Removes a leaving region and its members. The caller must check that the others have all its writes. */
    public static ChangeResult drop(Ring ring, int regionId, Set<Integer> dead) {
        Region region = ring.regions().byId(regionId);
        if (region == null || region.state() != RegionState.LEAVING) {
            return RingChanges.refused(Reason.NOTHING_TO_DO, "region " + regionId + " is not leaving");
        }
        if (ring.regions().homeChange().formerHomeId() == regionId) {
            return new ChangeResult.Refused(HomeRules.takeoverPendingRefusal(ring));
        }
        return RingChanges.nextRing(
                ring,
                ring.members().withoutRegion(regionId),
                epoch -> ring.regions().without(regionId),
                dead);
    }

    /**
     * Returns the regions of a plan, with the replica sets that the ring has now.
     *
     * <p>If a region is added or starts to leave, every partition counts as changed. Replicas then reject coordinators
     * with an older ring, which would not relay to the new region or would still accept writes in the leaving one.
     */
    static Regions planned(Ring ring, Plan plan, Epoch epoch) {
        boolean stateChanges = plan.regions().all().stream().anyMatch(region -> entersState(ring, region));
        return plan.regions().map(region -> {
            Region current = ring.regions().byId(region.id());
            Ownership ownership = current == null ? region.ownership() : current.ownership();
            Region next = region.withOwnership(stateChanges ? ownership.allChangedAt(epoch) : ownership);
            return entersState(ring, region) ? next.withState(region.state(), epoch) : next;
        });
    }

    private static boolean entersState(Ring ring, Region planned) {
        Region current = ring.regions().byId(planned.id());
        return current == null || current.state() != planned.state();
    }
}
