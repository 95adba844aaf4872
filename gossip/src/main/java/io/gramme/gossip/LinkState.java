package io.gramme.gossip;

/** The state of the link between this process and a live peer, inferred from this process's pings. */
public enum LinkState {
    /** Packets arrive in both directions. */
    GOOD,
    /** Some packets are lost, in one or both directions. */
    LOSSY,
    /** None of the peer's packets arrive here. */
    INBOUND_BLOCKED,
    /** The peer's packets arrive here, but none of this process's packets reach the peer. */
    OUTBOUND_BLOCKED,
    /** UDP is blocked in at least one direction, but TCP works. */
    TCP_ONLY
}
