package io.gramme.node.store.causality;

import org.jspecify.annotations.Nullable;

/**
 * A record as one node stores it, together with the node's actor marker, which is never sent to peers.
 *
 * @param marker {@code null} if the record came from another node
 */
public record StoredRecord(@Nullable ActorMarker marker, KeyRecord record) {
    /** A record without a marker. */
    public static StoredRecord unmarked(KeyRecord record) {
        return new StoredRecord(null, record);
    }

    /** Whether this node has accepted the record from its proposer, rather than copied it. */
    public boolean isVote() {
        return ActorMarker.VOTE.equals(marker);
    }

    /**
     * Merges a record received through a write, hint, repair, transfer or restore. If the incoming record is ahead of
     * the local one for any of this node's own actors, this node has lost writes and the marker is dropped.
     */
    public StoredRecord receive(KeyRecord incoming, ActorIdentity identity) {
        return receiveWithCounts(incoming, identity).stored();
    }

    /**
     * The result of a merge, with a count for metrics.
     *
     * @param stored the same instance as before if the merge changed nothing
     * @param discarded the concurrent versions that LWW discarded in this merge
     */
    public record Received(StoredRecord stored, int discarded) {}

    /** Like {@link #receive}, but also counts the versions discarded by LWW. */
    @SuppressWarnings("ReferenceEquality") // merge returns the same instance if nothing changed
    public Received receiveWithCounts(KeyRecord incoming, ActorIdentity identity) {
        if (incoming.strong() != null) {
            KeyRecord higher = KeyRecord.merge(record, incoming);
            return new Received(higher == record ? this : unmarked(higher), 0);
        }
        boolean keepsMarker = marker != null && !identity.hasLostWrites(record.context(), incoming.context());
        KeyRecord.Merged result = KeyRecord.mergeWithCounts(record, incoming);
        KeyRecord merged = result.record();
        if (merged == record && keepsMarker == (marker != null)) {
            return new Received(this, result.discarded());
        }
        return new Received(new StoredRecord(keepsMarker ? marker : null, merged), result.discarded());
    }
}
