package io.gramme.node.base.runtime.nio;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Reserves file descriptors and releases them if the store cannot open a file. A burst of client connections can
 * briefly exhaust the process's descriptors until the excess is closed, and that must not be mistaken for a disk
 * failure. Thread-safe.
 */
final class ReservedDescriptors {
    private static final int MAX_RESERVED = 8;

    private final Path any;
    private final Deque<FileChannel> reserved = new ArrayDeque<>();

    /** Opens a file. */
    @FunctionalInterface
    interface Opening<T> {
        T open() throws IOException;
    }

    /** @param any a path that can be opened for reading any number of times */
    ReservedDescriptors(Path any) {
        this.any = any;
        refill();
    }

    /** Opens a file, releasing reserved descriptors if necessary. */
    <T> T opened(Opening<T> opening) throws IOException {
        while (true) {
            try {
                T file = opening.open();
                refill();
                return file;
            } catch (NoSuchFileException | FileAlreadyExistsException | AccessDeniedException expected) {
                throw expected;
            } catch (IOException fault) {
                // The error text depends on the system locale, so every other failure is retried.
                if (!releaseOne()) {
                    throw fault;
                }
            }
        }
    }

    private synchronized boolean releaseOne() throws IOException {
        FileChannel spare = reserved.poll();
        if (spare != null) {
            spare.close();
        }
        return spare != null;
    }

    private synchronized void refill() {
        try {
            while (reserved.size() < MAX_RESERVED) {
                reserved.add(FileChannel.open(any, StandardOpenOption.READ));
            }
        } catch (IOException noRoom) {
            // The reserve is refilled after the next successful open.
        }
    }

    synchronized int count() {
        return reserved.size();
    }
}
