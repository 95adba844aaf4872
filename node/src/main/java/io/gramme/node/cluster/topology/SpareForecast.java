package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.Presence.Observation;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies the checks of a replacement's plan before any member has died, so that the status reports a spare that is too
 * small. The plans are kept while the ring and the spares stay the same. Confined to the control loop.
 */
final class SpareForecast {
    private static final long INTERVAL_MILLIS = 60_000;

    private final Replacer.Ports ports;
    private final Clock clock;
    private Map<String, Brake> brakes = Map.of();
    private Map<Edit.Replace, PlanDraft> drafts = Map.of();
    private @Nullable Ring plannedRing;
    private long nextMillis;
    private boolean running;

    SpareForecast(Replacer.Ports ports, Clock clock) {
        this.ports = ports;
        this.clock = clock;
    }

    /** Starts a forecast if one is due, and returns the latest brakes by member. */
    Map<String, Brake> check(Observation observation) {
        Ring ring = observation.ring();
        Map<Edit.Replace, ReplacementRules> cases = ReplacementRules.casesIfDead(observation);
        boolean isPlanned = ring.equals(plannedRing) && cases.keySet().equals(drafts.keySet());
        if (cases.isEmpty()) {
            brakes = Map.of();
            drafts = Map.of();
        } else if (!running && (!isPlanned || clock.monotonicMillis() >= nextMillis)) {
            running = true;
            nextMillis = clock.monotonicMillis() + INTERVAL_MILLIS;
            Map<Edit.Replace, PlanDraft> known = isPlanned ? drafts : Map.of();
            ports.planner().run(() -> plan(ring, cases.keySet(), known), planned -> {
                drafts = planned.get();
                plannedRing = ring;
                poll(ring, cases, drafts);
            });
        }
        return brakes;
    }

    private static Map<Edit.Replace, PlanDraft> plan(
            Ring ring, Set<Edit.Replace> edits, Map<Edit.Replace, PlanDraft> known) {
        Map<Edit.Replace, PlanDraft> drafts = new HashMap<>(known);
        edits.forEach(edit -> drafts.computeIfAbsent(edit, _ -> PlanDraft.of(ring, List.of(edit))));
        return drafts;
    }

    private void poll(Ring ring, Map<Edit.Replace, ReplacementRules> cases, Map<Edit.Replace, PlanDraft> planned) {
        Map<NodeId, Member> spares = new LinkedHashMap<>();
        cases.keySet()
                .forEach(edit -> spares.put(
                        edit.joiningNode().id(),
                        edit.joiningNode().toMember(ring.members().nextIndex())));
        Map<NodeId, SizeEstimates> sizes = new HashMap<>();
        ScatterGather.<Member, Boolean>queryEach(
                spares.values(),
                (spare, onDone) -> ports.sizes().accept(List.of(spare), estimates -> {
                    sizes.put(spare.id(), estimates);
                    onDone.accept(true);
                }),
                done -> {
                    running = false;
                    brakes = judge(cases, planned, sizes);
                });
    }

    /** A member is protected if one of its spares passes, because the attempts take turns among them. */
    private static Map<String, Brake> judge(
            Map<Edit.Replace, ReplacementRules> cases,
            Map<Edit.Replace, PlanDraft> planned,
            Map<NodeId, SizeEstimates> sizes) {
        Map<String, Brake> found = new TreeMap<>();
        Set<String> protectedMembers = new HashSet<>();
        cases.forEach((edit, rules) -> {
            SizeEstimates estimates =
                    Objects.requireNonNull(sizes.get(edit.joiningNode().id()));
            Brake brake = rules.checkDraft(Objects.requireNonNull(planned.get(edit)), estimates);
            // A node without partitions cannot estimate sizes, and a missed poll says nothing about the spare.
            if (brake == null
                    || brake.kind() == Brake.Kind.NO_RESPONSE
                    || estimates.bytes().isEmpty()) {
                protectedMembers.add(rules.memberName());
            } else {
                found.put(rules.memberName(), brake);
            }
        });
        found.keySet().removeAll(protectedMembers);
        return found;
    }
}
