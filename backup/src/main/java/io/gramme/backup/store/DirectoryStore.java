package io.gramme.backup.store;

import io.gramme.common.text.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Stores each object as a file. A put writes a temporary file in the root, synchronizes it and renames it. Without the
 * marker, the root may be the mount point of an absent volume, so nothing is written to it. A call blocks for as long
 * as the file system does; {@link BoundedDirectory} adds a timeout.
 */
public final class DirectoryStore implements ObjectStore {
    static final String TEMPORARY = ".gramme-upload-";
    static final Duration ABANDONED_AFTER = Duration.ofMinutes(10);

    private final Path root;

    public DirectoryStore(Path root) throws IOException {
        this.root = root.toAbsolutePath().normalize();
    }

    @Override
    public String location() {
        return root.toString();
    }

    @Override
    public void put(String name, byte[] bytes) throws IOException {
        Path file = resolve(name);
        Path temporary = root.resolve(TEMPORARY + UUID.randomUUID());
        try {
            if (name.equals(MARKER)) {
                createDirectory(root, Objects.requireNonNull(root.getRoot()));
            } else {
                requireMarker();
            }
            try (FileChannel out =
                    FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                deleteAbandoned(temporary);
                // In pieces, because each thread keeps a direct buffer as large as its largest write.
                for (int at = 0; at < bytes.length; at += 1 << 18) {
                    Channels.newOutputStream(out).write(bytes, at, Math.min(1 << 18, bytes.length - at));
                }
                out.force(true);
            }
            // A delete must not remove the directory while it is still empty.
            synchronized (this) {
                createDirectory(parent(file), root);
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            }
            sync(parent(file));
        } catch (IOException e) {
            temporary.toFile().delete();
            throw failure("write", name, e);
        }
    }

    /** Deletes orphaned temporary files. Ages are measured by the file system's clock, which may be a server's. */
    private void deleteAbandoned(Path fresh) throws IOException {
        long limit = Files.getLastModifiedTime(fresh).toMillis() - ABANDONED_AFTER.toMillis();
        for (Path file : entries(root)) {
            if (file.toFile().getName().startsWith(TEMPORARY) && file.toFile().lastModified() < limit) {
                file.toFile().delete();
            }
        }
    }

    /** Durably creates a directory and its parents below {@code base}, but never {@code base}. */
    private static void createDirectory(Path directory, Path base) throws IOException {
        if (!directory.equals(base) && !Files.isDirectory(directory)) {
            createDirectory(parent(directory), base);
            Files.createDirectory(directory);
            try {
                sync(parent(directory));
            } catch (IOException e) {
                // Otherwise a retry would find the directory, and take its name for durable.
                directory.toFile().delete();
                throw e;
            }
        }
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        }
    }

    @Override
    public byte[] get(String name) throws IOException {
        return get(name, 0, Integer.MAX_VALUE);
    }

    @Override
    public byte[] get(String name, long offset, int length) throws IOException {
        try (FileChannel in = FileChannel.open(resolve(name))) {
            return Channels.newInputStream(in.position(offset)).readNBytes(length);
        } catch (NoSuchFileException e) {
            if (!name.equals(MARKER) && directories().isEmpty()) {
                requireMarker();
            }
            throw e;
        } catch (IOException e) {
            throw failure("read", name, e);
        }
    }

    @Override
    public SortedMap<String, Long> list(String prefix) throws IOException {
        String directory = prefix.substring(0, prefix.lastIndexOf('/') + 1);
        SortedMap<String, Long> objects = new TreeMap<>();
        for (Path file : entries(resolve(directory))) {
            String name = directory + file.getFileName();
            if (name.startsWith(prefix) && !name.startsWith(TEMPORARY)) {
                try {
                    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                    if (attributes.isRegularFile()) {
                        objects.put(name, attributes.size());
                    }
                } catch (NoSuchFileException e) {
                    // It was deleted meanwhile.
                } catch (IOException e) {
                    throw failure("read", name, e);
                }
            }
        }
        return objects;
    }

    @Override
    public List<String> directories() throws IOException {
        return entries(root).stream()
                .filter(entry -> !Files.isRegularFile(entry) && mayContainFiles(entry) && !Files.notExists(entry))
                .map(entry -> entry.toFile().getName())
                .toList();
    }

    /** An unreadable entry counts: {@code lost+found} is no error, and a generation must not be overlooked. */
    private static boolean mayContainFiles(Path directory) {
        try (Stream<Path> files = Files.find(directory, 8, (file, attributes) -> !attributes.isDirectory())) {
            return files.findAny().isPresent();
        } catch (IOException | UncheckedIOException e) {
            return true;
        }
    }

    private List<Path> entries(Path directory) throws IOException {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
            stream.forEach(entries::add);
        } catch (NoSuchFileException e) {
            // A directory exists only while it has objects.
        } catch (DirectoryIteratorException e) {
            throw failure("list", "the objects", Objects.requireNonNull(e.getCause()));
        } catch (IOException e) {
            throw failure("list", "the objects", e);
        }
        return entries;
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        Path file = resolve(name);
        try {
            if (!name.equals(MARKER)) {
                requireMarker();
            }
            for (; !file.equals(root); file = parent(file)) {
                Files.deleteIfExists(file);
            }
        } catch (DirectoryNotEmptyException e) {
            // This directory and its parents have other objects.
        } catch (IOException e) {
            throw failure("delete", name, e);
        }
    }

    private void requireMarker() throws IOException {
        if (Files.notExists(root.resolve(MARKER))) {
            throw new IOException(root.resolve(MARKER) + " is missing; check that the backup's volume is mounted");
        }
    }

    private Path resolve(String name) throws IOException {
        Path file = root.resolve(name).normalize();
        if (!file.startsWith(root)) {
            throw new IOException(name + " is not the name of an object in " + root);
        }
        return file;
    }

    private static Path parent(Path file) {
        return Objects.requireNonNull(file.getParent());
    }

    private IOException failure(String action, String name, IOException cause) {
        return new IOException(
                "cannot " + action + " " + name + " in " + root + ": " + FileErrors.describe(cause), cause);
    }
}
