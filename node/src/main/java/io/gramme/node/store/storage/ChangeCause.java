package io.gramme.node.store.storage;

/** The reason for a change to live data. It is reported to the {@link RecordStore.ChangeListener} and is not stored. */
public enum ChangeCause {
    /** A client's write, on its coordinator or on another replica. */
    CLIENT,
    /** The delivery of a hint. */
    HANDOFF,
    /** Read repair, anti-entropy, or the replacement of a damaged record. */
    REPAIR,
    /** A partition that moves to or from this node. */
    TRANSFER,
    /** The removal of a tombstone or an expired version, or the trimming of a version vector. */
    PURGE,
    /** The emptying of an expired value, or its record being stored again for change feeds. No version changes. */
    EXPIRY,
    /** The check of a restored disk, which rehashes records and quarantines those that may have been purged. */
    RESTORE
}
