package io.gramme.gossip;

/** A member's state, in ascending rank. Within one incarnation, the higher rank wins. The order must never change. */
public enum MemberState implements WireEnum {
    ALIVE(0),
    SUSPECT(1),
    DEAD(2),
    /** The member announced that it is stopping. */
    LEFT(3);

    private final int code;

    MemberState(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }

    /** Alive or suspect: counted as a member and probed. */
    public boolean isPresent() {
        return this == ALIVE || this == SUSPECT;
    }
}
