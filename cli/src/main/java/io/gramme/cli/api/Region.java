package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.output.Json;
import java.util.List;

/**
 * A region's entry in the ring, the member list or the cluster status.
 *
 * @param movingPartitions the number of its partitions that are moving
 * @param endpoints the data URLs of its members, which only the ring lists
 */
public record Region(String name, String state, int n, boolean home, int movingPartitions, List<String> endpoints) {
    public static Region of(JsonNode json) {
        return new Region(
                json.path("name").asText(),
                json.path("state").asText(),
                json.path("n").asInt(),
                json.path("home").asBoolean(),
                json.path("moving").asInt(),
                Json.strings(json.path("endpoints")));
    }

    public boolean isServing() {
        return state.equals("serving");
    }

    /** Whether the list has a leaving region of this name. */
    public static boolean isLeaving(List<Region> regions, String name) {
        return regions.stream().anyMatch(region -> region.name.equals(name) && region.state.equals("leaving"));
    }
}
