package io.gramme.node.store.causality;

/**
 * The actor marker: the actor under which this node may continue to issue dots for a key. It is stored beside the
 * record and never sent. Only writes that this node coordinates set it, and it is valid only for one start number and
 * generation.
 *
 * @param actor packed; see {@link Actor}
 * @param startNumber the start number of the process that wrote the marker
 */
public record ActorMarker(long actor, long startNumber) {
    /**
     * Marks a strong key's record that this node has accepted from its proposer. A record without it is only a copy,
     * and proves nothing about what was chosen.
     */
    public static final ActorMarker VOTE = new ActorMarker(-1, -1);
}
