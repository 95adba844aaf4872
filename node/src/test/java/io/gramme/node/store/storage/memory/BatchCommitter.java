package io.gramme.node.store.storage.memory;

import java.io.IOException;
import java.util.List;

/** Makes a batch of changes durable. Called on the writer, one batch at a time. */
@FunctionalInterface
interface BatchCommitter {
    /**
     * The batch is durable on return.
     *
     * @throws IOException when it may not be: the store must stop
     */
    void commit(List<Change> batch) throws IOException;
}
