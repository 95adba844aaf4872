package io.gramme.node.base.runtime;

import org.jspecify.annotations.Nullable;

/** A range of bytes in an open file. */
public record FileRange(Files.ReadFile file, long position, int length) {
    /** Returns the range if reading it would wait for the disk, and otherwise {@code null}. */
    public static @Nullable FileRange ifUncached(Files.ReadFile file, long position, int length) {
        return file.isCached(position, length) ? null : new FileRange(file, position, length);
    }

    /** See {@link Files.ReadFile#prefetch}. */
    public void prefetch() {
        file.prefetch(position, length);
    }
}
