package io.gramme.node.cluster.membership;

import io.gramme.gossip.MemberState;

/** The failure detector's verdict on another node. */
public enum Liveness {
    /** Responds to probes. */
    ALIVE("alive"),
    /** Has not responded recently, but may still refute the suspicion. */
    SUSPECT("suspect"),
    /** Considered down until it refutes. */
    DEAD("dead"),
    /** Announced a graceful stop. */
    LEFT("left"),
    /** A ring member that has not been seen since this node started. */
    UNKNOWN("unknown");

    private final String text;

    Liveness(String text) {
        this.text = text;
    }

    static Liveness of(MemberState state) {
        return switch (state) {
            case ALIVE -> ALIVE;
            case SUSPECT -> SUSPECT;
            case DEAD -> DEAD;
            case LEFT -> LEFT;
        };
    }

    /** Whether the member is dead or stopped. In any other state, it must respond or be declared dead. */
    public boolean isDeadOrLeft() {
        return this == DEAD || this == LEFT;
    }

    /** Whether the member is alive or only suspected. */
    public boolean isAliveOrSuspect() {
        return this == ALIVE || this == SUSPECT;
    }

    /** The name in the API. Must never change. */
    public String text() {
        return text;
    }
}
