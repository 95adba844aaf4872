package io.gramme.cli.cluster;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.Region;
import io.gramme.cli.command.CommandFailure;
import java.net.URI;
import java.util.Arrays;
import java.util.List;

/**
 * Fetches the ring repeatedly while a change is in progress. The nodes of a leaving region may never receive the ring
 * that drops it, so a poller that starts there moves to a serving region if it can reach one.
 */
final class RingPoller {
    private final CliContext cli;
    private final NodeHttp http;
    private List<URI> servingEndpoints = List.of();

    RingPoller(CliContext cli, NodeHttp http) {
        this.cli = cli;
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
        Ring ring = Ring.of(AdminClient.fetchRing(cli, http));
        if (Region.isLeaving(ring.regions(), ring.region())) {
            servingEndpoints = ring.regions().stream()
                    .filter(Region::isServing)
                    .flatMap(region -> region.endpoints().stream())
                    .map(endpoint -> http.advertised(
                            URI.create(endpoint).getAuthority(), cli.baseUris().get(0)))
                    .toList();
        }
        return ring;
    }

    /** Whether one epoch precedes another. An epoch is {@code TERM.NUMBER}, or {@code NUMBER} in the first term. */
    static boolean isBefore(String epoch, String other) {
        return Arrays.compare(parseEpoch(epoch), parseEpoch(other)) < 0;
    }

    private static long[] parseEpoch(String epoch) {
        int dotIndex = epoch.indexOf('.');
        return new long[] {
            dotIndex < 0 ? 1 : Long.parseLong(epoch.substring(0, dotIndex)),
            Long.parseLong(epoch.substring(dotIndex + 1))
        };
    }
}
