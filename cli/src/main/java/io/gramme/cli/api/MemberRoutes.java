package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.NodeHttp.CliRequest;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Spreads the requests of a long job over the live members of a ring, as far as {@link MemberGuard} permits them. The
 * endpoints serve the rest. Thread-safe.
 */
public final class MemberRoutes {
    private final NodeHttp http;
    private final List<URI> members;

    /** @param ring a ring that the endpoints have returned */
    public MemberRoutes(NodeHttp http, JsonNode ring) {
        this.http = http;
        this.members = http.guard().substitutes(ring);
    }

    /** The number of turns after which the order repeats; at least 1. */
    public int size() {
        return Math.max(1, members.size());
    }

    /** Sends a request to the first address that serves it, beginning with the live member at position {@code turn}. */
    public CliResponse send(int turn, CliRequest request) {
        return http.send(inOrder(turn), request);
    }

    private List<URI> inOrder(int turn) {
        List<URI> endpoints = http.guard().endpoints();
        boolean isDirect = !http.guard().memberEndpoints().isEmpty();
        return Stream.of(
                        isDirect ? members : endpoints,
                        isDirect ? endpoints : members,
                        http.guard().doubtfulMembers())
                .flatMap(addresses -> rotate(addresses, turn))
                .distinct()
                .toList();
    }

    private static Stream<URI> rotate(List<URI> addresses, int turn) {
        List<URI> rotated = new ArrayList<>(addresses);
        Collections.rotate(rotated, -turn);
        return rotated.stream();
    }

    /** Returns the next permitted address in the command's region, or the same one if there is no other. */
    public URI after(URI failed, CliRequest request) {
        List<URI> all = Stream.of(
                        http.guard().endpoints(), members, http.guard().doubtfulMembers())
                .flatMap(List::stream)
                .distinct()
                .toList();
        return rotate(all, all.indexOf(failed) + 1)
                .filter(address -> http.admits(address, request))
                .findFirst()
                .orElse(failed);
    }

    /** Takes the results in the response to a batch. A node that could serve none of them loses its turn. */
    public void onBatch(CliResponse batch, JsonNode results) {
        results.forEach(
                result -> http.startTimes().onStatus(result.path("status").asInt()));
        if (!results.isEmpty()
                && results.valueStream()
                        .allMatch(result -> result.at("/problem/type")
                                .asText()
                                .matches(".*/(not-enough-replicas|draining|region-not-serving)"))) {
            http.guard().onCannotServe(batch.baseUri());
        }
    }
}
