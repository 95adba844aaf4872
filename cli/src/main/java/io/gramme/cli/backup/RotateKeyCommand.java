package io.gramme.cli.backup;

import io.gramme.backup.format.BackupKey;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Adds a key to a key file. The new file waits beside the old one until the user has saved it, and a repeated command
 * installs that same file.
 */
@Command(
        name = "rotate-key",
        description = "Adds a new key to the key file, once you have saved the new file. Agents that read the file"
                + " switch to that key; the older keys still open older data.")
final class RotateKeyCommand implements Callable<Integer> {
    private final CliContext cli;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "The backup's encryption key (default: as saved by gramme backup start).")
    @Nullable
    Path keyFile;

    RotateKeyCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        KeyFile.requireNotInTlsOption(cli);
        Path named = keyFile != null
                ? keyFile
                : Path.of(
                        StoreOptions.require(BackupOptions.savedForCluster(cli), StoreOptions.KEY_FILE, "--key-file"));
        BackupKey current = KeyFile.read(named);
        Path file = named.toRealPath();
        Path rotated = file.resolveSibling(file.getFileName() + ".rotated");
        if (!Files.exists(rotated)) {
            KeyFile.create(rotated, current.rotate());
        } else if (Files.size(rotated) == 0 || !KeyFile.read(rotated).opensObjectsOf(current)) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT, rotated + " exists, and lacks the current key", "move it elsewhere");
        }
        copyAccess(file, rotated);
        ConfirmationPrompt.get(
                cli,
                "the new key file is " + rotated + "; later backups cannot be restored without it, so keep a copy on"
                        + " another machine or in a password manager",
                "have you saved a copy?",
                "to use the new key once you have saved a copy");
        Files.move(rotated, file, StandardCopyOption.ATOMIC_MOVE);
        KeyFile.syncDirectoryOf(file);
        cli.console().document(Json.object().put("keyFile", file.toString()), () -> "rotated " + file + "\n");
        cli.console()
                .note("replace every copy of the key file, including those of other agents, with this one, unless"
                        + " that copy has been rotated separately");
        return ExitCodes.OK;
    }

    /** The agent may run as another user than this command. */
    private static void copyAccess(Path from, Path to) throws IOException {
        PosixFileAttributes attributes = Files.readAttributes(from, PosixFileAttributes.class);
        PosixFileAttributeView target = Files.getFileAttributeView(to, PosixFileAttributeView.class);
        target.setOwner(attributes.owner());
        target.setGroup(attributes.group());
        target.setPermissions(attributes.permissions());
    }
}
