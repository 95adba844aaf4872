package io.gramme.node.store.causality;

/** How a record handles concurrent writes. */
public enum SiblingsMode {
    /** All are kept as siblings. This mode wins if records with different modes are merged. */
    KEEP("keep"),
    /** Last writer wins: only the version with the highest (timestamp, dot) is kept. */
    LWW("lww");

    private final String text;

    SiblingsMode(String text) {
        this.text = text;
    }

    SiblingsMode merge(SiblingsMode other) {
        return this == LWW ? other : this;
    }

    /** The name in the API. Must not change. */
    public String text() {
        return text;
    }
}
