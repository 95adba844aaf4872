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
    static ContextHeader of(EncodedContexts tokens, Key key, @Nullable String token) {
        if (token == null) {
            return new ContextHeader(null, null);
        }
        DecodedContext outcome = tokens.decode(key, token.strip());
        if (outcome instanceof DecodedContext.Valid valid) {
            return new ContextHeader(valid.context(), null);
        }
        String reason = outcome instanceof DecodedContext.Malformed malformed
                ? "it is malformed: " + malformed.reason()
                : outcome instanceof DecodedContext.OtherKey
                        ? "it belongs to another key"
                        : "it was not issued by this cluster";
        return new ContextHeader(null, Problem.of(400, "invalid-context", "the context is invalid: " + reason));
    }
}
