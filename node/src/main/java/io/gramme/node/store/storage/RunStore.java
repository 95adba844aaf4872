package io.gramme.node.store.storage;

import java.io.IOException;
import java.util.List;

/** The directory that holds a group's sorted runs. Callable from any thread, but one at a time for each run. */
public interface RunStore {
    /** The sorted names of all runs that have a file here, including incomplete ones. */
    List<String> list() throws IOException;

    /**
     * Opens a run for one thread. A missing or entirely damaged run is returned too, and reports the damage on every
     * access.
     */
    IndexRun open(String name);

    /** Begins a run. Fails if the name is in use. */
    Writer create(String name, long maxEntries) throws IOException;

    /** Deletes any files of a run. The deletion is durable only after the directory's next fsync. */
    void delete(String name) throws IOException;

    /** The free disk space in bytes, or {@link Long#MAX_VALUE} if it is unknown. */
    long freeBytes() throws IOException;

    /** Writes one run. Not thread-safe. */
    interface Writer extends AutoCloseable {
        /** Adds an entry. Keys must be strictly ascending. */
        void add(byte[] key, IndexEntry entry) throws IOException;

        /** Bytes written so far. */
        long bytes();

        /** Makes the run complete and durable under its name: fsync, rename, fsync of the directory. */
        void finish() throws IOException;

        /** Abandons an unfinished run. Leftover files are deleted when the group is next opened. */
        @Override
        void close();
    }
}
