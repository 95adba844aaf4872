package io.gramme.cli.backup;

import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.BackupKey;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.PrivateFiles;
import io.gramme.common.text.FileErrors;
import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Reads and creates key files. A backup is lost with its key, so a file is never overwritten, and is made durable. */
final class KeyFile {
    private KeyFile() {}

    static BackupKey read(Path file) throws BackupException {
        try {
            return BackupKey.parse(TextDecoding.decode(Files.readAllBytes(file)), file.toString());
        } catch (IOException e) {
            throw new BackupException("cannot read the key file: " + FileErrors.describe(file.toString(), e));
        }
    }

    /** Refuses a backup's key, or the name for a new one, in the global option {@code --key}, which belongs to TLS. */
    static void requireNotInTlsOption(CliContext cli) {
        if (cli.key != null && (Files.notExists(Path.of(cli.key)) || isKey(Path.of(cli.key)))) {
            throw CommandFailure.usage(
                    "--key takes the private key of a TLS client certificate, but names a backup's key or no file",
                    "pass the backup's key with --key-file");
        }
    }

    private static boolean isKey(Path file) {
        if (!Files.isRegularFile(file)) {
            // Reading a pipe would consume it.
            return false;
        }
        try {
            read(file);
            return true;
        } catch (BackupException notAKey) {
            return false;
        }
    }

    static void create(Path file, BackupKey key) {
        try {
            PrivateFiles.create(file);
            Files.writeString(file, key.format(), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            syncDirectoryOf(file);
        } catch (FileAlreadyExistsException e) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    file + " already exists, and may be the only key of a backup",
                    "use another name");
        } catch (IOException e) {
            throw new CommandFailure(ExitCodes.ERROR, FileErrors.describe(file.toString(), e));
        }
    }

    static void syncDirectoryOf(Path file) throws IOException {
        try (FileChannel directory = FileChannel.open(file.toAbsolutePath().resolveSibling("."))) {
            directory.force(true);
        }
    }

    static String warning(Path file) {
        return "without the key file " + file + ", the backup cannot be restored; keep a copy on another machine or"
                + " in a password manager";
    }
}
