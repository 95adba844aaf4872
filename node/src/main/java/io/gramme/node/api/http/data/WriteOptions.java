package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.ConditionalHeaders;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The validated options of a write. HTTP, client streams and batches share this parser: the first two pass the
 * request's query and headers, and a batch passes the members of one operation.
 *
 * @param context the causal context that the client sent, or {@code null}
 * @param expiryMillis the wall-clock time at which a put's value or a new document expires, or 0 if the client gave no
 *     TTL
 * @param problem the first error, or {@code null} if the options are valid
 */
record WriteOptions(
        WriteRequest.Options options,
        @Nullable CausalContext context,
        long expiryMillis,
        boolean deleteWithoutContext,
        @Nullable Problem problem) {
    static final int MAX_CONTENT_TYPE_BYTES = 255;
    private static final int MAX_METADATA_BYTES = 8 << 10;
    static final long MAX_TTL_MILLIS = 20L * 366 * 86_400_000;

    static WriteOptions parse(
            Query query,
            ContextHeader context,
            ConditionalHeaders conditions,
            WriteRequest.RetryStatus retryStatus,
            long nowMillis) {
        Integer w = query.number("w", 1, DataServices.MAX_QUORUM);
        Integer pw = query.number("pw", 0, DataServices.MAX_QUORUM);
        Long ttlMillis = query.ttlMillis("ttl", MAX_TTL_MILLIS);
        String siblings = query.text("siblings", "keep");
        boolean rejectSiblings = "reject".equals(siblings);
        Preconditions preconditions =
                new Preconditions(conditions.ifMatch(), conditions.ifNoneMatchAny(), rejectSiblings);
        WriteRequest.Mode mode = query.flag("oversize") ? WriteRequest.Mode.OVERSIZE : WriteRequest.Mode.ORDINARY;
        WriteRequest.Options options = new WriteRequest.Options(
                w, pw, preconditions, query.flag("returnbody"), query.regions(), retryStatus, mode);
        boolean deleteWithoutContext = query.flag("force");
        Problem problem = query.problem() != null ? query.problem() : context.problem();
        if (problem == null) {
            problem = conditions.problem();
        }
        if (problem == null && !rejectSiblings && !"keep".equals(siblings)) {
            problem = Problem.invalidParameter("siblings=" + siblings + " is neither keep nor reject");
        }
        return new WriteOptions(
                options,
                context.context(),
                ttlMillis == null ? 0 : nowMillis + ttlMillis,
                deleteWithoutContext,
                problem);
    }

    /** Returns the error for metadata that is too large, otherwise {@code null}. */
    static @Nullable Problem checkMetadata(Map<String, String> metadata) {
        int bytes = 0;
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            bytes += entry.getKey().length() + entry.getValue().length();
        }
        return bytes > MAX_METADATA_BYTES
                ? Problem.of(431, "headers-too-large", "the metadata (Gramme-Meta-* headers) exceeds 8 KiB")
                : null;
    }

    /** Returns these options with a request for the key's state after the write. */
    WriteOptions returningBody() {
        return new WriteOptions(options.returningBody(), context, expiryMillis, deleteWithoutContext, problem);
    }

    /** Returns these options with the given error, unless they already have one. */
    WriteOptions orProblem(@Nullable Problem other) {
        return problem != null || other == null
                ? this
                : new WriteOptions(options, context, expiryMillis, deleteWithoutContext, other);
    }

    /** Returns these options for a write of a restore. */
    WriteOptions restoring(RestoreOption restore) {
        return new WriteOptions(
                options.withMode(restore.mode()), context, restore.expiryMillis(), deleteWithoutContext, problem);
    }

    Mutation put(Content value) {
        return new Mutation.Put(value.expiringAt(expiryMillis));
    }

    Mutation delete(long nowMillis) {
        return new Mutation.Delete(nowMillis, deleteWithoutContext);
    }
}
