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
    private final CliContext tool;

    CliErrorHandler(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public int handleExecutionException(Exception thrown, CommandLine command, CommandLine.ParseResult parsed) {
        CommandFailure failure = UnexpectedErrors.failure(thrown);
        tool.console().fail(failure);
        if (failure.getCause() != null && tool.verbose) {
            StringWriter trace = new StringWriter();
            failure.getCause().printStackTrace(new PrintWriter(trace));
            tool.console().err().print(Redaction.of(trace.toString()));
        }
        return failure.exitCode();
    }

    @Override
    public int handleParseException(ParameterException wrong, String[] arguments) {
        CommandLine command = wrong.getCommandLine();
        StringWriter text = new StringWriter();
        PrintWriter err = new PrintWriter(text);
        String unmatched = unmatched(wrong);
        boolean hasCommands = !command.getSubcommands().isEmpty();
        if (unmatched.startsWith("-")) {
            printUnknownOption(unmatched, command, err);
        } else if (!unmatched.isEmpty() && hasCommands) {
            printUnknownCommand(unmatched, command, err);
        } else if (hasCommands && wrong.getClass().equals(ParameterException.class)) {
            printMissingCommand(command, err);
        } else {
            err.println("gramme: " + wrong.getMessage());
            err.println("next: " + command.getCommandSpec().qualifiedName() + " --help");
        }
        command.getErr().print(Redaction.of(text.toString()));
        command.getErr().flush();
        return ExitCodes.USAGE;
    }

    /** The first unmatched argument, or an empty string for other kinds of error. */
    private static String unmatched(ParameterException wrong) {
        return wrong instanceof UnmatchedArgumentException unmatched
                ? unmatched.getUnmatched().get(0)
                : "";
    }

    private static void printUnknownOption(String word, CommandLine command, PrintWriter err) {
        String typed = word.split("=", 2)[0];
        String name = command.getCommandSpec().qualifiedName();
        err.println("gramme: unknown option '" + typed + "' for " + name);
        List<String> suggestions = new ArrayList<>();
        for (PositionalParamSpec parameter : command.getCommandSpec().positionalParameters()) {
            if (parameter.paramLabel().endsWith("=VALUE")) {
                suggestions.add(typed.replaceFirst("^-+", "") + "=VALUE");
            }
        }
        if (suggestions.isEmpty()) {
            List<String> names = command.getCommandSpec().optionsMap().keySet().stream()
                    .filter(option -> option.startsWith("--"))
                    .toList();
            suggestions.addAll(Suggestions.closest(typed, names));
        }
        err.println(
                suggestions.isEmpty()
                        ? "next: " + name + " --help"
                        : "did you mean: " + String.join(", ", suggestions));
        if (suggestions.isEmpty()
                && !command.getCommandSpec().positionalParameters().isEmpty()) {
            err.println("to pass it as an argument, put -- before it: " + name + " ... -- " + typed
                    + (typed.equals(word) ? "" : "=..."));
        }
    }

    /** Lists the subcommands of a group that was invoked without one. Omits the global options. */
    private static void printMissingCommand(CommandLine parent, PrintWriter err) {
        String name = parent.getCommandSpec().qualifiedName();
        err.println("gramme: a command is missing after '" + name + "':");
        int width = 0;
        Map<String, String> all = new TreeMap<>();
        for (Map.Entry<String, CommandLine> below : parent.getSubcommands().entrySet()) {
            UsageMessageSpec usage = below.getValue().getCommandSpec().usageMessage();
            if (!usage.hidden()) {
                all.put(below.getKey(), usage.description()[0]);
                width = Math.max(width, below.getKey().length());
            }
        }
        for (Map.Entry<String, String> one : all.entrySet()) {
            String gap = " ".repeat(width - one.getKey().length() + 2);
            err.println("  " + one.getKey() + gap + one.getValue());
        }
        err.println("next: " + name + " --help");
    }

    private static void printUnknownCommand(String word, CommandLine parent, PrintWriter err) {
        String before = parent.getCommandSpec().qualifiedName();
        List<String> names = parent.getSubcommands().entrySet().stream()
                .filter(one -> !one.getValue().getCommandSpec().usageMessage().hidden())
                .map(Map.Entry::getKey)
                .toList();
        err.println("gramme: unknown command '" + before + " " + word + "'");
        List<String> suggestions = Suggestions.closest(word, names);
        err.println(
                suggestions.isEmpty()
                        ? "next: " + before + " --help"
                        : "did you mean: " + before + " " + String.join(", " + before + " ", suggestions));
    }
}
