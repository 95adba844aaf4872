package io.gramme.cli.data;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.common.text.FileErrors;
import io.gramme.common.text.TextDecoding;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The file from which {@code gramme tail} resumes. Not thread-safe.
 *
 * <p>A new cursor is synced to disk before it replaces the file, because a file that a power failure left empty would
 * restart the feed with a gap. To keep that cheap, the file is replaced at most once per {@link #SAVE_INTERVAL}.
 */
final class CursorFile {
    static final Duration SAVE_INTERVAL = Duration.ofSeconds(1);

    /** Far above the size of a cursor, so that a mistaken data file is not read into memory. */
    private static final int MAX_BYTES = 1 << 20;

    private final Path path;
    private final Path target;
    private @Nullable String savedCursor;
    private @Nullable String pendingCursor;
    private @Nullable Long lastSaveNanos;

    private CursorFile(Path path, Path target) {
        this.path = path;
        this.target = target;
    }

    /** Reads the file if it exists. Fails if it holds anything other than a cursor, or cannot be replaced. */
    static CursorFile open(Path path) {
        try {
            CursorFile file = new CursorFile(path, resolveTarget(path));
            file.read();
            file.checkWritable();
            return file;
        } catch (IOException e) {
            throw new CommandFailure(ExitCodes.ERROR, FileErrors.describe(path.toString(), e));
        }
    }

    /** Follows a symbolic link, so that saving does not replace the link itself. */
    private static Path resolveTarget(Path path) throws IOException {
        if (Files.isRegularFile(path)) {
            return path.toRealPath();
        }
        return (Files.isSymbolicLink(path) ? path.resolveSibling(Files.readSymbolicLink(path)) : path).toAbsolutePath();
    }

    private void read() throws IOException {
        if (!Files.exists(target)) {
            return;
        }
        if (!Files.isRegularFile(target)) {
            throw unusable("is not a regular file");
        }
        if (Files.size(target) > MAX_BYTES) {
            throw unusable("does not contain a cursor");
        }
        String text = TextDecoding.decode(Files.readAllBytes(target)).strip();
        if (!text.matches("[!#-~]*")) {
            throw unusable("does not contain a cursor");
        }
        savedCursor = text.isEmpty() ? null : text;
    }

    private void checkWritable() {
        Path directory = Objects.requireNonNull(target.getParent());
        if (!Files.isDirectory(directory)) {
            throw unusable("is in a directory that does not exist");
        }
        if (!Files.isWritable(directory)) {
            throw unusable("is in a directory that is not writable");
        }
        if (Files.exists(target) && !Files.isWritable(target)) {
            throw unusable("is not writable");
        }
    }

    private CommandFailure unusable(String reason) {
        return CommandFailure.usage(
                "the cursor file '" + path + "' " + reason,
                "pass a new file in a writable directory, or a file that gramme tail has written");
    }

    /** The cursor in the file, or {@code null} if the file is missing or empty. */
    @Nullable
    String savedCursor() {
        return savedCursor;
    }

    /** Sets the cursor to save next. The events before it must have been flushed to stdout. */
    void advance(String cursor) {
        pendingCursor = cursor;
    }

    /** Discards the cursor that has not been saved yet. */
    void discard() {
        pendingCursor = null;
    }

    /** Saves the first cursor at once, and later ones when the interval has passed. */
    void saveIfDue(long nowNanos) {
        if (pendingCursor != null && (lastSaveNanos == null || nowNanos - lastSaveNanos >= SAVE_INTERVAL.toNanos())) {
            lastSaveNanos = nowNanos;
            save();
        }
    }

    void save() {
        String cursor = pendingCursor;
        pendingCursor = null;
        if (cursor == null) {
            return;
        }
        syncStdout();
        try {
            replace(cursor);
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCodes.ERROR, "cannot save the cursor: " + FileErrors.describe(path.toString(), e));
        }
        if (savedCursor == null) {
            syncDirectory();
        }
        savedCursor = cursor;
    }

    private void replace(String cursor) throws IOException {
        Path temporary = target.resolveSibling(
                target.getFileName() + "." + ProcessHandle.current().pid() + ".new");
        try {
            try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
                out.write((cursor + "\n").getBytes(StandardCharsets.UTF_8));
                out.getFD().sync();
            }
            Files.move(temporary, target, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** Makes the first cursor survive a power failure. Losing a later one only repeats events. */
    private void syncDirectory() {
        try (FileChannel directory = FileChannel.open(Objects.requireNonNull(target.getParent()))) {
            directory.force(true);
        } catch (IOException unsupported) {
            // Windows and some file systems cannot sync a directory.
        }
    }

    /** If stdout is a file, its events must be on disk before the cursor is. */
    private static void syncStdout() {
        try {
            FileDescriptor.out.sync();
        } catch (SyncFailedException notAFile) {
            // Pipes and terminals cannot be synced.
        }
    }
}
