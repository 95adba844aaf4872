package io.gramme.backup.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of the cluster that is not in its change feed.
 *
 * @param timeMillis the cluster's time, which was {@code clockOffsetMillis} ahead of this machine's
 * @param parts the number of parts for a new generation's feed
 * @param metadata the bucket settings, index definitions and access tokens
 * @param requiredLocation the only location to which agents may write, if an admin has chosen one
 * @param agent the id of the agent that reported the last commit, {@code agentSilentMillis} ago
 * @param countsStandbys whether the cluster accepts the reports of waiting agents
 * @param damaged the objects at which a verification has failed
 */
record Source(
        String cluster,
        Home home,
        long timeMillis,
        long clockOffsetMillis,
        int parts,
        JsonNode metadata,
        Map<String, Long> regionLagMillis,
        boolean stopped,
        @Nullable String requiredLocation,
        @Nullable String agent,
        long agentSilentMillis,
        boolean countsStandbys,
        Set<String> damaged) {
    private static final int MAX_PARTS = 16;

    static Source parse(JsonNode json, long wallMillis) {
        ObjectNode metadata = JsonNodeFactory.instance.objectNode();
        metadata.set("buckets", json.get("buckets"));
        metadata.set("tokens", json.get("tokens"));
        if (!json.path("indexes").isEmpty()) {
            metadata.set("indexes", json.get("indexes"));
        }
        Map<String, Long> regionLag = new TreeMap<>();
        json.path("regionLagMillis")
                .properties()
                .forEach(region ->
                        regionLag.put(region.getKey(), region.getValue().asLong()));
        JsonNode backup = json.path("backup");
        Set<String> damaged = new TreeSet<>();
        backup.path("damaged").forEach(object -> damaged.add(object.asText()));
        int parts =
                Math.min(json.path("members").asInt(), json.path("partitions").asInt());
        return new Source(
                json.path("cluster").asText(),
                Home.parse(json),
                json.path("time").asLong(),
                json.path("time").asLong() - wallMillis,
                Math.max(1, Math.min(MAX_PARTS, parts)),
                metadata,
                regionLag,
                backup.path("state").asText().equals("stopped"),
                json.path("requiredLocation").textValue(),
                backup.path("agent").textValue(),
                backup.path("agentSilentMillis").asLong(),
                backup.has("standby"),
                damaged);
    }
}
