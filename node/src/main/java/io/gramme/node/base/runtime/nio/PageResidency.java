package io.gramme.node.base.runtime.nio;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.Map;

/**
 * Queries the kernel to find which parts of a file are in the page cache. Java has no non-blocking file read, but
 * {@link MappedByteBuffer#isLoaded} calls {@code mincore}. The file is mapped for this check only and is never read
 * through the mapping, so it takes no memory and a bad sector cannot crash the process. Thread-safe.
 */
final class PageResidency {
    /** On other systems, the result does not describe the page cache. */
    private static final boolean SUPPORTED = "Linux".equals(System.getProperty("os.name"));

    private static final long WINDOW_BYTES = 1 << 30;

    private final FileChannel channel;
    /** The mappings by their start. The last one is replaced when the file has grown. */
    private final Map<Long, MappedByteBuffer> windows = new HashMap<>();

    private boolean closed;

    PageResidency(FileChannel channel) {
        this.channel = channel;
    }

    /** Checks the part of the range that exists and lies in one window. Returns {@code true} if it cannot. */
    synchronized boolean isCached(long position, int length) {
        if (!SUPPORTED || closed) {
            return true;
        }
        int offset = (int) (position % WINDOW_BYTES);
        try {
            MappedByteBuffer window = window(position - offset, (long) offset + length);
            int mappedBytes = Math.min(length, window.capacity() - offset);
            return mappedBytes <= 0 || window.slice(offset, mappedBytes).isLoaded();
        } catch (IOException e) {
            return true;
        }
    }

    private MappedByteBuffer window(long start, long requiredBytes) throws IOException {
        MappedByteBuffer old = windows.get(start);
        if (old != null && old.capacity() >= requiredBytes) {
            return old;
        }
        long bytes = Math.max(0, Math.min(WINDOW_BYTES, channel.size() - start));
        if (old != null && old.capacity() == bytes) {
            return old;
        }
        MappedByteBuffer grown = channel.map(FileChannel.MapMode.READ_ONLY, bytes == 0 ? 0 : start, bytes);
        windows.put(start, grown);
        if (old != null) {
            Unmapper.unmap(old);
        }
        return grown;
    }

    /** Unmaps the file, which would otherwise keep its disk space after deletion. */
    synchronized void close() {
        closed = true;
        windows.values().forEach(Unmapper::unmap);
        windows.clear();
    }
}
