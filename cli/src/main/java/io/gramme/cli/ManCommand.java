package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Writes the man pages. */
@Command(
        name = "man",
        description = "Writes the man pages of all commands to a directory. The distribution already includes them.")
final class ManCommand implements Callable<Integer> {
    private final CliContext cli;

    @Option(
            names = "--to",
            required = true,
            paramLabel = "DIR",
            description = "Output directory, such as share/man/man1.")
    Path directory = Path.of("");

    ManCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        Files.createDirectories(directory);
        CommandLine root = Commands.all(cli);
        int pages = 0;
        for (CommandSpec spec : Manual.commands(root)) {
            Files.writeString(directory.resolve(Manual.fileName(spec)), Manual.roff(spec));
            pages++;
        }
        cli.console().reportSuccess("wrote " + pages + " man pages to " + directory);
        return ExitCodes.OK;
    }
}
