package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.CollectionSupport;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.RetryPolicy;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the steps of a clear or a count. Any node can perform any step, and a step can be repeated, so a step that
 * fails is sent to another node: an endpoint, or a member of the ring.
 */
final class StepSender {
    private static final CliRequest RING_REQUEST = CliRequest.get("/v1/ring");
    private static final int MAX_OTHER_NODES = 8;

    private final CliContext cli;
    private final NodeHttp http;
    private final String clusterId;
    private final Deque<URI> otherNodes = new ArrayDeque<>();
    private URI node;
    private boolean retried;
    private boolean isRateLimited;

    /** Connects to the first endpoint that responds. */
    StepSender(CliContext cli) {
        this.cli = cli;
        this.http = cli.http(Pager.TIMEOUT);
        CliResponse response = cli.send(RING_REQUEST).orFail();
        JsonNode ring = response.json();
        this.node = response.baseUri();
        this.clusterId = ring.path("cluster").asText();
        // Other endpoints may be in other regions.
        Stream<URI> configured = ring.path("regions").size() > 1 ? Stream.empty() : cli.baseUris().stream();
        Stream.concat(configured, TargetCluster.liveEndpoints(ring, node).stream())
                .filter(address -> !address.equals(response.baseUri()))
                .distinct()
                .limit(MAX_OTHER_NODES)
                .forEach(otherNodes::add);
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
        RetryPolicy policy = new RetryPolicy();
        CliResponse response = policy.send((number, headers) -> {
            if (number > 0 && !isRateLimited) {
                retried = true;
                switchNode();
                cli.console()
                        .note("retrying at " + node + " after: "
                                + policy.failure().getMessage());
            }
            isRateLimited = false;
            CliResponse received = http.send(node, step);
            isRateLimited = received.isRateLimited();
            return received;
        });
        return CollectionSupport.requireSupported(response).orFail().json();
    }

    /** Moves to the next node that responds, or stays if there is none. */
    private void switchNode() {
        for (int remaining = otherNodes.size(); remaining > 0; remaining--) {
            URI candidate = otherNodes.remove();
            if (servesThisCluster(candidate)) {
                otherNodes.add(node);
                node = candidate;
                return;
            }
            otherNodes.add(candidate);
        }
    }

    /** Behind a tunnel, a member's advertised address may lead to another cluster, which must not be cleared. */
    private boolean servesThisCluster(URI candidate) {
        try {
            CliResponse response = cli.http().send(candidate, RING_REQUEST);
            return response.isSuccess()
                    && response.json().path("cluster").asText().equals(clusterId);
        } catch (CommandFailure unreachable) {
            return false;
        }
    }

    /** The cursor of the step after this result, or {@code null} if the work is complete. */
    static @Nullable String nextCursor(JsonNode result) {
        if (result.path("complete").asBoolean()) {
            return null;
        }
        String nextCursor = result.path("next").textValue();
        if (nextCursor == null) {
            throw new CommandFailure(ExitCodes.ERROR, "a node returned an incomplete result without a cursor");
        }
        return nextCursor;
    }
}
