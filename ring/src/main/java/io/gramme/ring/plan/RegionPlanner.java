package io.gramme.ring.plan;

import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.Refusal;
import io.gramme.ring.Refusal.Reason;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Regions;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds the region that a plan concerns, and applies the edits that change regions rather than members. */
final class RegionPlanner {
    private RegionPlanner() {}

    /** Thrown inside the planner for an edit that cannot be applied. */
    static final class Refused extends RuntimeException {
        private final Refusal refusal;

        Refused(Reason reason, String text) {
            super(text, null, false, false);
            this.refusal = new Refusal(reason, text);
        }

        Refusal refusal() {
            return refusal;
        }
    }

    /**
     * Returns the regions after the edits, seen from the one that they concern. A region that is added has the replica
     * sets of the home region as a placeholder.
     */
    static Regions apply(Ring ring, List<Edit> edits) {
        if (!ring.level().allows(FeatureLevel.REGIONS) && edits.stream().anyMatch(Edit.OfRegion.class::isInstance)) {
            throw new Refused(
                    Reason.INVALID_VALUE,
                    "regions and changes of N need feature level " + FeatureLevel.REGIONS
                            + ", but the cluster is at level " + ring.level() + "; upgrade all members first");
        }
        Regions regions = ring.regions();
        for (Edit edit : edits) {
            if (edit instanceof Edit.AddRegion add) {
                regions = add(ring, regions, add);
            }
        }
        regions = regions.seenFrom(affectedRegionId(ring, regions, edits));
        for (Edit edit : edits) {
            if (edit instanceof Edit.SetReplicas replicas) {
                regions = regions.with(regions.local().withReplicas(replicas.n()));
            } else if (edit instanceof Edit.RenameRegion rename) {
                regions = regions.with(regions.local().withName(rename.name()));
            } else if (edit instanceof Edit.SetHome) {
                regions = regions.withHome(regions.local().id());
            } else if (edit instanceof Edit.RemoveRegion remove) {
                if (edits.size() > 1) {
                    throw new Refused(Reason.INVALID_VALUE, "a plan that removes a region can contain no other change");
                }
                regions = remove(ring, regions, remove.lost());
            }
        }
        Refusal homeRefusal = HomeRules.check(ring, regions);
        if (homeRefusal != null) {
            throw new Refused(homeRefusal.reason(), homeRefusal.text());
        }
        return regions;
    }

    private static Regions add(Ring ring, Regions regions, Edit.AddRegion add) {
        if (regions.byName(add.name()).isPresent()) {
            throw new Refused(Reason.ALREADY_KNOWN, "the cluster already has a region " + add.name());
        }
        checkNoChangePending(regions, "added");
        return regions.with(new Region(
                regions.nextId(),
                add.name(),
                RegionState.FILLING,
                ring.epoch().packed(),
                add.replicas(),
                add.replicas(),
                regions.home().ownership()));
    }

    private static Regions remove(Ring ring, Regions regions, boolean lost) {
        Region region = regions.local();
        Region home = regions.homeWithout(region.id())
                .orElseThrow(() -> new Refused(
                        Reason.NO_NODES, region.name() + " is the only serving region and cannot be removed"));
        if (lost) {
            return regions.withHome(home.id()).without(region.id());
        }
        if (region.state() == RegionState.LEAVING) {
            throw new Refused(Reason.NOTHING_TO_DO, "region " + region.name() + " is already leaving");
        }
        if (region.isServing()) {
            checkNoChangePending(regions, "removed");
        }
        return regions.withHome(home.id()).with(region.withState(RegionState.LEAVING, ring.epoch()));
    }

    private static void checkNoChangePending(Regions regions, String action) {
        for (Region region : regions.all()) {
            if (!region.isServing() || region.ownership().movingCount() > 0) {
                String activity = region.isServing()
                        ? "moving partitions"
                        : region.state().text();
                throw new Refused(
                        Reason.STILL_NEEDED,
                        "a region cannot be " + action + " while region " + region.name() + " is " + activity
                                + "; wait until that has finished");
            }
        }
    }

    /** The id of the one region that all edits concern; the local one if there are no edits. */
    private static int affectedRegionId(Ring ring, Regions regions, List<Edit> edits) {
        Set<Integer> ids = new TreeSet<>();
        for (Edit edit : edits) {
            if (edit instanceof Edit.OfRegion ofRegion) {
                ids.add(editedRegion(regions, ofRegion).id());
            }
            if (edit instanceof Edit.OfMember ofMember) {
                Member member = ring.member(ofMember.node());
                if (member != null) {
                    ids.add(member.region());
                }
            }
            if (edit instanceof Edit.Join join) {
                ids.add(regionOf(regions, join.joiningNode()).id());
            } else if (edit instanceof Edit.Replace replace
                    && !replace.joiningNode().region().isEmpty()) {
                ids.add(regionOf(regions, replace.joiningNode()).id());
            }
        }
        if (ids.size() > 1) {
            String names = regions.all().stream()
                    .filter(region -> ids.contains(region.id()))
                    .map(Region::name)
                    .collect(Collectors.joining(" and "));
            throw new Refused(
                    Reason.INVALID_VALUE,
                    "a plan can change only one region, but this one changes " + names + "; commit one plan for each");
        }
        return ids.isEmpty() ? regions.local().id() : ids.iterator().next();
    }

    private static Region editedRegion(Regions regions, Edit.OfRegion edit) {
        Region region = edit instanceof Edit.OfExistingRegion existing
                ? regions.byId(existing.region())
                : regions.byName(((Edit.AddRegion) edit).name()).orElse(null);
        if (region == null) {
            throw new Refused(Reason.UNKNOWN_MEMBER, "the region is no longer part of the cluster");
        }
        return region;
    }

    private static Region regionOf(Regions regions, JoiningNode node) {
        if (node.region().isEmpty() && regions.isMultiRegion()) {
            throw new Refused(
                    Reason.INVALID_VALUE,
                    node.name() + " has no region; set its node.region to one of " + regions.names());
        }
        return node.region().isEmpty()
                ? regions.local()
                : regions.byName(node.region())
                        .orElseThrow(() -> new Refused(
                                Reason.INVALID_VALUE,
                                node.name() + " is in region " + node.region() + ", but the cluster has only "
                                        + regions.names() + "; add the region with gramme plan region add"));
    }
}
