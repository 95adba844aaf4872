package io.gramme.node.replication.region;

import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the members' reports whether a filling region may serve, or a leaving one may be removed. Pure.
 *
 * <p>A node marks all its partitions as due when it starts and when it learns of such a region. From that ring on, it
 * also rejects coordinators with an older one. If it reports that ring and a partition that is not due, it has
 * therefore pushed every write that it accepted without a relay, and all relays that it has missed since.
 */
final class TransitionRules {
    private final LagReports reports;
    private final Ring ring;
    private final Region region;
    private final int writeQuorum;
    private final boolean filling;

    /** @param writeQuorum the configured W; a majority is assumed if that is smaller */
    TransitionRules(LagReports reports, Region region, int writeQuorum) {
        this.reports = reports;
        this.ring = reports.ring();
        this.region = region;
        this.writeQuorum = writeQuorum;
        this.filling = region.state() == RegionState.FILLING;
    }

    RegionProgress progress() {
        List<String> waitingFor = new ArrayList<>();
        Set<Integer> reporting = new HashSet<>();
        BitSet due = new BitSet();
        for (Member member : awaitedMembers()) {
            NodeReport report = reports.byNode().get(member.index());
            boolean hasSeenTransition =
                    report != null && report.report().epoch().packed() >= region.since();
            if (report != null && hasSeenTransition) {
                reporting.add(member.index());
                report.report().lags().stream()
                        .filter(lag -> !filling || lag.region() == region.id())
                        .forEach(lag -> due.or(lag.due()));
            }
            if (report == null
                    || !hasSeenTransition
                    || reports.isOverdue(report)
                    || !report.report().readyForTransition()) {
                waitingFor.add(member.name());
            }
        }
        int total = ring.shape().partitions().count();
        long done = IntStream.range(0, total)
                .filter(p -> !due.get(p) && sourceRegions().stream().allMatch(source -> isPushed(source, p, reporting)))
                .count();
        return new RegionProgress((int) done, total, waitingFor);
    }

    /** Whether the transition may complete: all reports describe the current ring, in which nothing is left to do. */
    boolean isReady() {
        return awaitedReports()
                        .allMatch(report ->
                                report != null && report.report().epoch().equals(ring.epoch()))
                && progress().isComplete();
    }

    /** Whether all awaited reports were requested after a time. */
    boolean isNewerThan(long millis) {
        return awaitedReports().allMatch(report -> report != null && report.polledMillis() > millis);
    }

    private Stream<@Nullable NodeReport> awaitedReports() {
        return awaitedMembers().stream().map(member -> reports.byNode().get(member.index()));
    }

    /** The regions whose owners must push. */
    private List<Region> sourceRegions() {
        return filling
                ? ring.regions().all().stream()
                        .filter(other -> other.state() != RegionState.FILLING)
                        .toList()
                : List.of(region);
    }

    /** Returns all members of the region itself, and the live members of the regions that fill it. */
    private List<Member> awaitedMembers() {
        Set<Integer> sources = sourceRegions().stream().map(Region::id).collect(Collectors.toSet());
        return ring.members().all().stream()
                .filter(member -> !ring.isLost(member.index()))
                .filter(member -> member.region() == region.id()
                        || (sources.contains(member.region()) && !reports.isGone(member.index())))
                .toList();
    }

    /** Whether all live owners have pushed, and enough of them to include one of every write quorum. */
    private boolean isPushed(Region source, int partition, Set<Integer> reporting) {
        int[] owners = source.current(partition).toArray();
        int pushed = 0;
        int remaining = 0;
        for (int owner : owners) {
            if (reporting.contains(owner)) {
                pushed++;
            } else if (!reports.isGone(owner)) {
                return false;
            }
            remaining += ring.isLost(owner) ? 0 : 1;
        }
        int smallestQuorum = Math.min(writeQuorum, owners.length / 2 + 1);
        int needed = filling ? Math.min(remaining, owners.length - smallestQuorum + 1) : remaining;
        return pushed >= Math.max(filling ? 1 : 0, needed);
    }
}
