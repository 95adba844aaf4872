package io.gramme.node.replication.coordinator;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.LiveView;
import org.jspecify.annotations.Nullable;

/** The result of a write: {@link Written} or {@link RequestFailure}. */
public sealed interface WriteResult permits WriteResult.Written, RequestFailure {
    /**
     * The write reached W replicas.
     *
     * @param dot identifies the write
     * @param context the client's context plus the new dot; with {@code returnBody}, the merged record's context
     * @param etag the ETag of the coordinator's current record; for a retry that other writes have followed, one that
     *     does not match that record
     * @param view the merged record, only with {@code returnBody}
     * @param rewrittenBytes for a change of a document, its part of the record that was stored; otherwise 0
     */
    record Written(
            Dot dot,
            CausalContext context,
            String etag,
            @Nullable LiveView view,
            AchievedQuorum achievedQuorum,
            long rewrittenBytes)
            implements WriteResult {
        public Written(
                Dot dot, CausalContext context, String etag, @Nullable LiveView view, AchievedQuorum achievedQuorum) {
            this(dot, context, etag, view, achievedQuorum, 0);
        }

        public Written withRewrittenBytes(long bytes) {
            return new Written(dot, context, etag, view, achievedQuorum, bytes);
        }

        public Written withRegions(AchievedRegions regions) {
            return new Written(dot, context, etag, view, achievedQuorum.withRegions(regions), rewrittenBytes);
        }
    }
}
