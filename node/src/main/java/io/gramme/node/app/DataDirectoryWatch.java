package io.gramme.node.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a running node's data directory was deleted, replaced or unmounted. Its open files would still accept
 * writes, which the node would acknowledge as durable. Blocks on the disk.
 */
final class DataDirectoryWatch {
    private final Path lock;
    private final @Nullable Object lockKey;

    /** The node must hold its lock, so that no other file can get the same key. */
    DataDirectoryWatch(Path directory) throws IOException {
        this.lock = directory.resolve(NodeDisk.LOCK);
        this.lockKey = keyOf(lock);
    }

    private static @Nullable Object keyOf(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    boolean isIntact() {
        try {
            return Objects.equals(lockKey, keyOf(lock));
        } catch (IOException e) {
            // The store handles other faults of the disk.
            return !(e instanceof NoSuchFileException);
        }
    }
}
