package io.gramme.client;

import io.gramme.client.transport.RawAnswer;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * The response that completed a request.
 *
 * @param before the possible effect of the other attempts
 * @param node the node that responded
 * @param path the path of the request
 */
record FinalResponse(RawAnswer answer, Outcome before, URI node, String path) {
    private static final String NEEDS_UPGRADE = "the node does not support collections, clear or count, which need "
            + "release 0.4.0 or later; upgrade the cluster, and check that the endpoint is a node's data port";

    /** Returns the error that the response reports, or {@code null} for success and for a missing key. */
    @Nullable
    GrammeException fault() {
        return answer.status() < 400 || isNotFound() ? null : exception();
    }

    GrammeException exception() {
        GrammeException exception = Problems.exception(node, answer, before);
        boolean isNewRoute =
                path.startsWith(Paths.ITEMS) || path.startsWith(Paths.CLEAR) || path.startsWith(Paths.COUNT);
        if (isNewRoute && exception.failure().type().equals("no-such-route")) {
            return new InvalidRequestException(exception.failure().withDetail(NEEDS_UPGRADE));
        }
        return exception;
    }

    /** Whether the response reports a missing key. A 404 from a proxy or from another port does not. */
    boolean isNotFound() {
        return answer.status() == 404 && Problems.type(answer).equals("key-not-found");
    }
}
