package io.gramme.client;

import io.gramme.client.transport.RawAnswer;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * The response that completed a request.
 *
 * @param before the possible effect of the other attempts
 * @param node the node that responded
 */
record FinalResponse(RawAnswer answer, Outcome before, URI node) {
    /** Returns the error that the response reports, or {@code null} for success and for a missing key. */
    @Nullable
    GrammeException fault() {
        return answer.status() < 400 || isNotFound() ? null : exception();
    }

    GrammeException exception() {
        return Problems.exception(node, answer, before);
    }

    /** Whether the response reports a missing key. A 404 from a proxy or from another port does not. */
    boolean isNotFound() {
        return answer.status() == 404 && Problems.type(answer).equals("key-not-found");
    }
}
