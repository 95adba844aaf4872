package io.gramme.node.base.runtime.nio;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongSupplier;

/**
 * Tracks whether a volume has run out of inodes. Java cannot read their number, so exhaustion is inferred when creating
 * a file fails for lack of space although bytes are free. It ends when a batch of empty files can be created again.
 * Thread-safe.
 */
final class Inodes {
    /** Enough for a new log segment, even if other threads create files at the same time. */
    private static final int MIN_FREE_INODES = 4;
    /** Enough for all index groups to flush, so that writes do not stop again at once. */
    private static final int RESUME_FREE_INODES = 64;
    /** Exhaustion lasts at least this long, so that the caller whose operation failed still sees the cause. */
    private static final long RECHECK_NANOS = 2_000_000_000L;
    /** With less free space than this, a failure is attributed to the bytes. */
    private static final long MIN_FREE_BYTES = 1 << 20;

    private final Path directory;
    private final FileStore store;
    private final LongSupplier nanoClock;
    private boolean exhausted;
    private long failedNanos;

    /** @param directory where the trial files are created */
    Inodes(Path directory, FileStore store, LongSupplier nanoClock) {
        this.directory = directory;
        this.store = store;
        this.nanoClock = nanoClock;
    }

    /** Records a failure to create a file, link or directory. Returns the exception to throw. */
    synchronized IOException onFailure(IOException e) throws IOException {
        if (!isInodeExhaustion(e)) {
            return e;
        }
        exhausted = true;
        failedNanos = nanoClock.getAsLong();
        return new IOException("the disk has no free inodes (see df -i), so no file can be created in " + directory, e);
    }

    /** Whether inodes are known to be exhausted. Touches the disk only while they are. */
    synchronized boolean areExhausted() throws IOException {
        if (exhausted && nanoClock.getAsLong() - failedNanos >= RECHECK_NANOS) {
            tryToCreate(RESUME_FREE_INODES);
        }
        return exhausted;
    }

    /** Checks by trial whether a file can be created now. */
    synchronized boolean areAvailable() throws IOException {
        if (!areExhausted()) {
            tryToCreate(MIN_FREE_INODES);
        }
        return !exhausted;
    }

    private void tryToCreate(int count) throws IOException {
        try {
            for (int i = 0; i < count; i++) {
                Files.write(probeFile(i), new byte[0]);
            }
            exhausted = false;
        } catch (IOException e) {
            // Any other fault is reported by the next operation that needs a file.
            exhausted = isInodeExhaustion(e);
            failedNanos = nanoClock.getAsLong();
        }
        for (int i = 0; i < count; i++) {
            Files.deleteIfExists(probeFile(i));
        }
    }

    private Path probeFile(int number) {
        return directory.resolve("inode-" + number + ".tmp");
    }

    private boolean isInodeExhaustion(IOException e) throws IOException {
        return e instanceof FileSystemException failure
                && noSpaceText().equals(failure.getReason())
                && store.getUsableSpace() >= MIN_FREE_BYTES;
    }

    /** Java reports ENOSPC only as text in the system's language. Writing to /dev/full yields that text. */
    static String noSpaceText() {
        try {
            Files.write(Path.of("/dev/full"), new byte[1], StandardOpenOption.WRITE);
        } catch (FileSystemException deviceError) {
            // macOS has no such device, and does not translate the text.
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
        return "No space left on device";
    }
}
