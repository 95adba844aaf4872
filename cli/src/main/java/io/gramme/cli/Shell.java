package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.common.text.Redaction;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.reader.impl.history.DefaultHistory;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * An interactive shell that runs one CLI command per line in a single process. It supports history (stored in
 * {@link CliDirectory}), tab completion and quoting, and can also read from a pipe.
 */
public final class Shell {
    private final CliContext cli;
    private final Function<List<String>, List<String>> addDefaults;
    private final NameCompletions completions;
    private int lastFailureCode = ExitCodes.OK;

    /**
     * Creates a shell.
     *
     * @param addDefaults adds implicit options to each command, such as the cluster's address
     * @param target the cluster whose keys and buckets are offered for completion
     */
    Shell(CliContext cli, Function<List<String>, List<String>> addDefaults, Supplier<TargetCluster> target) {
        this.cli = cli;
        this.addDefaults = addDefaults;
        this.completions = new NameCompletions(target);
    }

    /** Runs until {@code exit} or the end of the input, and returns the exit code of the last failed command, or 0. */
    int run() throws IOException {
        CommandLine tree = Commands.all(cli);
        // Used only for completion; ShellWords splits the lines that are executed.
        DefaultParser parser = new DefaultParser();
        parser.setEscapeChars(new char[0]);
        try (Terminal terminal =
                TerminalBuilder.builder().system(true).dumb(true).build()) {
            LineReader reader = LineReaderBuilder.builder()
                    .terminal(terminal)
                    .parser(parser)
                    .completer(new TreeCompleter(tree.getCommandSpec(), completions))
                    .history(new HistoryWithoutSecrets())
                    .variable(LineReader.HISTORY_FILE, historyFile(CliDirectory.directory()))
                    // Treat an exclamation mark as data, not as history expansion.
                    .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                    .build();
            boolean running = true;
            while (running) {
                running = runNextLine(reader, tree);
            }
        }
        return lastFailureCode;
    }

    /** Leaves out the commands that contain a secret, because the history is saved to a file. */
    static final class HistoryWithoutSecrets extends DefaultHistory {
        @Override
        public void add(Instant time, String line) {
            if (!line.contains("--token") && !Redaction.containsSecret(line)) {
                super.add(time, line);
            }
        }
    }

