package io.gramme.ring.change;

import static io.gramme.ring.RegionFixture.node;
import static io.gramme.ring.RegionFixture.ring;
import static io.gramme.ring.RingFixture.changed;
import static io.gramme.ring.RingFixture.commit;
import static io.gramme.ring.RingFixture.plan;
import static io.gramme.ring.RingFixture.refusalOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.HomeChange;
import io.gramme.ring.Refusal.Reason;
import io.gramme.ring.Ring;
import io.gramme.ring.codec.Decoded;
import io.gramme.ring.codec.RingCodec;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.Plan;
import io.gramme.ring.plan.PlanRequest;
import io.gramme.ring.plan.Planner;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HomeChangesTest {
    private static final int EU = 0;
    private static final int US = 1;
    private static final Set<Integer> NONE = Set.of();

    private final Ring withStrongKeys = changed(RingChanges.enableStrongKeys(ring(3, 3), NONE));

    private static void assertAllChanged(Ring ring) {
        assertThat(ring.regions().all())
                .allMatch(region ->
                        region.ownership().changedAt(0) == ring.epoch().packed());
    }

    @Test
    void aChangeIsPendingUntilItEndsAndInvalidatesAllBallots() {
        Ring pending = commit(withStrongKeys, new Edit.SetHome(US));
        long since = pending.epoch().packed();
        assertThat(pending.regions().homeChange()).isEqualTo(new HomeChange(since, EU, 0));
        assertThat(pending.level()).isEqualTo(withStrongKeys.level());
        assertAllChanged(pending);

        Ring ended = changed(HomeChanges.endPendingChange(pending, NONE));
        assertThat(ended.regions().homeChange()).isEqualTo(HomeChange.ended(since));
        assertThat(refusalOf(HomeChanges.endPendingChange(ended, NONE)).reason())
                .isEqualTo(Reason.NOTHING_TO_DO);

        Ring reverted = commit(ended, new Edit.SetHome(EU));
        assertThat(reverted.regions().homeChange())
                .isEqualTo(new HomeChange(reverted.epoch().packed(), US, since));
        for (Ring ring : List.of(pending, ended, reverted)) {
            assertThat(RingCodec.decode(RingCodec.encode(ring))).isEqualTo(new Decoded.Valid<>(ring.seenFromHome()));
        }
    }

    @Test
    void withoutStrongKeysThereIsNothingToHandOver() {
        assertThat(commit(ring(3, 3), new Edit.SetHome(US)).regions().homeChange())
                .isEqualTo(HomeChange.NONE);
    }

    @Test
    void theFormerHomeRegionKeepsItsOwnersWhileTheChangeIsPending() {
        Ring pending = commit(withStrongKeys, new Edit.SetHome(US));

        for (Edit edit :
                List.of(new Edit.Join(node(3, "eu")), new Edit.SetHome(EU), new Edit.RemoveRegion(EU, false))) {
            assertThat(refusalOf(Planner.plan(pending, PlanRequest.of(edit))).text())
                    .contains("still taking over");
        }
        assertThat(commit(pending, new Edit.Join(node(103, "us"))).regions().homeChange())
                .isEqualTo(pending.regions().homeChange());
        assertThat(commit(pending, new Edit.RemoveRegion(EU, true)).regions().size())
                .isOne();
    }

    @Test
    void aLeavingHomeRegionIsDroppedOnlyAfterTheHandover() {
        Ring leaving = commit(withStrongKeys, new Edit.RemoveRegion(EU, false));

        assertThat(refusalOf(RegionChanges.drop(leaving, EU, NONE)).reason()).isEqualTo(Reason.STILL_NEEDED);
        Ring dropped = changed(RegionChanges.drop(changed(HomeChanges.endPendingChange(leaving, NONE)), EU, NONE));
        assertThat(dropped.regions().homeChange().since())
                .isEqualTo(leaving.epoch().packed());
    }

    @Test
    void aHomeRegionWithMovingPartitionsCannotHandOver() {
        Ring moving = commit(ring(3, 3), new Edit.Join(node(3, "eu")));
        Plan staged = plan(moving, new Edit.SetHome(US));
        Ring enabled = changed(RingChanges.enableStrongKeys(moving, NONE));

        assertThat(refusalOf(Planner.plan(enabled, PlanRequest.of(new Edit.SetHome(US))))
                        .text())
                .contains("moving");
        assertThat(refusalOf(RingChanges.commit(enabled, staged, NONE)).text()).contains("moving");
    }

    @Test
    void theLossOfTheHomeRegionIsAPendingChangeToo() {
        Ring after = changed(Recovery.loseRegion(withStrongKeys, EU, NONE));

        assertThat(after.regions().homeChange())
                .isEqualTo(new HomeChange(after.epoch().packed(), EU, 0));
    }

    @Test
    void anAcceptedLossInvalidatesTheBallotsOfCopiesInOtherRegions() {
        assertAllChanged(changed(Recovery.markLost(withStrongKeys, NONE, NONE)));
    }
}
