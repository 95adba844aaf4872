package io.gramme.node.store.storage.log;

import io.gramme.node.store.storage.Storage.Durability;

/** The commit callback for one frame. */
@FunctionalInterface
public interface CommitCallback {
    /**
     * Called when the frame has been committed, on the loop that appended it and in append order.
     *
     * @param position the log position at which the frame begins
     */
    void onCommitted(long position, Durability durability);
}
