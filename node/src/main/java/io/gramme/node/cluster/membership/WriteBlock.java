package io.gramme.node.cluster.membership;

/** A reason why this node currently must not coordinate writes (issue dots). */
public enum WriteBlock {
    /** No counter range is durable yet. */
    NO_COUNTER_RANGE,
    /** No peer has responded since startup, so the disk might be a restored one. */
    NO_PEER_RESPONSE,
    /** The disk was restored, and the new generation is not yet in effect. */
    RESTORED,
    /** The bucket settings have not arrived, so the node does not know which buckets use LWW. */
    NO_BUCKET_SETTINGS,
    /** The store has no space for new values. The node still coordinates deletes. */
    DISK_FULL,
    /** The clock is too far ahead of the peers' clocks. */
    CLOCK_AHEAD,
    /** The node is draining. */
    DRAINING
}
