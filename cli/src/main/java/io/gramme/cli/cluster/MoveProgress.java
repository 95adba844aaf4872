package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.Region;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Combines the transfer reports of the nodes that are receiving partitions into one line of text. */
public final class MoveProgress {
    private static final String[] SIZE_UNITS = {"B", "KiB", "MiB", "GiB", "TiB"};

    /** The last report of each receiver, by node index. A node that has finished still counts towards the total. */
    private final Map<Integer, JsonNode> reports = new HashMap<>();

    /** Describes the moves, or else a region that is filling or leaving. Empty if there is nothing to report. */
    String fetch(AdminClient admin, Ring ring) {
        if (!ring.targets().isEmpty()) {
            return describeReceivers(admin, ring);
        }
        for (Region region : ring.regions()) {
            if (region.movingPartitions() > 0) {
                return describeOtherRegion(admin, ring, region.name());
            }
        }
        return ring.regions().size() > 1 ? describeRegionChange(admin) : "";
    }

    /** A ring document has only the replica sets of its own region. */
    private String describeOtherRegion(AdminClient admin, Ring ring, String region) {
        for (Member member : ring.remoteMembers()) {
            if (member.region().equals(region) && member.isAlive()) {
                return describeReceivers(admin, Ring.of(admin.connectTo(member).fetch("/v1/admin/ring")));
            }
        }
        return "";
    }

    private static String describeRegionChange(AdminClient admin) {
        for (RegionStatus region : RegionStatus.listOf(admin.fetch(RegionStatus.ROUTE))) {
            RegionStatus.Progress progress = region.progress();
            if (progress != null && progress.total() > 0) {
                String blockers = String.join(", ", progress.waitingFor());
                return 100 * progress.done() / progress.total() + "% done"
                        + (blockers.isEmpty() ? "" : ", waiting for " + blockers);
            }
        }
        return "";
    }

    private String describeReceivers(AdminClient admin, Ring ring) {
        Set<Integer> receivers = receivers(ring);
        Map<Integer, JsonNode> current = new HashMap<>();
        for (Member member : ring.members()) {
            if (receivers.contains(member.index()) && member.isAlive()) {
                current.put(member.index(), admin.connectTo(member).fetch("/v1/admin/transfers"));
            }
        }
        return current.size() < receivers.size() ? "" : describe(current);
    }

    private static Set<Integer> receivers(Ring ring) {
        Set<Integer> receivers = new HashSet<>();
        for (int partition = 0; partition < ring.targets().size(); partition++) {
            Set<Integer> added = new HashSet<>(ring.targets().get(partition));
            if (partition < ring.replicaSets().size()) {
                ring.replicaSets().get(partition).forEach(added::remove);
            }
            receivers.addAll(added);
        }
        return receivers;
    }

    /** @param current the reports of the nodes that are still receiving, by node index */
    String describe(Map<Integer, JsonNode> current) {
        reports.putAll(current);
        long totalPartitions = 0;
        long bytes = 0;
        for (JsonNode report : reports.values()) {
            totalPartitions +=
                    report.path("arrived").asLong() + report.path("incoming").size();
            bytes += report.path("arrivedBytes").asLong();
        }
        long missingPercent = 0;
        long bytesPerSecond = 0;
        long etaSeconds = 0;
        boolean hasEstimate = true;
        boolean paused = false;
        for (JsonNode report : current.values()) {
            for (JsonNode partition : report.path("incoming")) {
                missingPercent += 100 - partition.path("copiedPercent").asLong();
                paused |= partition.path("state").asText().equals("disk-full");
            }
            bytesPerSecond += report.path("bytesPerSecond").asLong();
            etaSeconds = Math.max(etaSeconds, report.path("etaSeconds").asLong());
            hasEstimate &= report.has("etaSeconds");
        }
        if (totalPartitions == 0) {
            return "";
        }
        String copied =
                (100 * totalPartitions - missingPercent) / totalPartitions + "% copied (" + formatSize(bytes) + ")";
        if (paused) {
            return copied + ", paused because a receiving node's disk is full";
        } else if (missingPercent == 0) {
            return copied + ", verifying and switching";
        }
        return copied + " at " + formatSize(bytesPerSecond) + "/s"
                + (hasEstimate ? ", about " + formatDuration(etaSeconds) + " left" : "");
    }

    /** Formats a size with at most one decimal, such as {@code 1.5GiB}. */
    public static String formatSize(long bytes) {
        double amount = (double) bytes;
        int unit = 0;
        while (amount >= 1024 && unit < SIZE_UNITS.length - 1) {
            amount /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, "%.1f", amount).replace(".0", "") + SIZE_UNITS[unit];
    }

    public static String formatDuration(long seconds) {
        if (seconds < 120) {
            return seconds + "s";
        }
        long minutes = (seconds + 59) / 60;
        return minutes < 120 ? minutes + "m" : minutes / 60 + "h " + minutes % 60 + "m";
    }
}
