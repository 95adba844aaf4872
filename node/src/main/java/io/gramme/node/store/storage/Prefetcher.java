package io.gramme.node.store.storage;

import io.gramme.ring.Key;
import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps disk reads of live records off the event loop. A caller that is about to read a key waits here until the data
 * is in the page cache, and then uses the synchronous {@link Storage} as usual. This affects only timing: a read that
 * was not prefetched, or whose data was evicted again, blocks the loop but is still correct.
 *
 * <p>Any state may change during the wait, so a task must make its checks afterwards. Tasks run on the shard's event
 * loop, possibly within the call, and never once the store is closed. Confined to that loop.
 */
public interface Prefetcher {
    /** For a store that never waits for a disk. */
    Prefetcher NONE = new Prefetcher() {
        @Override
        public boolean mustWait(Key key, Part part) {
            return false;
        }

        @Override
        public void whenCached(Key key, Part part, int retainedBytes, Runnable task) {
            task.run();
        }

        @Override
        public void whenAllCached(Supplier<List<Key>> keys, Runnable task) {
            task.run();
        }
    };

    /** What the caller is going to read. */
    enum Part {
        /** Only the index entry. */
        HEADER,
        /** The index entry and the record, or the key's hint if it has no live record. */
        RECORD
    }

    /** Whether to call {@link #whenCached}, because the read would block or earlier tasks are waiting for this key. */
    boolean mustWait(Key key, Part part);

    /**
     * Runs a task once the key can be read without blocking. The tasks of one key run in the order of these calls.
     *
     * @param retainedBytes the size of the data that the task keeps on the heap while it waits
     */
    void whenCached(Key key, Part part, int retainedBytes, Runnable task);

    /**
     * Runs a scan or background work once its records are cached. Only a few are read at a time, to leave the disk to
     * clients.
     *
     * @param keys called within this call, and only if reads have recently missed the page cache
     */
    void whenAllCached(Supplier<List<Key>> keys, Runnable task);
}
