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
        CliContext tool = new CliContext(PipeAwareOutput.stdout(), PipeAwareOutput.stderr());
        System.exit(run(tool, arguments));
    }

    private static int run(CliContext tool, String... arguments) {
        try {
            String[] words = meant(ArgumentBytes.words(arguments));
            return ready(Commands.forArguments(tool, words), tool).execute(words);
        } catch (CommandFailure unreadable) {
            tool.console().fail(unreadable);
            return unreadable.exitCode();
        }
    }

    /** Rewrites {@code gramme help get} as {@code gramme get --help}. */
    static String[] meant(String... words) {
        if (words.length == 0 || !words[0].equals("help")) {
            return words;
        }
        String[] asked = Arrays.copyOfRange(words, 1, words.length + 1);
        asked[asked.length - 1] = "--help";
        return asked;
    }

    /** Builds and configures the whole command tree. */
    public static CommandLine commandLine(CliContext tool) {
        return ready(Commands.all(tool), tool);
    }

    /** Adds the help footer, parser settings and error handlers to a command tree. */
    static CommandLine ready(CommandLine line, CliContext tool) {
        line.getCommandSpec()
                .usageMessage()
                .footer(
                        "",
                        "See also: gramme server runs one node; gramme config check|print shows its configuration.");
        line.setCaseInsensitiveEnumValuesAllowed(true);
        // Keys, values and names may begin with @, so do not expand argument files.
        line.setExpandAtFiles(false);
        CliErrorHandler faults = new CliErrorHandler(tool);
        line.setParameterExceptionHandler(faults);
        line.setExecutionExceptionHandler(faults);
        return line;
    }
}
