package io.gramme.cli.cluster;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.Region;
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
    private List<URI> servingEndpoints = List.of();

    RingWatch(CliContext tool, NodeHttp http) {
        this.tool = tool;
        this.http = http;
    }

    /** @throws CommandFailure if no node returns the ring */
    Ring fetch() {
        if (!servingEndpoints.isEmpty()) {
            try {
                return Ring.of(http.send(servingEndpoints, CliRequest.get("/v1/ring"))
                        .orFail()
                        .json());
            } catch (CommandFailure unreachable) {
                servingEndpoints = List.of();
            }
        }
        Ring ring = Ring.of(AdminClient.ring(tool, http));
        if (Region.isLeaving(ring.regions(), ring.region())) {
            servingEndpoints = ring.regions().stream()
                    .filter(Region::isServing)
                    .flatMap(region -> region.endpoints().stream())
                    .map(endpoint -> TargetCluster.parseAdvertised(
                            URI.create(endpoint).getAuthority(), tool.bases().get(0)))
                    .toList();
        }
        return ring;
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
