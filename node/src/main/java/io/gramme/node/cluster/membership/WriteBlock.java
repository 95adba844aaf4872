package io.gramme.node.cluster.membership;

/** A reason why this node currently must not coordinate writes (issue dots). */
public enum WriteBlock {
    /** No counter range is durable yet. */
    COUNTER_RANGE,
    /** No peer has responded since startup, so the disk might be a restored one. */
    UNANSWERED,
    /** The disk was restored, and the new generation is not yet in effect. */
    RESTORED,
    /** The bucket settings have not arrived, so the node does not know which buckets use LWW. */
    SETTINGS,
    /** The store has no space for new values. The node still coordinates deletes. */
    STORE,
    /** The clock is too far ahead of the peers' clocks. */
    CLOCK,
    /** The node is draining. */
    DRAINING
}
