package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.NodeUsage;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/** Adds to the cluster's status how fast the members' disks fill. */
final class DiskForecast {
    private static final String FIELD = "disk";
    private static final String SECONDS_UNTIL_FULL = "secondsUntilFull";
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();

    /** Selecting one bucket, whichever it is, keeps the responses small. */
    private static final String ANY_BUCKET = "-";

    private DiskForecast() {}

    /** Adds {@code disk} to the entries of the members that report it. Skips those without a hint count. */
    static void addTo(JsonNode members, AdminClient admin) {
        List<JsonNode> responsive = members.valueStream()
                .filter(entry -> Member.of(entry).pendingHints() >= 0)
                .toList();
        List<NodeUsage> usages =
                NodeUsage.collect(admin, responsive.stream().map(Member::of).toList(), ANY_BUCKET, TIMEOUT);
        for (int i = 0; i < usages.size(); i++) {
            if (usages.get(i).report().has(FIELD)) {
                ((ObjectNode) responsive.get(i))
                        .set(FIELD, usages.get(i).report().get(FIELD));
            }
        }
    }

    /** Describes the disk that will be full first, or else the one with the least room. Empty if none is known. */
    static String line(JsonNode members) {
        return members.valueStream()
                .filter(entry -> entry.has(FIELD))
                .min(Comparator.<JsonNode>comparingLong(entry -> isFull(entry.path(FIELD))
                                ? -1
                                : entry.path(FIELD).path(SECONDS_UNTIL_FULL).asLong(Long.MAX_VALUE))
                        .thenComparingLong(
                                entry -> entry.path(FIELD).path("roomBytes").asLong()))
                .map(entry -> "disks: " + describe(entry.path("name").asText(), entry.path(FIELD)) + "\n")
                .orElse("");
    }

    private static boolean isFull(JsonNode disk) {
        return disk.path("roomBytes").asLong() <= 0;
    }

    private static String describe(String node, JsonNode disk) {
        if (isFull(disk)) {
            return node + " is full";
        }
        String room = MoveProgress.formatSize(disk.path("roomBytes").asLong());
        if (!disk.has(SECONDS_UNTIL_FULL)) {
            return (disk.has("seconds") ? "not filling; " : "no trend yet; ") + node + " has the least room, " + room;
        }
        long seconds = disk.path(SECONDS_UNTIL_FULL).asLong();
        String left = seconds < 2 * DAY_SECONDS ? MoveProgress.formatDuration(seconds) : seconds / DAY_SECONDS + "d";
        return node + " is full first, in about " + left + " (" + room + " left, filling at "
                + MoveProgress.formatSize(disk.path("bytesPerHour").asLong()) + "/h over the last "
                + MoveProgress.formatDuration(disk.path("seconds").asLong()) + ")";
    }
}
