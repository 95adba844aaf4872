package io.gramme.node.base.runtime.sim;

/** Decides which accesses to a simulated disk fail. It is called before each access. */
public interface DiskFaults {
    /** A disk that never fails. */
    DiskFaults NONE = new DiskFaults() {};

    /**
     * Returns how many bytes of an append reach the file. If that is fewer than requested, the append fails.
     *
     * @param bytes the length of the append, 0 or more
     */
    default int bytesAppended(String path, int bytes) {
        return bytes;
    }

    /** Whether this fsync of a file fails, with the loss of all that was unsynced in it. */
    default boolean failsForce(String path) {
        return false;
    }

    /** Whether a read of this length fails. */
    default boolean failsRead(String path, long position, long bytes) {
        return failsRead(path, position);
    }

    /** Whether a read from this position on fails, whatever its length. */
    default boolean failsRead(String path, long position) {
        return false;
    }

    /**
     * Whether a lookup of this path fails: an existence check, a size query, a directory listing, or an open, which
     * begins with a lookup.
     */
    default boolean failsLookup(String path) {
        return false;
    }

    /** Whether the query for free space fails. */
    default boolean failsSpaceQuery() {
        return false;
    }

    /** Whether creating, renaming, linking, deleting, or forcing names fails here, with nothing done. */
    default boolean failsNameChange(String path) {
        return false;
    }
}
