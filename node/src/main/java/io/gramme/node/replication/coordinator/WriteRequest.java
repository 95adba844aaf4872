package io.gramme.node.replication.coordinator;

import io.gramme.node.base.requests.Phases;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's put or delete.
 *
 * @param key the key to write
 * @param content the value or tombstone; its expiry is absolute, and 0 means that the bucket's {@code ttl} applies
 * @param context the causal context that the client has seen, or {@code null} for a blind write
 * @param id identifies the write across retries; if {@code null}, the first coordinator or forwarding node generates
 *     one
 * @param options the quorum, the preconditions and the form of the response
 * @param budgetMillis the remaining time
 * @param requestId identifies the request in logs; at most 64 characters
 * @param phases records the request's timings
 */
public record WriteRequest(
        Key key,
        Content content,
        @Nullable CausalContext context,
        @Nullable RequestId id,
        Options options,
        int budgetMillis,
        String requestId,
        Phases phases) {
    /** Creates a request whose timings are discarded. */
    public WriteRequest(
            Key key,
            Content content,
            @Nullable CausalContext context,
            @Nullable RequestId id,
            Options options,
            int budgetMillis,
            String requestId) {
        this(key, content, context, id, options, budgetMillis, requestId, new Phases());
    }

    /**
     * @param w acknowledgements required, or {@code null} for the default of the bucket or the replica set
     * @param pw how many of W must be owners, or {@code null} for the default
     * @param ifMatch ETags of which one must match the current ETag; empty for no condition
     * @param ifNoneMatchAny the key must not exist ({@code If-None-Match: *})
     * @param rejectSiblings reject the write if it would leave siblings
     * @param returnBody respond with the merged record
     * @param force a delete without a context obtains one from a quorum read
     */
    public record Options(
            @Nullable Integer w,
            @Nullable Integer pw,
            List<String> ifMatch,
            boolean ifNoneMatchAny,
            boolean rejectSiblings,
            boolean returnBody,
            boolean force) {
        public static final Options DEFAULT = new Options(null, null, List.of(), false, false, false, false);

        public Options {
            ifMatch = List.copyOf(ifMatch);
        }
    }
}
