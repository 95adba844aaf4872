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

    private final Path placeholderPath;
    private final Deque<FileChannel> reserved = new ArrayDeque<>();

    /** Opens a file. */
    @FunctionalInterface
    interface FileOpener<T> {
        T open() throws IOException;
    }

    /** @param placeholderPath a path that can be opened for reading any number of times */
    ReservedDescriptors(Path placeholderPath) {
        this.placeholderPath = placeholderPath;
        refill();
    }

    /** Opens a file, releasing reserved descriptors if necessary. */
    <T> T openWithReserve(FileOpener<T> opener) throws IOException {
        while (true) {
            try {
                T file = opener.open();
                refill();
                return file;
            } catch (NoSuchFileException | FileAlreadyExistsException | AccessDeniedException pathError) {
                throw pathError;
            } catch (IOException e) {
                // The error text depends on the system locale, so every other failure is retried.
                if (!releaseOne()) {
                    throw e;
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
                reserved.add(FileChannel.open(placeholderPath, StandardOpenOption.READ));
            }
        } catch (IOException e) {
            // The reserve is refilled after the next successful open.
        }
    }

    synchronized int count() {
        return reserved.size();
    }
}
