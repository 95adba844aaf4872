package io.gramme.node.cluster.topology;

import io.gramme.ring.Member;
import io.gramme.ring.Refusal;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.RingChanges;
import io.gramme.ring.codec.RingCodec;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.Plan;
import io.gramme.ring.plan.PlanCost;
import io.gramme.ring.plan.PlanRequest;
import io.gramme.ring.plan.Planner;
import io.gramme.ring.plan.PlanningResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** The result of planning a list of edits. The methods are pure and slow for large rings, so they run on a worker. */
sealed interface PlanDraft {
    /** The number of used node indices from which a plan that adds a node carries a warning. */
    int INDEX_WARNING_THRESHOLD = 3_000;

    /** The edits cannot be applied. */
    record Invalid(Refusal refusal) implements PlanDraft {}

    static PlanDraft of(Ring ring, List<Edit> edits) {
        PlanningResult planning = Planner.plan(ring, new PlanRequest(edits, false));
        boolean tooFewNodes = planning instanceof PlanningResult.Refused refused
                && refused.refusal().reason() == Refusal.Reason.TOO_FEW_NODES;
        if (tooFewNodes) {
            planning = Planner.plan(ring, new PlanRequest(edits, true));
        }
        if (planning instanceof PlanningResult.Refused refused) {
            return new Invalid(refused.refusal());
        }
        Plan plan = ((PlanningResult.Planned) planning).plan();
        ChangeResult change = RingChanges.commit(ring, plan, Set.of());
        if (change instanceof ChangeResult.Refused refused) {
            return new Invalid(refused.refusal());
        }
        String etag = Long.toHexString(RingCodec.hash(((ChangeResult.Changed) change).next()));
        return new Valid(plan, etag, tooFewNodes, tooFewNodes ? unreplaced(plan, edits) : List.of());
    }

    /** The region's lost members that no edit names. Every plan removes them all the same. */
    private static List<String> unreplaced(Plan plan, List<Edit> edits) {
        return plan.base().members().inRegion(plan.region().id()).stream()
                .filter(member -> plan.base().isLost(member.index()))
                .filter(member -> edits.stream()
                        .noneMatch(edit -> edit instanceof Edit.OfMember named && named.node() == member.index()))
                .map(Member::name)
                .toList();
    }

    /** A plan that can be committed. */
    record Valid(Plan plan, String etag, boolean needsAllowFewer, List<String> unreplaced) implements PlanDraft {
        PlanView view(List<String> edits, SizeEstimates sizes) {
            boolean removesRegion =
                    RegionLossCheck.droppedBy(plan) != null || plan.region().state() == RegionState.LEAVING;
            PlanCost cost = removesRegion && plan.changedMembers().isEmpty()
                    ? new PlanCost(0, 0, 0, List.of(), List.of())
                    : PlanCost.of(plan, sizes::bytesOf, Math.max(1.0, (double) sizes.bytesPerSecond()));
            List<String> warnings = new ArrayList<>(RegionWarnings.of(plan));
            if (plan.addsRegion()) {
                long copyBytes = IntStream.range(0, plan.owners().partitionCount())
                        .mapToLong(sizes::bytesOf)
                        .sum();
                warnings.add("about " + copyBytes + " bytes cross the link to "
                        + plan.region().name() + "; the estimated"
                        + " time does not include the limits of that link and of regions.throttle");
            }
            if (!cost.loads().isEmpty()) {
                warnings.addAll(warnings(cost, sizes));
            }
            return new PlanView(
                    etag,
                    plan.base().epoch(),
                    regionName(),
                    edits,
                    cost,
                    sizes.diskBytes(cost.bytes()),
                    warnings,
                    needsAllowFewer,
                    unreplaced);
        }

        private String regionName() {
            Region dropped = RegionLossCheck.droppedBy(plan);
            if (dropped != null) {
                return dropped.name();
            }
            return plan.regions().isMultiRegion() ? plan.region().name() : "";
        }

        private List<String> warnings(PlanCost cost, SizeEstimates sizes) {
            List<String> warnings = new ArrayList<>();
            int replicas = plan.region().replicas();
            int activeInRing = plan.activeMembers().size();
            if (activeInRing < replicas) {
                warnings.add("only " + activeInRing + " nodes would be "
                        + (plan.addsRegion() ? "in the region" : "left") + " and N is " + replicas
                        + ": every partition would have fewer than N owners; "
                        + (unreplaced.isEmpty() ? "" : "also replace " + String.join(" and ", unreplaced) + ", or ")
                        + "commit with --allow-fewer");
            }
            int underSpread = countSetsWithFewZones(plan);
            if (underSpread > 0) {
                warnings.add(underSpread + " partitions have owners in fewer zones than are available");
            }
            int usedIndices = plan.members().nextIndex();
            if (usedIndices >= INDEX_WARNING_THRESHOLD
                    && usedIndices > plan.base().members().nextIndex()) {
                warnings.add(
                        usedIndices + " of the cluster's " + Member.MAX_INDICES
                                + " node indices would be used, and no node"
                                + " can join after the last; to replace a machine without using an index, move its data directory");
            }
            for (PlanCost.Load load : cost.loads()) {
                long incomingBytes = cost.pairs().stream()
                        .filter(pair -> pair.to() == load.node())
                        .mapToLong(PlanCost.PairMoves::bytes)
                        .sum();
                long neededBytes = sizes.diskBytes(incomingBytes);
                long free = sizes.freeBytes().getOrDefault(load.node(), -1L);
                if (neededBytes > Math.max(0, free)) {
                    warnings.add(load.name() + " would need about " + neededBytes + " bytes of disk space, but "
                            + (free < 0 ? "did not report its free space" : "has " + free + " below its watermark")
                            + "; a move to a full disk pauses");
                }
                Member member = plan.members().at(load.node());
                if (load.before() == 0 && load.after() == 0 && member != null && member.isActive()) {
                    warnings.add(load.name() + " would own nothing: its zone has enough nodes");
                }
            }
            return warnings;
        }

        /** Counts the replica sets that span fewer zones than the number of zones and owners allows. */
        private static int countSetsWithFewZones(Plan plan) {
            long availableZones =
                    plan.activeMembers().stream().map(Member::zone).distinct().count();
            int count = 0;
            for (int p = 0; p < plan.owners().partitionCount(); p++) {
                Set<String> zones = new HashSet<>();
                for (int node : plan.owners().replicaSet(p).toArray()) {
                    Member member = plan.members().at(node);
                    zones.add(member == null ? "" : member.zone());
                }
                long maxZones = Math.min(
                        availableZones,
                        Math.min(
                                plan.region().zones(),
                                plan.owners().replicaSet(p).size()));
                count += zones.size() < maxZones ? 1 : 0;
            }
            return count;
        }
    }
}
