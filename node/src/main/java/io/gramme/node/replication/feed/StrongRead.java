package io.gramme.node.replication.feed;

import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.VersionVector;
import io.gramme.ring.Key;
import java.util.List;

/** Converts the result of a feed's linearizable read of a strong key. Pure. */
final class StrongRead {
    private StrongRead() {}

    /**
     * @param withLocks whether the consumer receives locks and fences. For any other, a lease is the absence of a
     *     value, because the delete of an earlier value may have been coalesced with it
     */
    static StateRead.Read of(Key key, StrongResult.State state, boolean withLocks) {
        Sibling version = state.version();
        if (version == null) {
            CausalContext purged = CausalContext.of(VersionVector.EMPTY, List.of(), state.timestamp());
            return new StateRead.Read(
                    new Change(key, null, Change.Kind.PURGED), new LastReadSummary(0, purged, null, Long.MAX_VALUE));
        }
        Content content = version.content();
        boolean isLease = Leases.isLease(content);
        LiveView view = content.tombstone() || (isLease && !withLocks)
                ? null
                : new LiveView(List.of(version), CausalContext.EMPTY);
        Change.Kind kind = view == null ? Change.Kind.DELETED : Change.Kind.VALUE;
        long lockToken = isLease ? Leases.token(content) : state.lockToken();
        long lastWriteMillis = view == null ? content.lastModifiedMillis() : 0;
        // A new dot causes an event. Every change of a fence or a token has one, even if the key remains deleted.
        CausalContext context = CausalContext.of(
                VersionVector.EMPTY, withLocks ? List.of(version.dot()) : List.of(), state.timestamp());
        return new StateRead.Read(
                withLocks
                        ? new Change(key, view, kind, false, state.fence(), lockToken, lastWriteMillis)
                        : new Change(key, view, kind),
                new LastReadSummary(
                        0,
                        context,
                        view == null ? null : view.etag(),
                        view == null || content.expiryMillis() == 0 ? Long.MAX_VALUE : content.expiryMillis()));
    }
}
