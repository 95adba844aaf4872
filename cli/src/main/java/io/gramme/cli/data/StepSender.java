package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.CollectionSupport;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the steps of a clear or a count. Any node can perform any step, and a step can be repeated, so a step that
 * fails is sent to another node: an endpoint, or a member of the ring.
 */
final class StepSender {
    static final int MAX_ATTEMPTS = 6;
    static final int RATE_LIMITED = 429;

    private static final CliRequest RING = CliRequest.get("/v1/ring");
    private static final int MAX_OTHER_NODES = 8;
    private static final long FIRST_PAUSE_MILLIS = 125;

    private final CliContext tool;
    private final NodeHttp http;
    private final String cluster;
    private final Deque<URI> others = new ArrayDeque<>();
    private URI node;
    private boolean retried;

    /** Connects to the first endpoint that responds. */
    StepSender(CliContext tool) {
        this.tool = tool;
        this.http = tool.http(Listing.TIMEOUT);
        CliResponse response = tool.http().send(tool.bases(), RING).orFail();
        JsonNode ring = response.json();
        this.node = response.from();
        this.cluster = ring.path("cluster").asText();
        // Other endpoints may be in other regions.
        Stream<URI> given = ring.path("regions").size() > 1 ? Stream.empty() : tool.bases().stream();
        Stream.concat(given, TargetCluster.liveMembers(ring, node).stream())
                .filter(address -> !address.equals(response.from()))
                .distinct()
                .limit(MAX_OTHER_NODES)
                .forEach(others::add);
    }

    /** The address to which the next step goes. */
    URI node() {
        return node;
    }

    /** Whether a step failed and was repeated. A failed step may have done a part of its work. */
    boolean hasRetried() {
        return retried;
    }

    /** Returns the step's result, or throws the failure of the last attempt. */
    JsonNode send(CliRequest step) {
        for (int attempt = 1; ; attempt++) {
            CliResponse response = null;
            try {
                response = http.send(node, step);
                return CollectionSupport.require(response).orFail().json();
            } catch (CommandFailure failure) {
                boolean rateLimited = response != null && response.status() == RATE_LIMITED;
                if (attempt == MAX_ATTEMPTS || !(rateLimited || isTransient(failure))) {
                    throw failure;
                }
                Await.pause(pause(attempt, response));
                if (!rateLimited) {
                    retried = true;
                    switchNode();
                    tool.console().note("retrying at " + node + " after: " + failure.getMessage());
                }
            }
        }
    }

    /** Whether the same request may succeed later. */
    static boolean isTransient(CommandFailure failure) {
        return failure.exitCode() == ExitCodes.UNAVAILABLE || failure.exitCode() == ExitCodes.TIMEOUT;
    }

    /** The time to wait after a failed attempt, counted from 1. */
    static Duration pause(int attempt, @Nullable CliResponse response) {
        String seconds = response == null ? null : response.header("Retry-After");
        return seconds != null && seconds.matches("[0-9]{1,3}")
                ? Duration.ofSeconds(Long.parseLong(seconds))
                : Duration.ofMillis(FIRST_PAUSE_MILLIS << (attempt - 1));
    }

    /** Moves to the next node that responds, or stays if there is none. */
    private void switchNode() {
        for (int left = others.size(); left > 0; left--) {
            URI candidate = others.remove();
            if (servesThisCluster(candidate)) {
                others.add(node);
                node = candidate;
                return;
            }
            others.add(candidate);
        }
    }

    /** Behind a tunnel, a member's advertised address may lead to another cluster, which must not be cleared. */
    private boolean servesThisCluster(URI candidate) {
        try {
            CliResponse response = tool.http().send(candidate, RING);
            return response.isGood() && response.json().path("cluster").asText().equals(cluster);
        } catch (CommandFailure unreachable) {
            return false;
        }
    }

    /** The cursor of the step after this result, or {@code null} if the work is complete. */
    static @Nullable String next(JsonNode result) {
        if (result.path("complete").asBoolean()) {
            return null;
        }
        String next = result.path("next").textValue();
        if (next == null) {
            throw new CommandFailure(ExitCodes.ERROR, "a node returned an incomplete result without a cursor");
        }
        return next;
    }
}
