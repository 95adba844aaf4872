package io.gramme.node.store.storage.log;

/** When an append is acknowledged ({@code storage.sync}). */
public enum SyncMode {
    /** After one fsync that all waiting batches share. The default. */
    GROUP,
    /** After a separate fsync for each batch. */
    ALWAYS,
    /** Once written; the fsync follows within milliseconds. A power failure may lose acknowledged writes. */
    INTERVAL
}
