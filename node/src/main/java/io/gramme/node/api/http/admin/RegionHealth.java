package io.gramme.node.api.http.admin;

import io.gramme.common.text.Units;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.OwnerLiveness;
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
import java.util.stream.IntStream;

/** Describes the regions that are unreachable, lag behind, or are filling or leaving. Each reason names a region. */
final class RegionHealth {
    private static final String SHOW = "gramme cluster regions";

    private final ClusterView view;
    private final Ring ring;
    private final ReplicationLag lag;
    private final List<Region> unreachable;
    private final boolean allServed;

    RegionHealth(ClusterView view, Ring ring, ReplicationLag lag) {
        this.view = view;
        this.ring = ring;
        this.lag = lag;
        this.unreachable = unreachable(view, ring);
        this.allServed = IntStream.range(0, ring.shape().partitions().count())
                .allMatch(p -> ClusterHealth.isServed(view, ring, p));
    }

    /** Returns the other regions of which no member is up. */
    static List<Region> unreachable(ClusterView view, Ring ring) {
        OwnerLiveness liveness = new OwnerLiveness(view, ring);
        return ring.regions().others().stream()
                .filter(region ->
                        ring.members().in(region.id()).stream().noneMatch(member -> liveness.isUp(member.index())))
                .toList();
    }

    /** Whether a member needs no reason of its own, because its whole region is unreachable. */
    boolean covers(Member member) {
        return isUnreachable(member.region());
    }

    private boolean isUnreachable(int id) {
        return unreachable.stream().anyMatch(region -> region.id() == id);
    }

    List<HealthReason> reasons() {
        List<HealthReason> reasons = new ArrayList<>();
        unreachable.forEach(region -> reasons.add(absence(region)));
        for (Region region : ring.regions().all()) {
            int toRefill = isUnreachable(region.id())
                    ? 0
                    : lag.status().toRefill(region.id()).cardinality();
            if (toRefill > 0) {
                reasons.add(refilling(region, toRefill));
            }
            // A filling region lags by design.
            String behind = region.isServing() ? behind(region) : "";
            if (!region.isServing()) {
                reasons.add(transition(region));
            } else if (!behind.isEmpty()) {
                reasons.add(lagging(region, behind));
            }
        }
        return reasons;
    }

    private HealthReason absence(Region region) {
        String name = region.name();
        Region local = ring.region();
        boolean isHome = region.id() == ring.regions().home().id();
        String text = name + " is unreachable from " + local.name() + ": none of the region's "
                + ring.members().in(region.id()).size() + " nodes responds"
                + (local.isServing()
                        ? "; " + local.name() + " keeps serving local requests, and sends the writes later"
                        : "")
                + (isHome && ring.hasStrongKeys() ? "; strong keys and locks are unavailable here" : "")
                + (new OwnerLiveness(view, ring).hasVotingMajority() ? "" : "; the ring cannot be changed from here");
        return new HealthReason(
                name,
                "region-unreachable",
                text,
                "check its nodes and the network between the regions; only if the region will never return: "
                        + dropCommand(region));
    }

    /** The command that drops an unreachable region for good. */
    String dropCommand(Region region) {
        return new OwnerLiveness(view, ring).hasVotingMajority()
                ? "gramme plan region remove " + region.name() + " --lost"
                : "gramme cluster recover --lost-region " + region.name();
    }

    /** Lists the lags towards a region that exceed the limit. Those from unreachable regions are only old reports. */
    private String behind(Region to) {
        StringJoiner behind = new StringJoiner(" and ");
        for (Region from : ring.regions().all()) {
            RegionLag known = from.id() == to.id() || isUnreachable(from.id())
                    ? null
                    : lag.status().lag(from.id(), to.id());
            if (known != null && known.millis() > lag.limit().toMillis()) {
                behind.add(known.millis() / 1000 + " s behind " + from.name());
            }
        }
        return behind.toString();
    }

    private HealthReason lagging(Region region, String behind) {
        return new HealthReason(
                region.name(),
                "region-lag",
                region.name() + " is " + behind + ", more than regions.maxLag ("
                        + Units.time(lag.limit().toMillis())
                        + "): the region lacks recent writes, and purging waits until it has them",
                isUnreachable(region.id())
                        ? "gramme cluster wait --for caught-up, once it is reachable again"
                        : SHOW + "; if the lag does not fall, check the link's bandwidth and regions.throttle");
    }

    private HealthReason refilling(Region region, int partitions) {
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

    private HealthReason transition(Region region) {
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
        String next = "gramme cluster wait --for balanced";
        if (!allServed) {
            text += "; no region that is reachable from here serves all keys";
            next = ring.regions().all().stream()
                    .filter(Region::isServing)
                    .map(Region::name)
                    .collect(Collectors.joining(" or ", "start the nodes of ", ", or repair the link to them"));
        }
        return new HealthReason(region.name(), "region-" + region.state().text(), text, next);
    }
}
