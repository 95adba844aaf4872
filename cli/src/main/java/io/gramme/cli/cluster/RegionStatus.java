package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.output.Json;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A region's entry in the response of {@code /v1/admin/regions}.
 *
 * @param roundTripMillis -1 if unknown
 * @param progress {@code null} unless the region is filling or leaving
 * @param replicatedUntil the time after which its writes may be missing elsewhere; empty if unknown
 */
record RegionStatus(
        String name,
        String state,
        int n,
        boolean home,
        int nodes,
        int nodesAlive,
        int voters,
        long roundTripMillis,
        @Nullable Progress progress,
        String replicatedUntil,
        List<Lag> lags) {
    static final String ROUTE = "/v1/admin/regions";

    /** Progress in partitions. */
    record Progress(long done, long total, List<String> waitingFor) {
        static Progress of(JsonNode json) {
            return new Progress(
                    json.path("done").asLong(), json.path("total").asLong(), Json.strings(json.path("waitingFor")));
        }
    }

    /** The replication lag towards another region. */
    record Lag(String to, double seconds, int partitionsDue, long reportedSecondsAgo) {
        static Lag of(JsonNode json) {
            return new Lag(
                    json.path("to").asText(),
                    json.path("seconds").asDouble(),
                    json.path("partitionsDue").asInt(),
                    json.path("reportedSecondsAgo").asLong());
        }
    }

    static List<RegionStatus> listOf(JsonNode response) {
        return Json.list(response.path("regions"), RegionStatus::of);
    }

    private static RegionStatus of(JsonNode json) {
        return new RegionStatus(
                json.path("name").asText(),
                json.path("state").asText(),
                json.path("n").asInt(),
                json.path("home").asBoolean(),
                json.path("nodes").asInt(),
                json.path("nodesAlive").asInt(),
                json.path("voters").asInt(),
                json.path("roundTripMillis").asLong(-1),
                json.hasNonNull("progress") ? Progress.of(json.path("progress")) : null,
                json.path("replicatedUntil").asText(""),
                Json.list(json.path("lag"), Lag::of));
    }

    /** The state, with the progress while the region is filling or leaving. */
    String describeState() {
        return progress == null ? state : state + " (" + progress.done + " of " + progress.total + " partitions)";
    }

    /** Selects the regions that receive this region's writes. A leaving region no longer has to catch up. */
    List<RegionStatus> replicationTargets(List<RegionStatus> regions) {
        return regions.stream()
                .filter(to -> !to.name.equals(name) && !to.state.equals("leaving"))
                .toList();
    }

    /** Empty if no lag has been reported. */
    Optional<Lag> lagTo(RegionStatus target) {
        return lags.stream().filter(lag -> lag.to.equals(target.name)).findFirst();
    }
}
