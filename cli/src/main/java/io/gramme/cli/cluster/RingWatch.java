package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CommandFailure;
import java.net.URI;
import java.util.Arrays;
import java.util.List;

/**
 * Fetches the ring repeatedly while a change is in progress. The nodes of a leaving region may never receive the ring
 * that drops it, so a watch that starts there moves to a serving region if it can reach one.
 */
final class RingWatch {
    private final CliContext tool;
    private final NodeHttp http;
    private List<URI> elsewhere = List.of();

    RingWatch(CliContext tool, NodeHttp http) {
        this.tool = tool;
        this.http = http;
    }

    /** @throws CommandFailure if no node returns the ring */
    JsonNode fetch() {
        if (!elsewhere.isEmpty()) {
            try {
                return http.send(elsewhere, CliRequest.get("/v1/ring")).orFail().json();
            } catch (CommandFailure unreachable) {
                elsewhere = List.of();
            }
        }
        JsonNode ring = AdminClient.ring(tool, http);
        if (regions(ring, "leaving").stream()
                .anyMatch(region -> region.path("name").equals(ring.path("region")))) {
            elsewhere = regions(ring, "serving").stream()
                    .flatMap(region -> region.path("endpoints").valueStream())
                    .map(endpoint -> TargetCluster.learnt(
                            URI.create(endpoint.asText()).getAuthority(),
                            tool.bases().get(0)))
                    .toList();
        }
        return ring;
    }

    private static List<JsonNode> regions(JsonNode ring, String state) {
        return ring.path("regions")
                .valueStream()
                .filter(region -> region.path("state").asText().equals(state))
                .toList();
    }

    /** Whether one epoch precedes another. An epoch is {@code TERM.NUMBER}, or {@code NUMBER} in the first term. */
    static boolean isBefore(String epoch, String other) {
        return Arrays.compare(parts(epoch), parts(other)) < 0;
    }

    private static long[] parts(String epoch) {
        int dot = epoch.indexOf('.');
        return new long[] {
            dot < 0 ? 1 : Long.parseLong(epoch.substring(0, dot)), Long.parseLong(epoch.substring(dot + 1))
        };
    }
}
