package io.gramme.node.base.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The port for disk access. Paths are relative to the node's data directory and separated by {@code /}. Data is durable
 * only after {@link AppendFile#force()}. Creating, renaming, linking or deleting a file is durable only after
 * {@link #forceDirectory(String)} on its directory. Every call may block. An {@link IOException} is a fault of the
 * environment and includes the path.
 *
 * <p>Files are never modified in place: they are appended to, or replaced by a rename.
 */
public interface Files {
    /** Creates a file for appending. Fails if it exists. Parent directories must exist. */
    AppendFile create(String path) throws IOException;

    /**
     * Opens a file for random reads. Fails if it is missing. It stays readable while open, even if deleted or renamed.
     */
    ReadFile open(String path) throws IOException;

    /**
     * Atomically renames a file within its directory, replacing any file of that name. To move a file to another
     * directory, use {@link #link} and {@link #delete} and fsync both directories.
     */
    void rename(String from, String to) throws IOException;

    /** Gives a file a second name (a hard link). Fails if that name exists. */
    void link(String existing, String link) throws IOException;

    void delete(String path) throws IOException;

    /** Durably truncates a file. Only recovery uses this, on a tail that was never acknowledged. */
    void truncate(String path, long length) throws IOException;

    /**
     * Makes a range durable that an earlier process wrote, by writing the same bytes again. The range may extend beyond
     * the file. An fsync alone is not enough: after a failed one, Linux keeps the pages readable but never writes them.
     */
    void rewrite(String path, long from, long to) throws IOException;

    /**
     * Whether the path exists. Only "no such file" counts as absent.
     *
     * @throws IOException if existence cannot be determined; treating that as absent could overwrite existing data
     */
    boolean exists(String path) throws IOException;

    /** Length in bytes. */
    long size(String path) throws IOException;

    /** The sorted names in a directory. A missing directory yields an empty list; any other failure throws. */
    List<String> list(String directory) throws IOException;

    /** Creates a directory and its parents; nothing happens if it exists. Their names are durable on return. */
    void createDirectories(String directory) throws IOException;

    /** Makes the names inside a directory durable (fsync of the directory); the empty path is the data directory. */
    void forceDirectory(String directory) throws IOException;

    /** Takes an exclusive lock that is released when the process exits. Fails if another process holds it. */
    AutoCloseable lock(String path) throws IOException;

    /** Bytes still free for this node, and the size of the volume. */
    Space space() throws IOException;

    /** Bytes still free for this node. */
    default long freeBytes() throws IOException {
        return space().freeBytes();
    }

    /** Whether the volume has an inode for another file. Checks by trial, so it is too slow to call for each write. */
    default boolean canCreateFile() throws IOException {
        return true;
    }

    /** The bytes that the calling thread's reads have fetched from disks, or -1 if that is unknown. Not cheap. */
    default long threadDiskReadBytes() {
        return -1;
    }

    /** Whether reads are known to miss the page cache, so that no slow read has to show it. Constant for a process. */
    default boolean hasSmallCache() {
        return false;
    }

    /**
     * Validates a path: names separated by {@code /}, none of which is empty, {@code .} or {@code ..}. The empty path
     * is the data directory.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    static String requireRelative(String path) {
        if (path.isEmpty()) {
            return path;
        }
        for (String name : path.split("/", -1)) {
            if (name.isEmpty() || name.equals(".") || name.equals("..") || name.indexOf('\0') >= 0) {
                throw new IllegalArgumentException("not a relative path: '" + path + "'");
            }
        }
        return path;
    }

    /** The parent directory of a path; empty for a file directly in the data directory. */
    static String parentOf(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0 ? "" : path.substring(0, slash);
    }

    /** The last component of a path. */
    static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /**
     * The bytes left for this node, and the size of the volume in bytes.
     *
     * @param outOfInodes whether files cannot be created although bytes are free. This may become known only when
     *     creating a file fails, or through {@link #canCreateFile}
     */
    record Space(long freeBytes, long totalBytes, boolean outOfInodes) {
        public Space(long freeBytes, long totalBytes) {
            this(freeBytes, totalBytes, false);
        }

        /** The bytes that new files can use. */
        public long bytesForNewFiles() {
            return outOfInodes ? 0 : freeBytes;
        }
    }

    /** An append found the disk full. Another program may have freed space since. */
    final class NoSpace extends IOException {
        private static final long serialVersionUID = 1;

        public NoSpace(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** An append-only file. Not thread-safe. */
    interface AppendFile extends AutoCloseable {
        /**
         * Preallocates space, so that appends up to this length cannot hit a full disk if the file system supports it.
         * The file's size grows immediately, but {@link #position()} does not move. Bytes not yet appended read as
         * zeros and may remain after a crash or a close.
         */
        void allocate(long bytes) throws IOException;

        /** Appends all remaining bytes. A failure may leave some of them behind the position, which a repeat overwrites. */
        void append(ByteBuffer bytes) throws IOException;

        /** Bytes appended so far, counted from the file's start. */
        long position();

        /** Makes everything appended so far durable (fsync of data and length). A failure is final: never retry. */
        void force() throws IOException;

        @Override
        void close() throws IOException;
    }

    /** Random access to a file, including bytes appended after it was opened. Thread-safe. */
    interface ReadFile extends AutoCloseable {
        long size() throws IOException;

        /**
         * Fills the buffer from a position.
         *
         * @return the bytes read; fewer than requested only at the end of the file, and 0 beyond it
         */
        int read(long position, ByteBuffer into) throws IOException;

        /** Whether the path by which it was opened now names another file. Fails if that path no longer exists. */
        boolean isReplaced() throws IOException;

        /** Whether a read of the range would be served from the page cache. Never blocks; {@code true} if unknown. */
        default boolean isCached(long position, int length) {
            return true;
        }

        /**
         * Reads a range into a new buffer, which is shorter at the end of the file. The file may be closed at any time,
         * which is reported like any other failure.
         */
        default ByteBuffer load(long position, int length) throws IOException {
            // The JDK copies each read through a direct buffer of the same size, and keeps that buffer.
            int chunkBytes = 64 << 10;
            ByteBuffer bytes = ByteBuffer.allocate(length);
            int total = 0;
            for (int offset = 0; offset < length && total == offset; offset += chunkBytes) {
                total += read(position + offset, bytes.slice(offset, Math.min(chunkBytes, length - offset)));
            }
            return bytes.limit(total);
        }

        /** Announces a read through a {@linkplain #map view}, which a simulated disk cannot otherwise observe. */
        default void onMappedRead(long position, int length) {}

        /**
         * A read-only view of a range of an immutable file, memory-mapped if the adapter supports it. The view is valid
         * until this file is closed; the caller must prevent later reads, for example by reference counting.
         *
         * <p>If the disk cannot read a mapped page, a JVM intrinsic such as a checksum crashes the process, and any
         * other access throws an {@link InternalError} some time later. {@link #read} has neither problem.
         */
        ByteBuffer map(long position, long length) throws IOException;

        /** Closes the file and immediately unmaps its views. */
        @Override
        void close() throws IOException;
    }
}
