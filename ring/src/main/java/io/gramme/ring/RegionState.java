package io.gramme.ring;

/** A region's state in the ring. Only a serving region accepts client requests. */
public enum RegionState {
    /** Newly added: the region receives all writes while the existing data is copied to it. */
    FILLING("filling"),
    /** The region holds all data and accepts client requests. */
    SERVING("serving"),
    /** Removed by a committed plan. The region sends its remaining writes to the others, and is then dropped. */
    LEAVING("leaving");

    private final String text;

    RegionState(String text) {
        this.text = text;
    }

    /** The name in the API, which must never change. */
    public String text() {
        return text;
    }
}
