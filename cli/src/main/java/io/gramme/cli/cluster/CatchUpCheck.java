package io.gramme.cli.cluster;

import java.time.Duration;
import java.util.List;

/**
 * Decides from {@code /v1/admin/regions} whether every region has the writes that were acknowledged before a wait
 * began. The lag is never zero under load, so it is compared with the time waited instead.
 */
final class CatchUpCheck {
    /** The age of a report is rounded down, and a node renews its summary of the reports once a second. */
    private static final int MARGIN_SECONDS = 2;

    private CatchUpCheck() {}

    /** Describes what is missing; empty if all regions have caught up. */
    static String unmetCondition(List<RegionStatus> regions, Duration waited) {
        for (RegionStatus region : regions) {
            if (region.state().equals("filling")) {
                return "the region " + region.name() + " is " + region.describeState();
            }
        }
        for (RegionStatus from : regions) {
            for (RegionStatus to : from.replicationTargets(regions)) {
                String unmet = unmetCondition(from, to, waited);
                if (!unmet.isEmpty()) {
                    return unmet;
                }
            }
        }
        return "";
    }

    private static String unmetCondition(RegionStatus from, RegionStatus to, Duration waited) {
        RegionStatus.Lag lag = from.lagTo(to).orElse(null);
        String link = "the lag from " + from.name() + " to " + to.name();
        if (lag == null) {
            return link + " is unknown";
        }
        double maxAgeSeconds = lag.seconds() + lag.reportedSecondsAgo() + MARGIN_SECONDS;
        return lag.partitionsDue() == 0 && maxAgeSeconds * 1000 <= waited.toMillis()
                ? ""
                : link + " is " + RegionsCommand.formatSeconds(lag.seconds()) + ", with " + lag.partitionsDue()
                        + " partitions due" + describeDownNodes(from) + describeDownNodes(to);
    }

    private static String describeDownNodes(RegionStatus region) {
        int down = region.nodes() - region.nodesAlive();
        return down == 0
                ? ""
                : "; down or unreachable in " + region.name() + ": " + down + " of " + region.nodes() + " nodes";
    }
}
