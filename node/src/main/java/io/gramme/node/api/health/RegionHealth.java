package io.gramme.node.api.health;

import io.gramme.common.text.Units;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.membership.RefusingMembers;
import io.gramme.node.replication.region.RegionLag;
import io.gramme.node.replication.region.RegionProgress;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** Describes the regions that are unreachable, lag behind, or are filling or leaving. Each reason names a region. */
public final class RegionHealth {
    private static final String REGIONS_COMMAND = "gramme cluster regions";

    private final ClusterView view;
    private final Ring ring;
    private final ReplicationLag lag;
    private final List<Region> unreachable;

    RegionHealth(ClusterView view, Ring ring, ReplicationLag lag) {
        this.view = view;
        this.ring = ring;
        this.lag = lag;
        this.unreachable = unreachableRegions(view, ring);
    }

    /** Returns the other regions of which no member is up. */
    public static List<Region> unreachableRegions(ClusterView view, Ring ring) {
        OwnerLiveness liveness = new OwnerLiveness(view, ring);
        return ring.regions().remoteRegions().stream()
                .filter(region -> ring.members().inRegion(region.id()).stream()
                        .noneMatch(member -> liveness.isUp(member.index())))
                .toList();
    }

    /** Whether the member's whole region is unreachable, in which case it needs no reason of its own. */
    boolean isInUnreachableRegion(Member member) {
        return isUnreachable(member.region());
    }

    private boolean isUnreachable(int id) {
        return unreachable.stream().anyMatch(region -> region.id() == id);
    }

    /** @param allServed whether every partition is available in some region that serves clients */
    List<HealthReason> reasons(boolean allServed) {
        List<HealthReason> reasons = new ArrayList<>();
        unreachable.forEach(region -> reasons.add(unreachableReason(region)));
        for (Region region : ring.regions().all()) {
            int toRefill = isUnreachable(region.id())
                    ? 0
                    : lag.status().partitionsToRefill(region.id()).cardinality();
            if (toRefill > 0) {
                reasons.add(refillReason(region, toRefill));
            }
            // A filling region lags by design.
            String excessLag = region.isServing() ? describeExcessLag(region) : "";
            if (!region.isServing()) {
                reasons.add(transitionReason(region, allServed));
            } else if (!excessLag.isEmpty()) {
                reasons.add(lagReason(region, excessLag));
            }
        }
        return reasons;
    }

    private HealthReason unreachableReason(Region region) {
        String name = region.name();
        Region local = ring.region();
        boolean isHome = region.id() == ring.regions().home().id();
        String text = name + " is unreachable from " + local.name() + ": none of the region's "
                + ring.members().inRegion(region.id()).size() + " nodes responds"
                + (local.isServing()
                        ? "; " + local.name() + " keeps serving local requests, and sends the writes later"
                        : "")
                + (isHome && ring.hasStrongKeys() ? "; strong keys and locks are unavailable here" : "")
                + (new OwnerLiveness(view, ring).hasVotingMajority() ? "" : "; the ring cannot be changed from here");
        return new HealthReason(
                name,
                "region-unreachable",
                text,
                "check its nodes and the network between the regions"
                        + new RefusingMembers(view, ring)
                                .lastResort("; only if the region will never return: " + dropCommand(region)));
    }

    /** The command that drops an unreachable region for good. */
    String dropCommand(Region region) {
        return new OwnerLiveness(view, ring).hasVotingMajority()
                ? "gramme plan region remove " + region.name() + " --lost"
                : "gramme cluster recover --lost-region " + region.name();
    }

    /** Lists the lags towards a region that exceed the limit. Those from unreachable regions are only old reports. */
    private String describeExcessLag(Region to) {
        StringJoiner lags = new StringJoiner(" and ");
        for (Region from : ring.regions().all()) {
            RegionLag regionLag = from.id() == to.id() || isUnreachable(from.id())
                    ? null
                    : lag.status().lag(from.id(), to.id());
            if (regionLag != null && regionLag.millis() > lag.limit().toMillis()) {
                lags.add(regionLag.millis() / 1000 + " s behind " + from.name());
            }
        }
        return lags.toString();
    }

    private HealthReason lagReason(Region region, String excessLag) {
        return new HealthReason(
                region.name(),
                "region-lag",
                region.name() + " is " + excessLag + ", more than regions.maxLag ("
                        + Units.formatMillis(lag.limit().toMillis())
                        + "): the region lacks recent writes, and purging waits until it has them",
                isUnreachable(region.id())
                        ? "gramme cluster wait --for caught-up, once it is reachable again"
                        : REGIONS_COMMAND
                                + "; if the lag does not fall, check the link's bandwidth and regions.throttle");
    }

    private HealthReason refillReason(Region region, int partitions) {
        List<Integer> indices = lag.status().awaitedByRefill(region.id());
        String awaited = ring.members().all().stream()
                .filter(member -> indices.contains(member.index()))
                .map(Member::name)
                .collect(Collectors.joining(", "));
        return new HealthReason(
                region.name(),
                "region-refilling",
                region.name() + " has lost the owners of " + partitions
                        + " partitions: their new owners serve them once they have fetched them from the other regions"
                        + (awaited.isEmpty() ? "" : "; the refill waits for " + awaited),
                awaited.isEmpty()
                        ? "follow the advice for its lost nodes, then gramme cluster wait --for caught-up"
                        : "start or reconnect " + awaited
                                + "; if they are lost too, follow the advice for them or their region");
    }

    private HealthReason transitionReason(Region region, boolean allServed) {
        RegionProgress progress = lag.status().progress(region.id());
        String text = region.name()
                + (region.state() == RegionState.FILLING
                        ? " is filling: the region serves no clients until it has all data"
                        : " is leaving: the region serves no clients, and is removed once the others have its writes");
        if (progress != null) {
            text += " (" + progress.done() + " of " + progress.total() + " partitions done"
                    + (progress.waitingFor().isEmpty()
                            ? ""
                            : "; waiting for " + String.join(", ", progress.waitingFor()))
                    + ")";
        }
        String remedy = "gramme cluster wait --for balanced";
        if (!allServed) {
            text += "; no region that is reachable from here serves all keys";
            remedy = ring.regions().all().stream()
                    .filter(Region::isServing)
                    .map(Region::name)
                    .collect(Collectors.joining(" or ", "start the nodes of ", ", or repair the link to them"));
        }
        return new HealthReason(region.name(), "region-" + region.state().text(), text, remedy);
    }
}
