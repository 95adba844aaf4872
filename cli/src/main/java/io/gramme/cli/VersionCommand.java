package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CliVersion;
import io.gramme.cli.output.Json;
import picocli.CommandLine.Command;

/** Prints version information. */
@Command(name = "version", description = "Prints the versions of the CLI and Java.")
final class VersionCommand implements Runnable {
    private final CliContext cli;

    VersionCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        String version = CliVersion.version();
        String java = Runtime.version().toString();
        if (cli.console().isTable()) {
            cli.console().line("gramme " + version + " (Java " + java + ")");
        } else {
            cli.console().document(Json.object().put("version", version).put("java", java), () -> "");
        }
    }
}
