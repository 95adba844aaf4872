package io.gramme.node.store.causality;

/**
 * Identifies the actors that this process may use. Immutable; each start creates a new identity.
 *
 * @param nodeIndex assigned by the ring and never reused
 * @param generation counts restores, clones and corruptions; peers remember the highest
 * @param startNumber the start number, which is local and not part of the actor. It invalidates markers from an earlier
 *     start, whose dots may have been lost from the disk or may also be issued by another process on a copy of the disk
 */
public record ActorIdentity(int nodeIndex, int generation, long startNumber) {
    /**
     * @throws IllegalArgumentException if the index or generation is outside 0..4095, or the start number is negative
     */
    public ActorIdentity {
        Actor.of(nodeIndex, generation, 0);
        if (startNumber < 0) {
            throw new IllegalArgumentException("start number " + startNumber);
        }
    }

    /** Whether the marker's actor may still be used. */
    public boolean isValid(ActorMarker marker) {
        return marker.startNumber() == startNumber
                && Actor.nodeIndex(marker.actor()) == nodeIndex
                && Actor.generation(marker.actor()) == generation;
    }

    /** Creates a marker for a new actor number. */
    public ActorMarker newMarker(long actorNumber) {
        return new ActorMarker(Actor.of(nodeIndex, generation, actorNumber), startNumber);
    }

    /**
     * Whether this node has lost writes: {@code presented} has a dot of its own that the local context does not cover.
     */
    public boolean hasLostWrites(CausalContext local, CausalContext presented) {
        VersionVector vector = presented.vector();
        for (int i = 0; i < vector.size(); i++) {
            long actor = vector.actorAt(i);
            if (Actor.nodeIndex(actor) == nodeIndex && local.vector().counter(actor) < vector.counterAt(i)) {
                return true;
            }
        }
        for (int i = 0; i < presented.isolated().size(); i++) {
            Dot dot = presented.isolated().get(i);
            if (Actor.nodeIndex(dot.actor()) == nodeIndex && !local.covers(dot)) {
                return true;
            }
        }
        return false;
    }
}
