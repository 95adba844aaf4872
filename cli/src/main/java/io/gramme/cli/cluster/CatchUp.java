package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.time.Duration;
import java.util.List;

/**
 * Decides from {@code /v1/admin/regions} whether every region has the writes that were acknowledged before a wait
 * began. The lag is never zero under load, so it is compared with the time waited instead.
 */
final class CatchUp {
    /** The age of a report is rounded down, and a node renews its summary of the reports once a second. */
    private static final int MARGIN_SECONDS = 2;

    private CatchUp() {}

    /** Describes what is missing; empty if all regions have caught up. */
    static String missing(JsonNode document, Duration waited) {
        for (JsonNode region : document.path("regions")) {
            if (region.path("state").asText().equals("filling")) {
                return "the region " + region.path("name").asText() + " is " + RegionsCommand.state(region);
            }
        }
        for (JsonNode from : document.path("regions")) {
            for (JsonNode to : targets(document, from)) {
                String missing = missing(from, to, waited);
                if (!missing.isEmpty()) {
                    return missing;
                }
            }
        }
        return "";
    }

    private static String missing(JsonNode from, JsonNode to, Duration waited) {
        JsonNode lag = lag(from, to);
        String link = "the lag from " + from.path("name").asText() + " to "
                + to.path("name").asText();
        if (lag.isMissingNode()) {
            return link + " is unknown";
        }
        double seconds = lag.path("seconds").asDouble();
        int due = lag.path("partitionsDue").asInt();
        double oldest = seconds + lag.path("reportedSecondsAgo").asLong() + MARGIN_SECONDS;
        return due == 0 && oldest * 1000 <= waited.toMillis()
                ? ""
                : link + " is " + RegionsCommand.seconds(seconds) + ", with " + due + " partitions due"
                        + nodesDown(from) + nodesDown(to);
    }

    private static String nodesDown(JsonNode region) {
        int nodes = region.path("nodes").asInt();
        int down = nodes - region.path("nodesAlive").asInt();
        return down == 0
                ? ""
                : "; down or unreachable in " + region.path("name").asText() + ": " + down + " of " + nodes + " nodes";
    }

    /** Returns the regions that receive a region's writes. A leaving region no longer has to catch up. */
    static List<JsonNode> targets(JsonNode document, JsonNode from) {
        return document.path("regions")
                .valueStream()
                .filter(to -> !to.path("name").equals(from.path("name"))
                        && !to.path("state").asText().equals("leaving"))
                .toList();
    }

    /** Returns the lag from one region to another, or a missing node if none has been reported. */
    static JsonNode lag(JsonNode from, JsonNode to) {
        return from.path("lag")
                .valueStream()
                .filter(lag -> lag.path("to").equals(to.path("name")))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }
}
