package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.output.Json;
import java.util.List;

/**
 * The response of {@code /v1/admin/upgrade}.
 *
 * @param maxSupported the highest level that all members support
 * @param responderMaxSupported the highest level that the responding node supports
 * @param blockers a description of each member that prevents a higher level
 */
public record FeatureLevel(int current, int maxSupported, int responderMaxSupported, List<String> blockers) {
    public static final String ROUTE = "/v1/admin/upgrade";

    public static FeatureLevel of(JsonNode json) {
        return new FeatureLevel(
                json.path("level").asInt(),
                json.path("possible").asInt(),
                json.path("newest").asInt(),
                Json.list(json.path("heldBackBy"), member -> member.path("text").asText()));
    }

    public boolean canRise() {
        return maxSupported > current;
    }
}
