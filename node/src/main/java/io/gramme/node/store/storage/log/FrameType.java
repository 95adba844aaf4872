package io.gramme.node.store.storage.log;

/** The types of frame in a segment. The codes must not change. */
public enum FrameType {
    /** First frame of a segment: its number and format. */
    SEGMENT(1),
    /** The start of one shard's batch in a commit. Records how much of the segment was already durable. */
    BATCH(2),
    /** A key's new record. */
    PUT(3),
    /** The removal of a key. */
    REMOVE(4),
    /** A PUT that compaction copied. It keeps the original's sequence number. */
    MOVED_PUT(5),
    /** A REMOVE that compaction copied. */
    MOVED_REMOVE(6),
    /** Last frame of a sealed segment. */
    SEAL(7);

    private static final FrameType[] BY_CODE = new FrameType[8];

    static {
        for (FrameType type : values()) {
            BY_CODE[type.code] = type;
        }
    }

    private final byte code;

    FrameType(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    /** Whether the frame has a key. */
    public boolean hasKey() {
        return code >= PUT.code && code <= MOVED_REMOVE.code;
    }

    /** Whether the frame carries a record. */
    public boolean hasRecord() {
        return this == PUT || this == MOVED_PUT;
    }

    /** Whether compaction wrote the frame, in which case it carries its original position. */
    public boolean isMoved() {
        return this == MOVED_PUT || this == MOVED_REMOVE;
    }

    /** Whether this is the code of a known type. */
    static boolean isKnown(byte code) {
        return code > 0 && code < BY_CODE.length;
    }

    static FrameType of(byte code) {
        return BY_CODE[code];
    }
}
