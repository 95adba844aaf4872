package io.gramme.node.store.storage;

/** A purpose for which a node uses its copy of a partition. These are the columns of the {@link ReplicaState} table. */
public enum ReplicaUse {
    /** Returns a stored record or hint to a read, including the reads of change feeds and of other regions. */
    SERVE_RECORD,
    /** Claims to be complete: returns not-found, lists keys, or counts as fully pushed to another region. */
    REPORT_ABSENCE,
    /** Counts in the quorums of strong keys, or rejoins them. */
    VOTE,
    /** Adds a new version beside stored ones, as the write's coordinator or as a replica. */
    BASE_WRITE,
    /** Takes part in anti-entropy, hinted handoff, transfers and push rounds. */
    SEND_RECORDS,
    /** Agrees to purge, trim or fold a record. */
    CONFIRM_PURGE,
    /** Confirms to a restored node that one of its records has not been purged. */
    WITNESS
}
