package io.gramme.cli.command;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Creates files and directories that only their owner can access. */
public final class PrivateFiles {
    private PrivateFiles() {}

    /** Creates a directory and any missing parents. An existing directory keeps its permissions. */
    public static void createDirectory(Path dir) throws IOException {
        if (!Files.isDirectory(dir)) {
            Files.createDirectories(dir, posixAttributes("rwx------"));
        }
    }

    /** Whether only the owner can access a directory; true if the file system has no POSIX permissions. */
    public static boolean isPrivate(Path dir) throws IOException {
        return posixAttributes("rwx------").length == 0
                || PosixFilePermissions.toString(Files.getPosixFilePermissions(dir))
                        .endsWith("------");
    }

    /** Restricts a directory to its owner, and returns whether that was permitted. */
    public static boolean tryRestrict(Path dir) {
        try {
            Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwx------"));
            return true;
        } catch (IOException notOwner) {
            return false;
        }
    }

    /** Atomically creates or replaces a file that holds a secret. */
    public static void write(Path file, String text) throws IOException {
        write(file, text, posixAttributes("rw-------"));
    }

    /** Creates an empty file. */
    public static void create(Path file) throws IOException {
        Files.createFile(file, posixAttributes("rw-------"));
    }

    /** Atomically creates or replaces a file with default permissions, for content that is not secret. */
    public static void writePublic(Path file, String text) throws IOException {
        write(file, text, new FileAttribute<?>[0]);
    }

    private static void write(Path file, String text, FileAttribute<?>... permissions) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(temporary);
        Files.createFile(temporary, permissions);
        Files.writeString(temporary, text);
        Files.move(temporary, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }

    private static FileAttribute<?>[] posixAttributes(String permissions) {
        boolean supportsPosix =
                FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
        return supportsPosix
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
