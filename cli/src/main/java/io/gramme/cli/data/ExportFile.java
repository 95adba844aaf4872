package io.gramme.cli.data;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;

/**
 * The output of an export. It gets its name only at the end, so that a failed export spares the previous one.
 *
 * @param partial the file being written; the target itself if that cannot be replaced, such as a device
 */
record ExportFile(Path target, Path partial) {
    static ExportFile of(Path file) throws IOException {
        Path target = Files.isRegularFile(file) ? file.toRealPath() : file.toAbsolutePath();
        while (Files.isSymbolicLink(target) && Files.notExists(target)) {
            target = target.resolveSibling(Files.readSymbolicLink(target));
        }
        boolean isInPlace = Files.isSymbolicLink(target) || (Files.exists(target) && !canReplace(target));
        return new ExportFile(target, isInPlace ? target : Path.of(target + ".partial"));
    }

    /** A file that is mounted into a container is on another file system than its directory. */
    private static boolean canReplace(Path file) throws IOException {
        Path directory = file.resolveSibling(".");
        return Files.isRegularFile(file)
                && Files.isWritable(file)
                && Files.isWritable(directory)
                && Files.getFileStore(file).equals(Files.getFileStore(directory));
    }

    /**
     * Excludes other exports to this file until the result is closed. The lock has a file of its own, because closing
     * any descriptor of a file releases its lock.
     */
    Closeable lock() throws IOException {
        if (partial.equals(target)) {
            return () -> {};
        }
        Path file = Path.of(partial + ".lock");
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (isLockedByAnother(channel) || !Files.exists(file)) {
            channel.close();
            throw new CommandFailure(
                    ExitCodes.ERROR, "another export is writing " + target, "wait for it, or choose another file");
        }
        return () -> {
            try (channel) {
                Files.deleteIfExists(file);
            }
        };
    }

    private static boolean isLockedByAnother(FileChannel channel) {
        try {
            return channel.tryLock() == null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return true;
        } catch (IOException noLocksOnThisFileSystem) {
            return false;
        }
    }

    boolean hasPrevious() {
        return !partial.equals(target) && Files.exists(target);
    }

    /** Opens the partial file for appending after its first bytes. */
    OutputStream openAt(long length) throws IOException {
        try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.truncate(length);
        }
        PosixFileAttributeView view = Files.getFileAttributeView(partial, PosixFileAttributeView.class);
        if (view != null && hasPrevious()) {
            PosixFileAttributes previous = Files.readAttributes(target, PosixFileAttributes.class);
            try {
                view.setPermissions(previous.permissions());
                view.setGroup(previous.group());
                view.setOwner(previous.owner());
            } catch (IOException notPermitted) {
                // Only root can give a file away, and some file systems have no permissions.
            }
        }
        return Files.newOutputStream(partial, StandardOpenOption.APPEND);
    }

    void complete() throws IOException {
        if (!partial.equals(target)) {
            try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
