package io.gramme.cli.backup;

import io.gramme.backup.format.BackupKey;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.output.Json;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Creates a key file. */
@Command(name = "create-key", description = "Creates the key file for a new backup. It needs no cluster.")
final class CreateKeyCommand implements Runnable {
    private final CliContext cli;

    @Parameters(paramLabel = "FILE", description = "The file to create; it must not exist.")
    Path file = Path.of("");

    CreateKeyCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        KeyFile.create(file, BackupKey.generate());
        cli.console().document(Json.object().put("keyFile", file.toString()), () -> "created " + file + "\n");
        cli.console().note(KeyFile.warning(file));
    }
}
