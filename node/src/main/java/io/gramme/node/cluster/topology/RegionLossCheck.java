package io.gramme.node.cluster.topology;

import io.gramme.ring.Member;
import io.gramme.ring.Refusal;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Plan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a region may be declared lost. That discards the writes that it has not sent yet, so it is refused
 * while one of its nodes is known to run. Confined to the control loop.
 */
final class RegionLossCheck {
    private RegionLossCheck() {}

    /** Returns the reason why a plan may not drop a region as lost, or {@code null} if it may or drops none. */
    static PlanResult.@Nullable Refused check(RingProposer proposer, Plan plan) {
        Region lost = droppedBy(plan);
        if (lost == null) {
            return null;
        }
        Ring ring = plan.base();
        PlanResult.Refused refusal = refuseIfRunning(proposer, ring, lost);
        List<Integer> members =
                ring.members().inRegion(lost.id()).stream().map(Member::index).toList();
        if (refusal != null || proposer.canDecideWithout(ring, members)) {
            return refusal;
        }
        return new PlanResult.Refused(
                Refusal.Reason.STILL_NEEDED.text(),
                "no plan can be decided without region " + lost.name() + ", because too few other voters can vote;"
                        + " use gramme cluster recover --lost-region " + lost.name());
    }

    /** The region that a plan drops as lost, or {@code null}. */
    static @Nullable Region droppedBy(Plan plan) {
        return plan.base().regions().all().stream()
                .filter(region -> plan.regions().byId(region.id()) == null)
                .findFirst()
                .orElse(null);
    }

    /** Returns a refusal if this node is in the region or considers one of its members alive, or else {@code null}. */
    static PlanResult.@Nullable Refused refuseIfRunning(RingProposer proposer, Ring ring, Region region) {
        List<String> running = ring.members().inRegion(region.id()).stream()
                .filter(member -> proposer.liveness(member).isAliveOrSuspect())
                .map(Member::name)
                .sorted()
                .toList();
        return running.isEmpty()
                ? proposer.refuseIfSignOfLife(ring, member -> member.region() == region.id())
                : new PlanResult.Refused(
                        Refusal.Reason.STILL_NEEDED.text(),
                        "region " + region.name() + " is not lost, because these nodes are not down: "
                                + String.join(", ", running) + "; use gramme plan region remove " + region.name()
                                + ", or stop them and wait until gramme cluster status in another region shows them"
                                + " as dead");
    }
}
