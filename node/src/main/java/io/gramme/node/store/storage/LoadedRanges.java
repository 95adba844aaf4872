package io.gramme.node.store.storage;

import io.gramme.node.base.runtime.Files;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Is consulted before each access to a store file, so that an event loop need not wait for the disk. */
@FunctionalInterface
public interface LoadedRanges {
    /** For threads that may block. */
    LoadedRanges NONE = (file, position, length, isScan) -> null;

    /**
     * Returns the range if a reader thread has loaded it, or {@code null} if the caller is to access the file. Within
     * {@link Prefetcher#read}, it may abandon the attempt instead.
     *
     * @param isScan whether a cursor needs the range, and not the lookup of one key
     * @throws IOException if the reader thread could not read the range
     */
    @Nullable
    ByteBuffer find(Files.ReadFile file, long position, int length, boolean isScan) throws IOException;
}
