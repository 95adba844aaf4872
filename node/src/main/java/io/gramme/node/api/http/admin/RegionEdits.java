package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.ring.Region;
import io.gramme.ring.Regions;
import io.gramme.ring.RingShape;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Reads the bodies of {@code /v1/admin/plan/region}. Each method throws {@link IllegalArgumentException} with a message
 * for the operator if the body is invalid. An unknown field is an error, because ignoring it would stage another change
 * than the intended one.
 */
final class RegionEdits {
    private RegionEdits() {}

    /** Without {@code n}, the region gets the home region's N. */
    static List<PlanEdit> add(JsonNode json, Regions regions) {
        allowOnly(json, "region", "n");
        int replicas = json.has("n") ? replicas(json) : regions.home().replicas();
        return List.of(new PlanEdit.AddRegion(name(json, "region"), replicas));
    }

    /** The body may omit the region if there is only one. */
    static List<PlanEdit> parseSet(JsonNode json, Regions regions) {
        allowOnly(json, "region", "n", "name", "home");
        if (!json.has("region") && regions.isMultiRegion()) {
            throw new IllegalArgumentException("region is missing; name one of " + regions.names());
        }
        String region =
                json.has("region") ? name(json, "region") : regions.local().name();
        List<PlanEdit> edits = new ArrayList<>();
        if (json.has("n")) {
            edits.add(new PlanEdit.SetReplicas(region, replicas(json)));
        }
        if (flag(json, "home")) {
            edits.add(new PlanEdit.SetHome(region));
        }
        if (json.has("name")) {
            edits.add(new PlanEdit.RenameRegion(region, name(json, "name")));
        }
        if (edits.isEmpty()) {
            throw new IllegalArgumentException("the body changes nothing; set n, name or home");
        }
        return edits;
    }

    static List<PlanEdit> parseRemove(JsonNode json) {
        allowOnly(json, "region", "lost");
        return List.of(new PlanEdit.RemoveRegion(name(json, "region"), flag(json, "lost")));
    }

    private static void allowOnly(JsonNode json, String... fields) {
        Set<String> allowed = Set.of(fields);
        if (!json.properties().stream().allMatch(field -> allowed.contains(field.getKey()))) {
            throw new IllegalArgumentException("the body has an unknown field; allowed: " + String.join(", ", fields));
        }
    }

    private static String name(JsonNode json, String field) {
        JsonNode value = json.path(field);
        if (!value.isTextual()) {
            throw new IllegalArgumentException(field + " must be the name of a region");
        }
        return Region.parseName(value.asText());
    }

    private static int replicas(JsonNode json) {
        JsonNode n = json.path("n");
        if (!n.isInt() || n.asInt() < 1 || n.asInt() > RingShape.MAX_REPLICAS) {
            throw new IllegalArgumentException("n is " + n + ", allowed 1.." + RingShape.MAX_REPLICAS);
        }
        return n.asInt();
    }

    private static boolean flag(JsonNode json, String field) {
        if (json.has(field) && !json.path(field).isBoolean()) {
            throw new IllegalArgumentException(field + " must be true or false");
        }
        return json.path(field).asBoolean();
    }
}
