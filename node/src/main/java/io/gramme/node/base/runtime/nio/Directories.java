package io.gramme.node.base.runtime.nio;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;

/** Creates directories that survive a power failure, by fsyncing their parents. */
final class Directories {
    private Directories() {}

    /** Fsyncs a directory. */
    @FunctionalInterface
    interface DirectorySync {
        void force(Path directory) throws IOException;
    }

    /** Durably creates a directory and its missing parents. Does nothing if it exists. */
    static void create(Path directory) throws IOException {
        create(directory, Directories::force);
    }

    static void create(Path directory, DirectorySync sync) throws IOException {
        Deque<Path> parents = new ArrayDeque<>();
        for (Path path = directory.toAbsolutePath().normalize(); path != null && !Files.exists(path); ) {
            path = path.getParent();
            if (path != null) {
                parents.push(path);
            }
        }
        Files.createDirectories(directory);
        for (Path parent : parents) {
            try {
                sync.force(parent);
            } catch (AccessDeniedException e) {
                // A directory that is writable but not readable cannot be fsynced.
            }
        }
    }

    static void force(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
