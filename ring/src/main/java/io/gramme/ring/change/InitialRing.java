package io.gramme.ring.change;

import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.Ownership;
import io.gramme.ring.Refusal.Reason;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Regions;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.VoterGroup;
import io.gramme.ring.plan.JoiningNode;
import io.gramme.ring.plan.Planner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Builds the first ring of a cluster. */
public final class InitialRing {
    private InitialRing() {}

    /**
     * Builds epoch 1.1 with exactly the given initial members. They are numbered in id order, so that each proposes the
     * same ring regardless of the order in which it discovered the others. The members may name several regions, each
     * of which gets the N of {@code shape}; the first in alphabetical order is the home region.
     */
    public static ChangeResult create(RingShape shape, List<JoiningNode> initialMembers) {
        return create(shape, initialMembers, FeatureLevel.FIRST);
    }

    /** @param level the feature level that all initial members support */
    public static ChangeResult create(RingShape shape, List<JoiningNode> initialMembers, FeatureLevel level) {
        if (initialMembers.isEmpty()) {
            return RingChanges.refused(Reason.NO_NODES, "a ring needs at least one initial member");
        }
        if (initialMembers.size() > Member.MAX_INDICES) {
            return RingChanges.refused(
                    Reason.NO_INDEX_LEFT, initialMembers.size() + " initial members, at most " + Member.MAX_INDICES);
        }
        long distinctNames =
                initialMembers.stream().map(JoiningNode::name).distinct().count();
        long distinctIds =
                initialMembers.stream().map(JoiningNode::id).distinct().count();
        if (distinctNames < initialMembers.size() || distinctIds < initialMembers.size()) {
            return RingChanges.refused(
                    Reason.ALREADY_KNOWN,
                    initialMembers.size() + " initial members have " + distinctIds + " ids and " + distinctNames
                            + " names; both must be distinct");
        }
        List<String> regions = initialMembers.stream()
                .map(JoiningNode::region)
                .filter(name -> !name.isEmpty())
                .distinct()
                .sorted()
                .toList();
        Optional<String> problem = checkRegions(regions, initialMembers, level);
        if (problem.isPresent()) {
            return RingChanges.refused(Reason.INVALID_VALUE, problem.get());
        }
        return new ChangeResult.Changed(
                ring(shape, initialMembers, regions.isEmpty() ? List.of(Region.DEFAULT_NAME) : regions, level));
    }

    private static Optional<String> checkRegions(List<String> regions, List<JoiningNode> nodes, FeatureLevel level) {
        if (regions.size() > Regions.MAX) {
            return Optional.of(
                    "the initial members name " + regions.size() + " regions, at most " + Regions.MAX + " are allowed");
        }
        if (!regions.isEmpty() && !level.allows(FeatureLevel.REGIONS)) {
            return Optional.of("regions need feature level " + FeatureLevel.REGIONS
                    + ", which an initial member does not support; upgrade it");
        }
        return nodes.stream()
                .filter(node -> regions.size() > 1 && node.region().isEmpty())
                .findFirst()
                .map(node ->
                        node.name() + " has no region; set its node.region to one of " + String.join(", ", regions));
    }

    private static Ring ring(RingShape shape, List<JoiningNode> nodes, List<String> regionNames, FeatureLevel level) {
        List<Member> initialMembers = new ArrayList<>();
        for (JoiningNode node :
                nodes.stream().sorted(Comparator.comparing(JoiningNode::id)).toList()) {
            initialMembers.add(
                    node.toMember(initialMembers.size()).withRegion(Math.max(0, regionNames.indexOf(node.region()))));
        }
        Members members = new Members(initialMembers, List.of(), initialMembers.size());
        List<Region> all = new ArrayList<>();
        for (String name : regionNames) {
            Ownership ownership =
                    Ownership.initial(Planner.initialTable(shape, members.inRegion(all.size())), Epoch.FIRST);
            all.add(new Region(
                    all.size(),
                    name,
                    RegionState.SERVING,
                    Epoch.FIRST.packed(),
                    shape.replicas(),
                    shape.zones(),
                    ownership));
        }
        Regions regions = new Regions(all, 0, 0, all.size());
        VoterGroup group = VoterGroup.choose(members, regions, List.of(), Set.of());
        return new Ring(shape, Epoch.FIRST, members, regions.local().ownership(), group, level, regions);
    }
}
