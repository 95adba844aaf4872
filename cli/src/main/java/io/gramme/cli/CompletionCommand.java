package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints a shell completion script generated from the command tree. */
@Command(
        name = "completion",
        description = {
            "Prints a script that completes commands and options.",
            "bash: source <(gramme completion bash)   zsh: source <(gramme completion zsh)"
        })
final class CompletionCommand implements Runnable {
    /** The supported shells. */
    enum Shell {
        bash,
        zsh
    }

    private static final String ZSH_PREAMBLE =
            "autoload -U +X compinit && compinit\nautoload -U +X bashcompinit && bashcompinit\n";

    private final CliContext cli;

    @Parameters(arity = "0..1", paramLabel = "SHELL", description = "bash or zsh (default: bash).")
    Shell shell = Shell.bash;

    CompletionCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        String script = AutoComplete.bash("gramme", Commands.all(cli));
        // The preamble lets zsh run bash completion scripts; bash must not see it.
        cli.console().line((shell == Shell.zsh ? ZSH_PREAMBLE : "") + script.strip());
    }
}
