package io.gramme.ring.plan;

import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.OwnerTable;
import io.gramme.ring.Ownership;
import io.gramme.ring.Refusal;
import io.gramme.ring.Refusal.Reason;
import io.gramme.ring.Region;
import io.gramme.ring.Regions;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes plans. Pure and deterministic: the same ring and request give the same plan on every machine. */
public final class Planner {
    private Planner() {}

    /** Returns the plan that applies the request to {@code ring}, or a refusal. A plan concerns one region. */
    public static PlanningResult plan(Ring ring, PlanRequest request) {
        Regions regions;
        try {
            regions = RegionPlanner.apply(ring, request.edits());
        } catch (RegionPlanner.Refused refused) {
            return new PlanningResult.Refused(refused.refusal());
        } catch (IllegalArgumentException e) {
            return new PlanningResult.Refused(new Refusal(Reason.INVALID_VALUE, String.valueOf(e.getMessage())));
        }
        Ring base = ring.regions().byId(regions.local().id()) == null
                ? ring
                : ring.seenFromRegion(regions.local().id());
        PlanningResult result = movesData(request.edits())
                ? place(base, regions, request)
                : new PlanningResult.Planned(withoutMoves(base, regions));
        return result instanceof PlanningResult.Planned planned && changesNothing(planned.plan())
                ? new PlanningResult.Refused(
                        new Refusal(Reason.NOTHING_TO_DO, "ring " + ring.epoch() + " already matches the plan"))
                : result;
    }

    /** An empty plan rebalances. Naming a region, making it the home region and removing it move no partition. */
    private static boolean movesData(List<Edit> edits) {
        return edits.isEmpty()
                || edits.stream()
                        .anyMatch(edit -> !(edit instanceof Edit.OfExistingRegion) || edit instanceof Edit.SetReplicas);
    }

    private static Plan withoutMoves(Ring base, Regions regions) {
        Members members = base.members();
        for (Region region : base.regions().all()) {
            members = regions.byId(region.id()) == null ? members.withoutRegion(region.id()) : members;
        }
        OwnerTable intended = OwnerTable.of(base.shape().partitions().count(), base.ownership()::targetOrCurrent);
        return new Plan(base, members, intended, regions);
    }

    private static PlanningResult place(Ring base, Regions regions, PlanRequest request) {
        Region region = regions.local();
        MemberEditor editor = new MemberEditor(base.members(), region.id());
        for (Edit edit : request.edits()) {
            Refusal refusal = editor.apply(edit);
            if (refusal != null) {
                return new PlanningResult.Refused(refusal);
            }
        }
        Members members = editor.members();
        Refusal tooFew = checkCount(base, members, region, request.allowFewer());
        if (tooFew != null) {
            return new PlanningResult.Refused(tooFew);
        }
        RingShape shape = base.shape().forRegion(region);
        if (region.id() != base.region().id()) {
            OwnerTable table = initialTable(shape, members.activeIn(region.id()));
            Region added = region.withOwnership(Ownership.initial(table, base.epoch()));
            return new PlanningResult.Planned(new Plan(base, members, table, regions.with(added)));
        }
        OwnerTableBuilder builder = new OwnerTableBuilder(shape, members, base, editor.replacedByNewNode());
        boolean onlyReplaced =
                !request.edits().isEmpty() && request.edits().stream().allMatch(edit -> edit instanceof Edit.Replace);
        OwnerTable substituted = onlyReplaced ? builder.tableWithReplacements() : null;
        return new PlanningResult.Planned(
                new Plan(base, members, substituted != null ? substituted : builder.build(), regions));
    }

    /** Computes the table of a first ring, which has no previous owners. Requires at least one active member. */
    public static OwnerTable initialTable(RingShape shape, Members members) {
        return initialTable(shape, members.active());
    }

    /** Computes the first table of a region with these active members. */
    public static OwnerTable initialTable(RingShape shape, List<Member> active) {
        return OwnerTableBuilder.initial(shape, active).build();
    }

    private static @Nullable Refusal checkCount(Ring ring, Members members, Region region, boolean allowFewer) {
        int before = ring.members().activeIn(region.id()).size();
        int after = members.activeIn(region.id()).size();
        int replicas = region.replicas();
        if (after == 0) {
            return new Refusal(Reason.NO_NODES, "the plan leaves no node that may own a partition");
        }
        boolean setsN =
                region.id() != ring.region().id() || replicas != ring.shape().replicas();
        boolean shrinks = ring.current(0).size() > after || before > after;
        if (after < replicas && (shrinks || setsN) && !allowFewer) {
            return new Refusal(
                    Reason.TOO_FEW_NODES,
                    "the plan leaves " + after + " nodes (" + before + " are active now) and N is " + replicas
                            + ": every partition would have " + after + " owners; --allow-fewer permits it");
        }
        return null;
    }

    private static boolean changesNothing(Plan plan) {
        if (!plan.members().equals(plan.base().members())
                || !plan.regions().hasSameSettings(plan.base().regions())) {
            return false;
        }
        for (int p = 0; p < plan.owners().partitionCount(); p++) {
            if (!plan.owners().replicaSet(p).sameOwners(plan.base().ownership().targetOrCurrent(p))) {
                return false;
            }
        }
        return true;
    }
}
