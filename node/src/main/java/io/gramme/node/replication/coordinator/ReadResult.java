package io.gramme.node.replication.coordinator;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.LiveView;
import org.jspecify.annotations.Nullable;

/** The result of a read: {@link Found}, {@link NotFound} or {@link RequestFailure}. */
public sealed interface ReadResult permits ReadResult.Found, ReadResult.NotFound, RequestFailure {
    /**
     * The key has at least one live version.
     *
     * @param view the siblings in ascending dot order, and the context of the merged record
     */
    record Found(LiveView view, AchievedQuorum achievedQuorum) implements ReadResult {}

    /**
     * The key has no live version.
     *
     * @param context the context that covers a tombstone or expired version, or {@code null} if the key is unknown
     */
    record NotFound(@Nullable CausalContext context, AchievedQuorum achievedQuorum) implements ReadResult {}
}
