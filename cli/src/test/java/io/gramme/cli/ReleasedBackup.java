package io.gramme.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The backups that the agents of releases made of a real node, across a rotation of the key. Never regenerate one. */
public final class ReleasedBackup {
    private ReleasedBackup() {}

    /** Creates {@code store} and {@code backup.key} in a directory. */
    public static void unpack(String release, Path directory) throws IOException {
        Path archive = Path.of("../build/released/backup-" + release + ".zip");
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
                if (file.isDirectory()) {
                    Files.createDirectories(directory.resolve(file.getName()));
                } else {
                    Files.copy(zip, directory.resolve(file.getName()));
                }
            }
        }
    }
}