    /** The history file, or {@code null} if the directory is read-only, as in some containers. */
    static @Nullable Path historyFile(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            return null;
        }
        return Files.isWritable(directory) ? directory.resolve("history") : null;
    }

    private boolean runNextLine(LineReader reader, CommandLine tree) {
        try {
            String line = reader.readLine(Boolean.getBoolean("gramme.inTerminal") ? "gramme> " : "")
                    .strip();
            return line.isEmpty() || execute(ShellWords.of(line), tree);
        } catch (UserInterruptException interrupt) {
            return true;
        } catch (EndOfFileException endOfInput) {
            return false;
        } catch (CommandFailure failure) {
            cli.console().fail(failure);
            lastFailureCode = failure.exitCode();
            return true;
        }
    }

    /** Prepends an option to a command, unless the command already has it or the value is empty. */
    public static List<String> with(List<String> args, @Nullable String value, String... names) {
        int optionsEnd = args.indexOf("--");
        List<String> options = args.subList(0, optionsEnd < 0 ? args.size() : optionsEnd);
        for (String name : names) {
            String attachedPrefix = name.startsWith("--") ? name + "=" : name;
            if (options.stream().anyMatch(word -> word.equals(name) || word.startsWith(attachedPrefix))) {
                return args;
            }
        }
        if (value == null || value.isEmpty()) {
            return args;
        }
        List<String> fullArgs = new ArrayList<>(List.of(names[0], value));
        fullArgs.addAll(args);
        return fullArgs;
    }

    /** Runs one command and returns whether the shell should continue. */
    private boolean execute(List<String> args, CommandLine tree) {
        if (args.get(0).equals("gramme")) {
            args.remove(0);
        }
        String first = args.isEmpty() ? "" : args.get(0);
        switch (first) {
            case "" -> {}
            case "exit", "quit" -> {
                return false;
            }
            case "help" -> {
                if (args.size() > 1) {
                    return execute(new ArrayList<>(List.of(Gramme.rewriteHelp(args.toArray(String[]::new)))), tree);
                }
                tree.usage(new PrintWriter(System.out, true, java.nio.charset.StandardCharsets.UTF_8));
            }
            case "shell", "demo" -> cli.console().error("gramme: you are already in the shell");
            default -> {
                int exitCode = runCommand(cli, addDefaults.apply(args).toArray(String[]::new));
                lastFailureCode = exitCode == ExitCodes.OK ? lastFailureCode : exitCode;
            }
        }
        return true;
    }

    /** Runs one command with the options of the shell as its defaults, and returns its exit code. */
    static int runCommand(CliContext shellCli, String... args) {
        CliContext commandCli = shellCli.forShellCommand();
        return Gramme.configure(Commands.forArguments(commandCli, args), commandCli)
                .setExecutionStrategy(parsed -> {
                    commandCli.inherit(shellCli);
                    return new CommandLine.RunLast().execute(parsed);
                })
                .execute(args);
    }

    /** Completes subcommands and options from the command tree, and buckets, keys and sort keys from the cluster. */
    static final class TreeCompleter implements Completer {
        private final CommandSpec root;
        private final NameCompletions completions;

        TreeCompleter(CommandSpec root, NameCompletions completions) {
            this.root = root;
            this.completions = completions;
        }

        @Override
        public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
            candidates(line.words().subList(0, line.wordIndex()), line.word()).forEach(text -> {
                // Do not append a space after a bucket, because the key follows directly.
                boolean isComplete = !text.endsWith("/");
                candidates.add(new Candidate(text, text, null, null, null, null, isComplete));
            });
        }

        /** The completions of {@code prefix}, given the preceding words. */
        List<String> candidates(List<String> previousWords, String prefix) {
            CommandSpec spec = root;
            for (String word : previousWords) {
                CommandLine next = spec.subcommands().get(word);
                spec = next == null ? spec : next.getCommandSpec();
            }
            List<String> matches = new ArrayList<>();
            if (prefix.startsWith("-")) {
                spec.options().stream()
                        .filter(option -> !option.hidden())
                        .forEach(option -> matches.add(option.longestName()));
            } else {
                spec.subcommands().forEach((name, command) -> {
                    if (!command.getCommandSpec().usageMessage().hidden()) {
                        matches.add(name);
                    }
                });
                if (spec.equals(root)) {
                    matches.addAll(List.of("help", "exit"));
                }
                matches.addAll(values(spec, previousWords, prefix));
            }
            return matches.stream()
                    .filter(text -> text.startsWith(prefix))
                    .sorted()
                    .toList();
        }

        /** The candidates for a command's first argument, a sort key or an index; empty at any other position. */
        private List<String> values(CommandSpec spec, List<String> previousWords, String prefix) {
            String previous = previousWords.isEmpty() ? "" : previousWords.get(previousWords.size() - 1);
            OptionSpec option = spec.optionsMap().get(previous);
            if (option != null && option.paramLabel().equals("SORT")) {
                String key = previousWords.get(previousWords.indexOf(spec.name()) + 1);
                return key.matches("[^-/][^/]*/.+") ? completions.sortKeys(KeyName.of(key), prefix) : List.of();
            }
            if (spec.positionalParameters().size() > 1
                    && spec.positionalParameters().get(1).paramLabel().equals("INDEX")
                    && previousWords.indexOf(spec.name()) == previousWords.size() - 2) {
                return completions.indexes(previous);
            }
            if (!previous.equals(spec.name()) || spec.positionalParameters().isEmpty()) {
                return List.of();
            }
            return switch (spec.positionalParameters().get(0).paramLabel()) {
                case "B/K", "B[/K]" -> completions.keys(prefix);
                case "BUCKET" -> completions.buckets();
                default -> List.of();
            };
        }
    }
}
