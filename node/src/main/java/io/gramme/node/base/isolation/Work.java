package io.gramme.node.base.isolation;

/** The kinds of work that can fail for one key. */
public enum Work {
    /** A request of a client or a peer. */
    REQUEST("request", false),
    /** The merge of a record from another node. */
    MERGE("merge", false),
    /** A merge whose result exceeds the storage limit. */
    SIZE("size", false),
    /** The repair of an unreadable record, which has no other owner, or waits for one that is down and leaving the ring. */
    DAMAGE("damage", false),
    /** The extraction of a record's terms for secondary indexes. */
    INDEX("index", false),
    HANDOFF("handoff", true),
    TRANSFER("transfer", true),
    REPAIR("repair", true),
    PURGE("purge", true),
    EXPIRY("expiry", true),
    RESTORE("restore", true),
    /** A background task that no narrower guard covers. Nothing repeats it. */
    TASK("task", false);

    private final String text;
    private final boolean backsOff;

    Work(String text, boolean backsOff) {
        this.text = text;
        this.backsOff = backsOff;
    }

    /** The label in metrics; must not change. */
    public String text() {
        return text;
    }

    /** Whether the guard skips a key for a while after a failure. The other kinds run only when they are requested. */
    boolean backsOff() {
        return backsOff;
    }
}
