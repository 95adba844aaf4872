package io.gramme.gossip;

/**
 * Identifies the newest ring version that a member has. A higher term outranks any number.
 *
 * @param term the epoch's term, from 0
 * @param number the epoch's number, from 0; (0, 0, 0) means that the member has no ring yet
 * @param hash the hash of the ring; two different hashes for one epoch raise an alarm
 */
public record RingVersionId(long term, long number, long hash) {
    /** No ring yet. */
    public static final RingVersionId NONE = new RingVersionId(0, 0, 0);

    public RingVersionId {
        Bounds.require(term >= 0 && number >= 0, "term and number must not be negative");
    }
}
