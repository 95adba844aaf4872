package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.CollectionSupport;
import io.gramme.cli.api.MemberRoutes;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.RetryPolicy;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Sends the steps of a clear or a count. Any node can perform any step, and a step can be repeated, so a step that
 * fails is sent to another node: an endpoint, or a member of the ring.
 */
final class StepSender {
    private static final CliRequest RING_REQUEST = CliRequest.get("/v1/ring");

    private final CliContext cli;
    private final NodeHttp http;
    private final MemberRoutes members;
    private URI node;
    private boolean retried;
    private boolean isRateLimited;

    /** Connects to the first endpoint that responds. */
    StepSender(CliContext cli) {
        this.cli = cli;
        this.http = cli.http(Pager.TIMEOUT);
        CliResponse response = cli.send(RING_REQUEST).orFail();
        this.node = response.baseUri();
        this.members = new MemberRoutes(http, response.json());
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
                node = members.after(node, step);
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
