package io.gramme.node.base.runtime.sim;

/** Decides which accesses to a simulated disk fail. Asked before each access. */
public interface DiskFaults {
    /** A disk that never fails. */
    DiskFaults NONE = new DiskFaults() {};

    /**
     * How many bytes of an append reach the file; fewer than asked for means that the append then fails.
     *
     * @param bytes what the append holds, 0 or more
     */
    default int bytesAppended(String path, int bytes) {
        return bytes;
    }

    /** Whether this fsync of a file fails, with the loss of all that was unsynced in it. */
    default boolean failsForce(String path) {
        return false;
    }

    /** Whether a read of so many bytes fails. */
    default boolean failsRead(String path, long position, long bytes) {
        return failsRead(path, position);
    }

    /** Whether a read from this position on fails, whatever its length. */
    default boolean failsRead(String path, long position) {
        return false;
    }

    /**
     * Whether this question about a name fails: whether it is there, how long it is, what a directory holds; and opening
     * it, since that begins with a look.
     */
    default boolean failsLook(String path) {
        return false;
    }

    /** Whether the question for free space fails. */
    default boolean failsSpace() {
        return false;
    }

    /** Whether creating, renaming, linking, deleting, or forcing names fails here, with nothing done. */
    default boolean failsNames(String path) {
        return false;
    }
}
