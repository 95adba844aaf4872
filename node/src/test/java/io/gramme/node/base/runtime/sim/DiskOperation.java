package io.gramme.node.base.runtime.sim;

/**
 * One recorded operation on a simulated disk. Files are named by inode number, since a name may move. The order in
 * which they were recorded is the order in which a process saw them happen.
 */
public sealed interface DiskOperation {

    /** A file was created, with an inode number that was never used before. */
    record Create(String path, long inode) implements DiskOperation {}

    /** Bytes were appended at an offset. The array is never written to again. */
    record Append(long inode, long offset, byte[] bytes) implements DiskOperation {
        @Override
        public String toString() {
            return "Append[inode=" + inode + ", offset=" + offset + ", bytes=" + bytes.length + "]";
        }
    }

    /** The file grew by an allocation, or was truncated. */
    record Resize(long inode, long length) implements DiskOperation {}

    /** fsync of a file succeeded. */
    record Force(long inode) implements DiskOperation {}

    /** fsync of a file failed: what was unsynced is lost. */
    record ForceFailed(long inode) implements DiskOperation {}

    /** A file was renamed within its directory. */
    record Rename(String from, String to) implements DiskOperation {}

    /** A file got a second name. */
    record Link(String existing, String link) implements DiskOperation {}

    /** A name was removed. */
    record Delete(String path) implements DiskOperation {}

    /** One directory was made (its parent exists). */
    record MakeDirectory(String path) implements DiskOperation {}

    /** fsync of a directory. */
    record ForceDirectory(String path) implements DiskOperation {}

    /** A bit of synced content was flipped. */
    record FlipBit(long inode, long offset, int bit) implements DiskOperation {}
}
