package io.gramme.ring.change;

import io.gramme.ring.Epoch;
import io.gramme.ring.HomeChange;
import io.gramme.ring.Refusal.Reason;
import io.gramme.ring.Regions;
import io.gramme.ring.Ring;
import java.util.Set;

/**
 * The rules for changing the home region of a ring with strong keys.
 *
 * <p>The change makes every partition count as changed, so the former acceptors refuse the ballots of older rings, and
 * all later ballots are higher. The new acceptors then copy from the former ones. Until {@link #endPendingChange}, the
 * former home region therefore keeps its members and replica sets, unless it is lost.
 */
public final class HomeChanges {
    private HomeChanges() {}

    /**
     * Returns the regions of the ring version {@code epoch}, with a pending change if they have another home region.
     */
    static Regions withPendingChange(Ring ring, Regions next, Epoch epoch) {
        HomeChange last = ring.regions().homeChange();
        int home = ring.regions().home().id();
        return ring.hasStrongKeys() && next.home().id() != home
                ? allChangedAt(next, epoch).withHomeChange(new HomeChange(epoch.packed(), home, last.since()))
                : next.withHomeChange(last);
    }

    static Regions allChangedAt(Regions regions, Epoch epoch) {
        return regions.map(region -> region.withOwnership(region.ownership().allChangedAt(epoch)));
    }

    /** Ends a pending change. The caller must check that a majority of each partition's new owners has taken over. */
    public static ChangeResult endPendingChange(Ring ring, Set<Integer> dead) {
        HomeChange change = ring.regions().homeChange();
        if (!change.isPending()) {
            return RingChanges.refused(Reason.NOTHING_TO_DO, "no change of the home region is pending");
        }
        ChangeResult next = RingChanges.nextRing(ring, ring.members(), epoch -> ring.regions(), dead);
        if (!(next instanceof ChangeResult.Changed changed)) {
            return next;
        }
        Ring ended = changed.next();
        Regions regions = ended.regions().withHomeChange(HomeChange.ended(change.since()));
        return new ChangeResult.Changed(ended.with(ended.epoch(), ended.members(), regions, ended.voters()));
    }
}
