package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.output.Json;
import java.util.Comparator;
import java.util.List;

/**
 * A node's entry in the ring, the member list or the cluster status. A field that the response lacks is empty or zero.
 *
 * @param state the liveness; empty for a node that has not joined
 * @param regionState empty while the node's region is serving
 * @param removal {@code leaving} or {@code lost}; empty unless the node is being removed
 * @param pendingHints the count that {@link AdminClient#addHintCounts} has added, or -1
 */
public record Member(
        int index,
        String id,
        String name,
        String zone,
        String weight,
        String dataAddress,
        String adminAddress,
        String peerAddress,
        String state,
        List<String> conditions,
        String region,
        String regionState,
        String removal,
        int partitions,
        long pendingHints) {
    public static Member of(JsonNode json) {
        return new Member(
                json.path("index").asInt(),
                json.path("id").asText(),
                json.path("name").asText(),
                json.path("zone").asText(),
                json.path("weight").asText(),
                json.path("data").asText(),
                json.path("admin").asText(),
                json.path("peer").asText(),
                json.path("state").asText(),
                Json.strings(json.path("conditions")),
                json.path("region").asText(),
                json.path("regionState").asText(),
                json.path("removal").asText(),
                json.path("partitions").asInt(),
                json.path("hints").asLong(-1));
    }

    /** Sorts by name for display, because the order of node indexes is decided at bootstrap. */
    public static List<Member> sortedByName(List<Member> members) {
        return members.stream().sorted(Comparator.comparing(Member::name)).toList();
    }

    public boolean isAlive() {
        return state.equals("alive");
    }

    public boolean isDraining() {
        return conditions.contains("draining");
    }

    public boolean isBeingRemoved() {
        return !removal.isEmpty();
    }
}
