package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.NodeHttp.CliRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Combines the transfer reports of the nodes that are receiving partitions into one line of text. */
final class MoveProgress {
    private static final String[] SIZES = {"B", "KiB", "MiB", "GiB", "TiB"};

    /** The last report of each receiver, by node index. A node that has finished still counts towards the total. */
    private final Map<Integer, JsonNode> reports = new HashMap<>();

    /** Describes the moves, or else a region that is filling or leaving. Empty if there is nothing to report. */
    String fetch(AdminClient admin, JsonNode ring) {
        if (ring.has("targets")) {
            return ofReceivers(admin, ring);
        }
        for (JsonNode region : ring.path("regions")) {
            if (region.path("moving").asInt() > 0) {
                return ofOtherRegion(admin, ring, region.path("name"));
            }
        }
        return ring.path("regions").size() > 1 ? ofRegionChange(admin) : "";
    }

    /** A ring document has only the replica sets of its own region. */
    private String ofOtherRegion(AdminClient admin, JsonNode ring, JsonNode region) {
        for (JsonNode member : ring.path("remoteMembers")) {
            if (member.path("region").equals(region)
                    && member.path("state").asText().equals("alive")) {
                return ofReceivers(admin, get(admin.to(member), "/v1/admin/ring"));
            }
        }
        return "";
    }

    private static String ofRegionChange(AdminClient admin) {
        for (JsonNode region : get(admin, "/v1/admin/regions").path("regions")) {
            long total = region.path("progress").path("total").asLong();
            if (total > 0) {
                long done = region.path("progress").path("done").asLong();
                String blockers = region.path("progress")
                        .path("waitingFor")
                        .valueStream()
                        .map(JsonNode::asText)
                        .collect(Collectors.joining(", "));
                return 100 * done / total + "% done" + (blockers.isEmpty() ? "" : ", waiting for " + blockers);
            }
        }
        return "";
    }

    private static JsonNode get(AdminClient node, String path) {
        return node.http().send(node.admin(), CliRequest.get(path)).orFail().json();
    }

    private String ofReceivers(AdminClient admin, JsonNode ring) {
        Set<Integer> receivers = receivers(ring);
        Map<Integer, JsonNode> current = new HashMap<>();
        for (JsonNode member : ring.path("members")) {
            int index = member.path("index").asInt();
            if (receivers.contains(index) && member.path("state").asText().equals("alive")) {
                current.put(index, get(admin.to(member), "/v1/admin/transfers"));
            }
        }
        return current.size() < receivers.size() ? "" : describe(current);
    }

    private static Set<Integer> receivers(JsonNode ring) {
        Set<Integer> receivers = new HashSet<>();
        for (int partition = 0; partition < ring.path("targets").size(); partition++) {
            Set<Integer> added = new HashSet<>();
            ring.path("targets").path(partition).forEach(node -> added.add(node.asInt()));
            ring.path("rows").path(partition).forEach(node -> added.remove(node.asInt()));
            receivers.addAll(added);
        }
        return receivers;
    }

    /** @param current the reports of the nodes that are still receiving, by node index */
    String describe(Map<Integer, JsonNode> current) {
        reports.putAll(current);
        long total = 0;
        long bytes = 0;
        for (JsonNode report : reports.values()) {
            total += report.path("arrived").asLong() + report.path("incoming").size();
            bytes += report.path("arrivedBytes").asLong();
        }
        long missingPercent = 0;
        long rate = 0;
        long seconds = 0;
        boolean estimated = true;
        for (JsonNode report : current.values()) {
            for (JsonNode partition : report.path("incoming")) {
                missingPercent += 100 - partition.path("copiedPercent").asLong();
            }
            rate += report.path("bytesPerSecond").asLong();
            seconds = Math.max(seconds, report.path("etaSeconds").asLong());
            estimated &= report.has("etaSeconds");
        }
        if (total == 0) {
            return "";
        }
        String copied = (100 * total - missingPercent) / total + "% copied (" + size(bytes) + ")";
        if (missingPercent == 0) {
            return copied + ", verifying and switching";
        }
        return copied + " at " + size(rate) + "/s" + (estimated ? ", about " + time(seconds) + " left" : "");
    }

    /** Formats a size with at most one decimal, such as {@code 1.5GiB}. */
    static String size(long bytes) {
        double amount = (double) bytes;
        int unit = 0;
        while (amount >= 1024 && unit < SIZES.length - 1) {
            amount /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, "%.1f", amount).replace(".0", "") + SIZES[unit];
    }

    private static String time(long seconds) {
        if (seconds < 120) {
            return seconds + "s";
        }
        long minutes = (seconds + 59) / 60;
        return minutes < 120 ? minutes + "m" : minutes / 60 + "h " + minutes % 60 + "m";
    }
}
