package io.gramme.node.store.storage;

/** The key spaces of a node's store, which share the log, the index and compaction. The codes must not change. */
public enum KeySpace {
    /** The records that this node owns and serves. Only this space has Merkle trees. */
    LIVE(0, "live"),
    /** Records kept for owners that could not be reached (hinted handoff). */
    HINT(1, "hint"),
    /** Data of partitions that this node no longer owns, until cleanup. */
    RETIRED(2, "retired"),
    /** The purge ledger, which prevents delayed copies from resurrecting purged keys. */
    LEDGER(3, "ledger");

    private final int code;
    private final String text;

    KeySpace(int code, String text) {
        this.code = code;
        this.text = text;
    }

    /**
     * The space with this code.
     *
     * @throws IllegalArgumentException if the code is unknown
     */
    public static KeySpace ofCode(int code) {
        return switch (code) {
            case 0 -> LIVE;
            case 1 -> HINT;
            case 2 -> RETIRED;
            case 3 -> LEDGER;
            default -> throw new IllegalArgumentException("no key space has code " + code);
        };
    }

    /** One byte, 0..255, in index keys and frames. */
    public int code() {
        return code;
    }

    /** The name in the API. Must not change. */
    public String text() {
        return text;
    }
}
