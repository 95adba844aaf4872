package io.gramme.node.app;

import io.gramme.node.store.storage.log.SegmentFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Notices that a running node's data directory or value log was deleted, replaced or unmounted. Its open files would still accept
 * writes, which the node would acknowledge as durable. Blocks on the disk.
 */
final class DataDirectoryWatch {
    private final List<Path> files;
    private final Map<Path, Optional<Object>> keys = new HashMap<>();

    DataDirectoryWatch(Path directory) {
        this.files = List.of(directory.resolve(NodeDisk.LOCK), directory.resolve(SegmentFile.DIRECTORY));
        findLoss();
    }

    /** Returns a file that is no longer the one that was first seen. The log appears only with the first ring. */
    Optional<Path> findLoss() {
        return files.stream().filter(file -> !isIntact(file)).findFirst();
    }

    private boolean isIntact(Path file) {
        try {
            Optional<Object> key = Optional.ofNullable(
                    Files.readAttributes(file, BasicFileAttributes.class).fileKey());
            return keys.computeIfAbsent(file, first -> key).equals(key);
        } catch (IOException e) {
            // The store handles other faults of the disk.
            return !(e instanceof NoSuchFileException && keys.containsKey(file));
        }
    }
}
