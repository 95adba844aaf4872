package io.gramme.node.base.runtime.nio;

import io.gramme.node.base.runtime.Files;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileStore;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files under one directory of a real disk with POSIX semantics (Linux and macOS). Thread-safe, but the calling
 * threads must not be interrupted.
 *
 * <p>A directory is fsynced by opening it for reading and forcing it, which Java allows on POSIX systems.
 */
public final class NioFiles implements Files {
    private final Path root;
    /** Cached, because looking it up reads the mount table, whereas querying it opens no file. */
    private final FileStore store;

    private final ReservedDescriptors spares;
    private final Inodes inodes;

    /** @param root the data directory, which is created with its parents if it is missing */
    public NioFiles(Path root) throws IOException {
        Directories.create(root);
        this.root = root.toRealPath();
        this.store = java.nio.file.Files.getFileStore(this.root);
        this.spares = new ReservedDescriptors(this.root);
        this.inodes = new Inodes(this.root, store, new SystemClock()::monotonicNanos);
    }

    @Override
    public AppendFile create(String path) throws IOException {
        try {
            return new NioAppendFile(
                    path,
                    spares.openWithReserve(() ->
                            FileChannel.open(resolve(path), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)));
        } catch (IOException e) {
            throw inodes.onFailure(e);
        }
    }

    @Override
    public ReadFile open(String path) throws IOException {
        Path file = resolve(path);
        Object key = fileKey(file);
        return new NioReadFile(
                path, file, key, spares.openWithReserve(() -> FileChannel.open(file, StandardOpenOption.READ)));
    }

    /** The device and inode, or {@code null} on a file system without them. */
    static @Nullable Object fileKey(Path file) throws IOException {
        return java.nio.file.Files.readAttributes(file, BasicFileAttributes.class)
                .fileKey();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        if (!Files.parentOf(from).equals(Files.parentOf(to))) {
            throw new UnsupportedOperationException("rename to another directory: " + from + " to " + to);
        }
        java.nio.file.Files.move(resolve(from), resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void link(String existing, String link) throws IOException {
        try {
            java.nio.file.Files.createLink(resolve(link), resolve(existing));
        } catch (IOException e) {
            throw inodes.onFailure(e);
        }
    }

    @Override
    public void delete(String path) throws IOException {
        java.nio.file.Files.delete(resolve(path));
    }

    @Override
    public void truncate(String path, long length) throws IOException {
        try (FileChannel channel =
                spares.openWithReserve(() -> FileChannel.open(resolve(path), StandardOpenOption.WRITE))) {
            if (length < 0 || length > channel.size()) {
                throw new IOException("cannot truncate " + channel.size() + " bytes to " + length);
            }
            channel.truncate(length);
            channel.force(true);
        } catch (NoSuchFileException notFound) {
            throw notFound;
        } catch (IOException e) {
            throw withPath(path, e);
        }
    }

    @Override
    public void rewrite(String path, long from, long to) throws IOException {
        try (FileChannel channel = spares.openWithReserve(
                () -> FileChannel.open(resolve(path), StandardOpenOption.READ, StandardOpenOption.WRITE))) {
            ByteBuffer chunk = ByteBuffer.allocate(64 << 10);
            long position = from;
            while (position < to) {
                chunk.clear().limit((int) Math.min(chunk.capacity(), to - position));
                if (channel.read(chunk, position) < 0) {
                    break;
                }
                position += channel.write(chunk.flip(), position);
            }
            channel.force(true);
        } catch (IOException e) {
            throw withPath(path, e);
        }
    }

    /** Avoids {@code java.nio.file.Files.exists}, which also returns false if the check fails. */
    @Override
    public boolean exists(String path) throws IOException {
        Path resolved = resolve(path);
        try {
            java.nio.file.Files.readAttributes(resolved, BasicFileAttributes.class);
            return true;
        } catch (NoSuchFileException notFound) {
            requireNoDanglingLink(path, resolved);
            return false;
        } catch (IOException e) {
            throw new IOException(path + ": cannot determine whether it exists: " + e.getMessage(), e);
        }
    }

    /** A dangling symbolic link, such as one to an unmounted volume, must not count as a missing file. */
    private static void requireNoDanglingLink(String path, Path resolved) throws IOException {
        try {
            java.nio.file.Files.readAttributes(resolved, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        } catch (NoSuchFileException e) {
            return;
        }
        throw new IOException(path + ": is a symbolic link whose target is missing");
    }

    @Override
    public long size(String path) throws IOException {
        return java.nio.file.Files.size(resolve(path));
    }

    @Override
    public List<String> list(String directory) throws IOException {
        try (Stream<Path> entries = java.nio.file.Files.list(resolve(directory))) {
            return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
        } catch (NoSuchFileException notFound) {
            requireNoDanglingLink(directory, resolve(directory));
            return List.of();
        } catch (UncheckedIOException e) {
            throw new IOException(directory + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void createDirectories(String directory) throws IOException {
        try {
            Directories.create(resolve(directory));
        } catch (IOException e) {
            throw inodes.onFailure(e);
        }
    }

    @Override
    public void forceDirectory(String directory) throws IOException {
        try {
            spares.openWithReserve(() -> {
                Directories.force(resolve(directory));
                return true;
            });
        } catch (NoSuchFileException notFound) {
            throw notFound;
        } catch (IOException e) {
            throw withPath(directory, e);
        }
    }

    @Override
    public AutoCloseable lock(String path) throws IOException {
        FileChannel channel = FileChannel.open(resolve(path), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException alreadyLocked) {
            lock = null;
        } catch (IOException e) {
            channel.close();
            throw withPath(path, e);
        }
        if (lock == null) {
            channel.close();
            throw new IOException(resolve(path).toAbsolutePath().normalize() + " is locked by another process:"
                    + " stop the node that uses this directory, or choose another node.dataDir");
        }
        return channel;
    }

    @Override
    public Space space() throws IOException {
        return new Space(store.getUsableSpace(), store.getTotalSpace(), inodes.areExhausted());
    }

    @Override
    public boolean canCreateFile() throws IOException {
        return inodes.areAvailable();
    }

    @Override
    public long freeBytes() throws IOException {
        return store.getUsableSpace();
    }

    private Path resolve(String path) {
        return root.resolve(Files.requireRelative(path));
    }

    /** Wraps the exception, adding the path to its message. */
    static IOException withPath(String path, IOException e) {
        return new IOException(path + ": " + e.getMessage(), e);
    }

    @Override
    public long threadDiskReadBytes() {
        return ThreadCounters.diskReadBytes();
    }
}
