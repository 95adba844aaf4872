package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.PipeAwareOutput;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** The entry point of the CLI. */
public final class Gramme {
    private Gramme() {}

    /** Runs one command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        // By default, the JDK sends no password to a backup's HTTPS_PROXY. It reads this before its first connection.
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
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
        root.setExecutionStrategy(parsed -> {
            try {
                confirmLifetimes(parsed, cli);
            } catch (CommandFailure declined) {
                throw new CommandLine.ExecutionException(root, "declined", declined);
            }
            return new CommandLine.RunLast().execute(parsed);
        });
        return root;
    }

    /** Checks the options as they were typed, because their converters normalize the unit. */
    private static void confirmLifetimes(ParseResult parsed, CliContext cli) {
        // A lock's TTL is at most a day, and its expiry loses no data.
        for (ParseResult level = parsed;
                level != null && !level.commandSpec().name().equals("lock");
                level = level.subcommand()) {
            for (OptionSpec option : level.matchedOptions()) {
                if (List.of("--ttl", "--expires").contains(option.longestName())) {
                    option.originalStringValues().forEach(text -> ConfirmationPrompt.checkLifetime(cli, text));
                }
            }
        }
    }
}
