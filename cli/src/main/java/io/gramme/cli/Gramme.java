package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.PipeAwareOutput;
import java.util.Arrays;
import picocli.CommandLine;

/** The entry point of the CLI. */
public final class Gramme {
    private Gramme() {}

    /** Runs one command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        CliContext cli = new CliContext(PipeAwareOutput.stdout(), PipeAwareOutput.stderr());
        System.exit(run(cli, arguments));
    }

    private static int run(CliContext cli, String... arguments) {
        try {
            String[] args = rewriteHelp(ArgumentBytes.decodeArguments(arguments));
            return configure(Commands.forArguments(cli, args), cli).execute(args);
        } catch (CommandFailure failure) {
            cli.console().fail(failure);
            return failure.exitCode();
        }
    }

    /** Rewrites {@code gramme help get} as {@code gramme get --help}. */
    static String[] rewriteHelp(String... args) {
        if (args.length == 0 || !args[0].equals("help")) {
            return args;
        }
        String[] rewritten = Arrays.copyOfRange(args, 1, args.length + 1);
        rewritten[rewritten.length - 1] = "--help";
        return rewritten;
    }

    /** Builds and configures the whole command tree. */
    public static CommandLine commandLine(CliContext cli) {
        return configure(Commands.all(cli), cli);
    }

    /** Adds the help footer, parser settings and error handlers to a command tree. */
    static CommandLine configure(CommandLine root, CliContext cli) {
        root.getCommandSpec()
                .usageMessage()
                .footer(
                        "",
                        "See also: gramme server runs one node; gramme config check|print shows its configuration.");
        root.setCaseInsensitiveEnumValuesAllowed(true);
        // Keys, values and names may begin with @, so do not expand argument files.
        root.setExpandAtFiles(false);
        CliErrorHandler errorHandler = new CliErrorHandler(cli);
        root.setParameterExceptionHandler(errorHandler);
        root.setExecutionExceptionHandler(errorHandler);
        return root;
    }
}
