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
    private final CliContext tool;
    private final Function<List<String>, List<String>> complete;
    private final NameCompletions names;
    private int lastFailure = ExitCodes.OK;

    /**
     * Creates a shell.
     *
     * @param complete adds implicit options to each command, such as the cluster's address
     * @param target the cluster whose keys and buckets are offered for completion
     */
    Shell(CliContext tool, Function<List<String>, List<String>> complete, Supplier<TargetCluster> target) {
        this.tool = tool;
        this.complete = complete;
        this.names = new NameCompletions(target);
    }

    /** Runs until {@code exit} or the end of the input, and returns the exit code of the last failed command, or 0. */
    int run() throws IOException {
        CommandLine tree = Commands.all(tool);
        // Used only for completion; ShellWords splits the lines that are executed.
        DefaultParser parser = new DefaultParser();
        parser.setEscapeChars(new char[0]);
        try (Terminal terminal =
                TerminalBuilder.builder().system(true).dumb(true).build()) {
            LineReader reader = LineReaderBuilder.builder()
                    .terminal(terminal)
                    .parser(parser)
                    .completer(new TreeCompleter(tree.getCommandSpec(), names))
                    .history(new HistoryWithoutSecrets())
                    .variable(LineReader.HISTORY_FILE, history(CliDirectory.directory()))
                    // Treat an exclamation mark as data, not as history expansion.
                    .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                    .build();
            boolean more = true;
            while (more) {
                more = runNextLine(reader, tree);
            }
        }
        return lastFailure;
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
    static @Nullable Path history(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException refused) {
            return null;
        }
        return Files.isWritable(directory) ? directory.resolve("history") : null;
    }

    private boolean runNextLine(LineReader reader, CommandLine tree) {
        try {
            String line = reader.readLine(Boolean.getBoolean("gramme.inTerminal") ? "gramme> " : "")
                    .strip();
            return line.isEmpty() || execute(ShellWords.of(line), tree);
        } catch (UserInterruptException again) {
            return true;
        } catch (EndOfFileException end) {
            return false;
        } catch (CommandFailure unfinished) {
            tool.console().fail(unfinished);
            lastFailure = unfinished.exitCode();
            return true;
        }
    }

    /** Prepends an option to a command, unless the command already has it or the value is empty. */
    public static List<String> with(List<String> words, @Nullable String value, String... names) {
        int end = words.indexOf("--");
        List<String> options = words.subList(0, end < 0 ? words.size() : end);
        for (String name : names) {
            String attached = name.startsWith("--") ? name + "=" : name;
            if (options.stream().anyMatch(word -> word.equals(name) || word.startsWith(attached))) {
                return words;
            }
        }
        if (value == null || value.isEmpty()) {
            return words;
        }
        List<String> all = new ArrayList<>(List.of(names[0], value));
        all.addAll(words);
        return all;
    }

    /** Runs one command and returns whether the shell should continue. */
    private boolean execute(List<String> words, CommandLine tree) {
        if (words.get(0).equals("gramme")) {
            words.remove(0);
        }
        String first = words.isEmpty() ? "" : words.get(0);
        switch (first) {
            case "" -> {}
            case "exit", "quit" -> {
                return false;
            }
            case "help" -> {
                if (words.size() > 1) {
                    return execute(new ArrayList<>(List.of(Gramme.rewriteHelp(words.toArray(String[]::new)))), tree);
                }
                tree.usage(new PrintWriter(System.out, true, java.nio.charset.StandardCharsets.UTF_8));
            }
            case "shell", "demo" -> tool.console().error("gramme: you are already in the shell");
            default -> {
                int code = runCommand(tool, complete.apply(words).toArray(String[]::new));
                lastFailure = code == ExitCodes.OK ? lastFailure : code;
            }
        }
        return true;
    }

    /** Runs one command with the options of the shell as its defaults, and returns its exit code. */
    static int runCommand(CliContext shell, String... words) {
        CliContext fresh = shell.again();
        return Gramme.configure(Commands.forArguments(fresh, words), fresh)
                .setExecutionStrategy(parsed -> {
                    fresh.inherit(shell);
                    return new CommandLine.RunLast().execute(parsed);
                })
                .execute(words);
    }

    /** Completes subcommands and options from the command tree, and buckets, keys and sort keys from the cluster. */
    static final class TreeCompleter implements Completer {
        private final CommandSpec root;
        private final NameCompletions names;

        TreeCompleter(CommandSpec root, NameCompletions names) {
            this.root = root;
            this.names = names;
        }

        @Override
        public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
            candidates(line.words().subList(0, line.wordIndex()), line.word()).forEach(text -> {
                // Do not append a space after a bucket, because the key follows directly.
                boolean whole = !text.endsWith("/");
                candidates.add(new Candidate(text, text, null, null, null, null, whole));
            });
        }

        /** The completions of {@code begin}, given the preceding words. */
        List<String> candidates(List<String> before, String begin) {
            CommandSpec spec = root;
            for (String word : before) {
                CommandLine next = spec.subcommands().get(word);
                spec = next == null ? spec : next.getCommandSpec();
            }
            List<String> found = new ArrayList<>();
            if (begin.startsWith("-")) {
                spec.options().stream()
                        .filter(option -> !option.hidden())
                        .forEach(option -> found.add(option.longestName()));
            } else {
                spec.subcommands().forEach((name, command) -> {
                    if (!command.getCommandSpec().usageMessage().hidden()) {
                        found.add(name);
                    }
                });
                if (spec == root) {
                    found.addAll(List.of("help", "exit"));
                }
                found.addAll(values(spec, before, begin));
            }
            return found.stream()
                    .filter(text -> text.startsWith(begin))
                    .sorted()
                    .toList();
        }

        /** The candidates for a command's first argument or for a sort key; empty at any other position. */
        private List<String> values(CommandSpec spec, List<String> before, String begin) {
            String previous = before.isEmpty() ? "" : before.get(before.size() - 1);
            OptionSpec option = spec.optionsMap().get(previous);
            if (option != null && option.paramLabel().equals("SORT")) {
                String key = before.get(before.indexOf(spec.name()) + 1);
                return key.matches("[^-/][^/]*/.+") ? names.sortKeys(KeyName.of(key), begin) : List.of();
            }
            if (!previous.equals(spec.name()) || spec.positionalParameters().isEmpty()) {
                return List.of();
            }
            return switch (spec.positionalParameters().get(0).paramLabel()) {
                case "B/K", "B[/K]" -> names.keys(begin);
                case "BUCKET" -> names.buckets();
                default -> List.of();
            };
        }
    }
}
