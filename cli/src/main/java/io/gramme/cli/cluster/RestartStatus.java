package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * The status of one member, as observed by a rolling restart.
 *
 * @param member the member's entry in the cluster document: name, id and addresses
 * @param trouble the reason why it is not serving, as a phrase that follows its name; empty if it is serving
 * @param version its release; empty if it does not respond
 * @param uptimeSeconds the uptime of its process, or -1 if it does not respond
 */
record RestartStatus(JsonNode member, String trouble, String version, double uptimeSeconds) {
    String name() {
        return member.path("name").asText();
    }

    boolean serves() {
        return trouble.isEmpty();
    }
}
