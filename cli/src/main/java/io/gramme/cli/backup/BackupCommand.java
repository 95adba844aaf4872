package io.gramme.cli.backup;

import io.gramme.cli.api.CliContext;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The group of the backup commands. */
@Command(name = "backup", description = "Backs up the cluster continuously, and restores it to a point in time.")
public final class BackupCommand {
    private final CliContext cli;

    public BackupCommand(CliContext cli) {
        this.cli = cli;
    }

    public CommandLine commandLine() {
        return new CommandLine(this)
                .addSubcommand(new StartCommand(cli))
                .addSubcommand(new RunCommand(cli))
                .addSubcommand(new StopCommand(cli))
                .addSubcommand(new StatusCommand(cli))
                .addSubcommand(new VerifyBackupCommand(cli))
                .addSubcommand(new RestoreCommand(cli))
                .addSubcommand(new BackupExportCommand(cli))
                .addSubcommand(new CreateKeyCommand(cli))
                .addSubcommand(new RotateKeyCommand(cli));
    }
}
