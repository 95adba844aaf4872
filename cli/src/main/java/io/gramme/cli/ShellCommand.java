package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Starts the interactive shell. */
@Command(
        name = "shell",
        description = {
            "Starts an interactive shell with history and completion. Enter commands without the word gramme.",
            "All commands run in one process, so they start quickly. Leave with exit or Ctrl-D."
        })
final class ShellCommand implements Callable<Integer> {
    private final CliContext tool;

    ShellCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public Integer call() throws IOException {
        if (Console.isTerminal()) {
            tool.console().note("Tab completes, help lists the commands, exit or Ctrl-D quits.");
        }
        new Shell(tool, this::inherited, tool::target).run();
        return ExitCodes.OK;
    }

    /** Passes the shell's connection options to each command, unless the command overrides them. */
    private List<String> inherited(List<String> words) {
        List<String> all = Shell.with(words, tool.token, "--token");
        all = Shell.with(all, tool.admin, "--admin");
        all = Shell.with(all, tool.profile, "-p", "--profile");
        all = Shell.with(all, String.join(",", tool.endpoints), "-e", "--endpoints");
        return all;
    }
}
