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
    /** The union of a longer list could exceed the size of a context. */
    private static final int MAX_LIST_CHARS = 2_048;

    /** Returns the union of comma-separated contexts. */
    static ContextHeader ofList(EncodedContexts contexts, Key key, @Nullable String list) {
        if (list == null || list.indexOf(',') < 0) {
            return of(contexts, key, list);
        } else if (list.length() > MAX_LIST_CHARS) {
            return invalid("a list of contexts may have " + MAX_LIST_CHARS + " characters, not " + list.length());
        }
        CausalContext union = CausalContext.EMPTY;
        for (String encoded : list.split(",", -1)) {
            ContextHeader element = of(contexts, key, encoded);
            if (element.context == null) {
                return element;
            }
            union = union.union(element.context);
        }
        return new ContextHeader(union, null);
    }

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
        return invalid(reason);
    }

    private static ContextHeader invalid(String reason) {
        return new ContextHeader(null, Problem.of(400, "invalid-context", "the context is invalid: " + reason));
    }
}
