package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.NodeHttp.Affiliation;
import io.gramme.cli.command.CommandFailure;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The addresses through which a command reaches the live members of a ring (rule 16 of docs/reference/client-rules.md).
 * It uses an advertised address only if an endpoint is itself a member, and the node there proves to be in the same
 * cluster and accepts the credentials. Otherwise an endpoint takes that member's place.
 */
public final class MemberRoutes {
    /** Both requests of a check have this long, so that unreachable members delay a command only once. */
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(4);

    private final NodeHttp http;
    private final List<URI> endpoints;
    private final JsonNode ring;
    private final String cluster;

    /** From now on, nodes of other clusters refuse the command's requests. */
    public MemberRoutes(CliContext cli, JsonNode ring) {
        this.http = cli.http();
        this.endpoints = cli.baseUris();
        this.ring = ring;
        this.cluster = ring.path("cluster").asText();
        http.expectCluster(cluster);
    }

    /** Checks the members, and returns an address for each live one in the ring's order. It may be empty. */
    public List<URI> find() {
        URI scheme = endpoints.stream()
                .filter(endpoint -> endpoint.getScheme().equals("https"))
                .findFirst()
                .orElse(endpoints.get(0));
        List<URI> live = ring.path("members")
                .valueStream()
                .filter(member -> member.path("state").asText().equals("alive"))
                .map(member -> TargetCluster.parseAdvertised(member.path("data").asText(), scheme))
                .toList();
        boolean isDirect = endpoints.stream().anyMatch(endpoint -> KnownMembers.isAmong(live, endpoint));
        List<Boolean> usable = ConcurrentQueries.queryAll(
                live, CHECK_TIMEOUT, member -> isDirect && isConfirmed(member), endpoints::contains);
        // Other endpoints may be in other regions.
        List<URI> substitutes = ring.path("regions").size() > 1 ? http.responsiveFirst(endpoints).subList(0, 1) : endpoints;
        return IntStream.range(0, live.size())
                .mapToObj(i -> usable.get(i) ? live.get(i) : substitutes.get(i % substitutes.size()))
                .toList();
    }

    /** A node before release 0.7.0 states its cluster only in its ring. */
    private boolean isConfirmed(URI member) {
        if (endpoints.contains(member)) {
            return true;
        }
        Affiliation affiliation = http.probe(member, cluster);
        CliResponse response =
                affiliation == Affiliation.MEMBER || affiliation == Affiliation.UNSTATED ? http.fetchRing(member) : null;
        try {
            return response != null
                    && response.isSuccess()
                    && response.json().path("cluster").asText().equals(cluster)
                    && termOf(response.json()) >= termOf(ring);
        } catch (CommandFailure noRing) {
            return false;
        }
    }

    /** A restored copy has the original's id, but begins a new term. An epoch of the first term has no dot. */
    private static long termOf(JsonNode ring) {
        String epoch = ring.path("epoch").asText();
        return epoch.matches("\\d{1,18}\\.\\d+") ? Long.parseLong(epoch.substring(0, epoch.indexOf('.'))) : 1;
    }
}
