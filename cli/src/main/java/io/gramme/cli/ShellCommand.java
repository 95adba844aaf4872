package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;

/** Starts the interactive shell. */
@Command(
        name = "shell",
        description = {
            "Starts an interactive shell with history and completion. Enter commands without the word gramme.",
            "All commands run in one process, so they start quickly. Leave with exit or Ctrl-D.",
            "The shell's options apply to every command. If the commands come from a pipe or file, the shell",
            "exits with the code of the last command that failed."
        })
final class ShellCommand implements Callable<Integer> {
    private final CliContext cli;

    ShellCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        if (Console.isTerminal()) {
            cli.console().note("Tab completes, help lists the commands, exit or Ctrl-D quits.");
        }
        Supplier<TargetCluster> target =
                () -> new TargetCluster(cli.baseUris(), null, cli.target().credentials());
        int lastFailureCode = new Shell(cli, UnaryOperator.identity(), target).run();
        return Boolean.getBoolean("gramme.inTerminal") ? ExitCodes.OK : lastFailureCode;
    }
}
