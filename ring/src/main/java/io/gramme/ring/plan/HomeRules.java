package io.gramme.ring.plan;

import io.gramme.ring.HomeChange;
import io.gramme.ring.Refusal;
import io.gramme.ring.Refusal.Reason;
import io.gramme.ring.Region;
import io.gramme.ring.Regions;
import io.gramme.ring.Ring;
import org.jspecify.annotations.Nullable;

/** Refuses the plans that would take away what a new home region needs to take over the strong keys. */
public final class HomeRules {
    private HomeRules() {}

    /**
     * Returns the reason why a plan would endanger strong keys, or null.
     *
     * @param planned the regions after the plan, seen from the one that it concerns
     */
    public static @Nullable Refusal check(Ring ring, Regions planned) {
        Region home = ring.regions().home();
        HomeChange change = ring.regions().homeChange();
        boolean dropsLostRegion = planned.size() < ring.regions().size();
        boolean movesHome = planned.home().id() != home.id();
        if (!ring.hasStrongKeys() || dropsLostRegion) {
            return null;
        } else if (change.isPending() && (movesHome || planned.local().id() == change.formerHomeId())) {
            return takeoverPendingRefusal(ring);
        } else if (movesHome && home.ownership().movingCount() > 0) {
            return new Refusal(
                    Reason.STILL_NEEDED,
                    "region " + home.name() + " cannot hand over its strong keys while its partitions are moving;"
                            + " wait until the moves have finished");
        }
        return null;
    }

    public static Refusal takeoverPendingRefusal(Ring ring) {
        return new Refusal(
                Reason.STILL_NEEDED,
                "region " + ring.regions().home().name() + " is still taking over the strong keys from the former home"
                        + " region; retry when it has finished; gramme cluster status shows what it waits for");
    }
}
