package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.UnexpectedErrors;
import io.gramme.common.text.Redaction;
import io.gramme.common.text.Suggestions;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Reports command failures and usage errors, with a suggested next step. This is a class because the class data archive
 * cannot store lambdas of picocli's types.
 */
final class CliErrorHandler implements CommandLine.IParameterExceptionHandler, CommandLine.IExecutionExceptionHandler {
    private final CliContext cli;

    CliErrorHandler(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public int handleExecutionException(Exception thrown, CommandLine command, CommandLine.ParseResult parsed) {
        CommandFailure failure = UnexpectedErrors.toFailure(thrown);
        cli.console().fail(failure);
        if (failure.getCause() != null && cli.verbose) {
            StringWriter trace = new StringWriter();
            failure.getCause().printStackTrace(new PrintWriter(trace));
            cli.console().err().print(Redaction.redact(trace.toString()));
        }
        return failure.exitCode();
    }

    @Override
    public int handleParseException(ParameterException e, String[] arguments) {
        CommandLine command = e.getCommandLine();
        StringWriter text = new StringWriter();
        PrintWriter err = new PrintWriter(text);
        String unmatched = firstUnmatched(e);
        boolean hasCommands = !command.getSubcommands().isEmpty();
        if (unmatched.startsWith("-")) {
            printUnknownOption(unmatched, command, err);
        } else if (!unmatched.isEmpty() && hasCommands) {
            printUnknownCommand(unmatched, command, err);
        } else if (hasCommands && e.getClass().equals(ParameterException.class)) {
            printMissingCommand(command, err);
        } else {
            err.println("gramme: " + e.getMessage());
            err.println("next: " + command.getCommandSpec().qualifiedName() + " --help");
        }
        command.getErr().print(Redaction.redact(text.toString()));
        command.getErr().flush();
        return ExitCodes.USAGE;
    }

    /** The first unmatched argument, or an empty string for other kinds of error. */
    private static String firstUnmatched(ParameterException e) {
        return e instanceof UnmatchedArgumentException unmatched
                ? unmatched.getUnmatched().get(0)
                : "";
    }

    private static void printUnknownOption(String argument, CommandLine command, PrintWriter err) {
        String optionName = argument.split("=", 2)[0];
        String name = command.getCommandSpec().qualifiedName();
        err.println("gramme: unknown option '" + optionName + "' for " + name);
        List<String> suggestions = new ArrayList<>();
        for (PositionalParamSpec parameter : command.getCommandSpec().positionalParameters()) {
            if (parameter.paramLabel().endsWith("=VALUE")) {
                suggestions.add(optionName.replaceFirst("^-+", "") + "=VALUE");
            }
        }
        if (suggestions.isEmpty()) {
            List<String> names = command.getCommandSpec().optionsMap().keySet().stream()
                    .filter(option -> option.startsWith("--"))
                    .toList();
            suggestions.addAll(Suggestions.closest(optionName, names));
        }
        err.println(
                suggestions.isEmpty()
                        ? "next: " + name + " --help"
                        : "did you mean: " + String.join(", ", suggestions));
        if (suggestions.isEmpty()
                && !command.getCommandSpec().positionalParameters().isEmpty()) {
            err.println("to pass it as an argument, put -- before it: " + name + " ... -- " + optionName
                    + (optionName.equals(argument) ? "" : "=..."));
        }
    }

    /** Lists the subcommands of a group that was invoked without one. Omits the global options. */
    private static void printMissingCommand(CommandLine parent, PrintWriter err) {
        String name = parent.getCommandSpec().qualifiedName();
        err.println("gramme: a command is missing after '" + name + "':");
        int width = 0;
        Map<String, String> descriptions = new TreeMap<>();
        for (Map.Entry<String, CommandLine> subcommand : parent.getSubcommands().entrySet()) {
            UsageMessageSpec usage = subcommand.getValue().getCommandSpec().usageMessage();
            if (!usage.hidden()) {
                descriptions.put(subcommand.getKey(), usage.description()[0]);
                width = Math.max(width, subcommand.getKey().length());
            }
        }
        for (Map.Entry<String, String> entry : descriptions.entrySet()) {
            String padding = " ".repeat(width - entry.getKey().length() + 2);
            err.println("  " + entry.getKey() + padding + entry.getValue());
        }
        err.println("next: " + name + " --help");
    }

    private static void printUnknownCommand(String argument, CommandLine parent, PrintWriter err) {
        String parentName = parent.getCommandSpec().qualifiedName();
        List<String> names = parent.getSubcommands().entrySet().stream()
                .filter(entry ->
                        !entry.getValue().getCommandSpec().usageMessage().hidden())
                .map(Map.Entry::getKey)
                .toList();
        err.println("gramme: unknown command '" + parentName + " " + argument + "'");
        List<String> suggestions = Suggestions.closest(argument, names);
        err.println(
                suggestions.isEmpty()
                        ? "next: " + parentName + " --help"
                        : "did you mean: " + parentName + " " + String.join(", " + parentName + " ", suggestions));
    }
}
