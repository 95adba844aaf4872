package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.DecodedContext;
import io.gramme.node.store.causality.EncodedContexts;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/** The result of decoding a context header: a causal context, an error, or neither if the header is absent. */
record ContextHeader(
        @Nullable CausalContext context, @Nullable Problem problem) {
    static ContextHeader of(EncodedContexts contexts, Key key, @Nullable String encoded) {
        if (encoded == null) {
            return new ContextHeader(null, null);
        }
        DecodedContext decoded = contexts.decode(key, encoded.strip());
        if (decoded instanceof DecodedContext.Valid valid) {
            return new ContextHeader(valid.context(), null);
        }
        String reason = decoded instanceof DecodedContext.Malformed malformed
                ? "it is malformed: " + malformed.reason()
                : decoded instanceof DecodedContext.OtherKey
                        ? "it belongs to another key"
                        : "it was not issued by this cluster";
        return new ContextHeader(null, Problem.of(400, "invalid-context", "the context is invalid: " + reason));
    }
}
