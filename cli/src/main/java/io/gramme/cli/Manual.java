package io.gramme.cli;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Renders the command tree as man pages (roff) and as one Markdown page. Performs no I/O. */
final class Manual {
    private static final List<String[]> EXIT_CODES = List.of(
            new String[] {"0", "success"},
            new String[] {"1", "any error not listed below"},
            new String[] {"2", "usage error: invalid options or arguments"},
            new String[] {"3", "not found"},
            new String[] {"4", "several siblings, a conflict, or a failed precondition"},
            new String[] {"5", "unavailable: no node responded, or too few replicas did"},
            new String[] {"6", "timeout or unknown outcome: a write may or may not have been applied"},
            new String[] {"7", "missing or invalid access token, or permission denied"},
            new String[] {"8", "tail: the cursor is too old; start again with --from start"},
            new String[] {"9", "the bucket is full, closed, dropped or protected"},
            new String[] {"10", "the cluster is unhealthy, or did not reach the awaited state"},
            new String[] {"11", "verify: a guarantee was violated"},
            new String[] {"12", "verify: the result is inconclusive"},
            new String[] {"75", "lock run: the lock is held, so the command was not started"},
            new String[] {"76", "lock run: the lease was lost while the command ran"},
            new String[] {"127", "lock run: the command could not be started"},
            new String[] {"141", "the reader closed stdout, as head does"});

    private static final List<String[]> ENVIRONMENT = List.of(
            new String[] {"GRAMME_ENDPOINTS", "data addresses of nodes, comma separated"},
            new String[] {"GRAMME_PROFILE", "profile to use"},
            new String[] {"GRAMME_TOKEN", "access token"},
            new String[] {
                "GRAMME_DIR", "directory for profiles, shell history and the local cluster (default: ~/.gramme)"
            },
            new String[] {"GRAMME_BASE_PORT", "data port of the first node of a new local cluster"},
            new String[] {"GRAMME_NODE_OPTS", "replaces the JVM's memory and garbage collector options for a node"},
            new String[] {"GRAMME_TOOL_OPTS", "replaces the JVM options of the CLI"},
            new String[] {"GRAMME_LOCK_TOKEN", "set by lock run for its command: the fencing token of the lease"},
            new String[] {"NO_COLOR", "disables coloured output"});

    private static final int MIN_COMMANDS_TO_SHARE = 3;

    private Manual() {}

    /** All visible commands, with parents before their subcommands. */
    static List<CommandSpec> commands(CommandLine root) {
        List<CommandSpec> specs = new ArrayList<>();
        collect(root, specs);
        return specs;
    }

    private static void collect(CommandLine command, List<CommandSpec> specs) {
        CommandSpec spec = command.getCommandSpec();
        if (!spec.usageMessage().hidden()) {
            specs.add(spec);
            for (Map.Entry<String, CommandLine> entry : command.getSubcommands().entrySet()) {
                if (entry.getKey().equals(entry.getValue().getCommandName())) {
                    collect(entry.getValue(), specs);
                }
            }
        }
    }

    static String fileName(CommandSpec spec) {
        return spec.qualifiedName("-") + ".1";
    }

    /** Renders the man page of one command. */
    static String roff(CommandSpec spec) {
        StringBuilder out = new StringBuilder();
        String title = spec.qualifiedName("-");
        out.append(".TH ")
                .append(escapeRoff(title.toUpperCase(java.util.Locale.ROOT)))
                .append(" 1\n.SH NAME\n");
        out.append(escapeRoff(title))
                .append(" \\- ")
                .append(escapeRoff(summary(spec)))
                .append('\n');
        out.append(".SH SYNOPSIS\n.B ").append(escapeRoff(synopsis(spec))).append('\n');
        out.append(".SH DESCRIPTION\n");
        description(spec).forEach(line -> out.append(escapeRoff(line)).append("\n.br\n"));
        appendSection(out, "ARGUMENTS", arguments(spec));
        appendSection(out, "COMMANDS", subcommands(spec));
        appendSection(out, "OPTIONS", options(spec, spec.parent() != null));
        if (spec.parent() == null) {
            appendSection(out, "EXIT STATUS", EXIT_CODES);
            appendSection(out, "ENVIRONMENT", ENVIRONMENT);
        } else {
            out.append(".SH SEE ALSO\n")
                    .append(escapeRoff(spec.parent().qualifiedName("-")))
                    .append("(1)\n");
        }
        return out.toString();
    }

    private static void appendSection(StringBuilder out, String title, List<String[]> items) {
        if (!items.isEmpty()) {
            out.append(".SH ").append(title).append('\n');
            items.forEach(item -> out.append(".TP\n.B ")
                    .append(escapeRoff(item[0]))
                    .append('\n')
                    .append(escapeRoff(item[1]))
                    .append('\n'));
        }
    }

    private static String escapeRoff(String text) {
        String escaped = text.replace("\\", "\\e").replace("-", "\\-").replace("\n", " ");
        return escaped.startsWith(".") || escaped.startsWith("'") ? "\\&" + escaped : escaped;
    }

    /** Renders the Markdown reference of all commands. */
    static String markdown(CommandLine root) {
        StringBuilder out = new StringBuilder("""
                # The CLI

                This page is generated from the command definitions (`Manual`); do not edit it by hand. The same text is in
                `share/man/man1` of the distribution: `man -M share/man gramme`. The output of `-o json` is described in
                [CLI output](tool-output.md).

                ## Options of every command

                """);
        appendTable(out, "option", options(root.getCommandSpec(), false));
        Map<String, String[]> shared = sharedOptions(root);
        out.append("\n## Options of several commands\n\n");
        out.append("An option in a command's synopsis has this meaning, unless the command describes it.\n\n");
        appendTable(out, "option", List.copyOf(shared.values()));
        out.append("""

                ## Several endpoints

                A command uses the first endpoint that serves it, and skips nodes that are unreachable, starting, drained or cut off.
                If a node does not respond in time, a read is sent to the next endpoint. A write is not, because it could be
                applied twice. The command therefore sends a write to a node that has just responded, if there is one. If the
                write times out, the exit code is 6.

                A change of a strong key or a lock is repeated after up to two failures, and is still applied at most once. If it
                fails with exit code 6, its outcome is unknown, and `gramme get --strong --settle` shows the result. After any
                other error from the cluster, nothing was changed.

                `gramme inc` and `gramme patch` also repeat their request after up to two failures, for at most 40 s, and it
                still counts once. After exit code 6, the patch may have been applied, and running the command again may apply it
                twice. After any other error from the cluster, nothing was changed.

                `import`, `clear`, `count` and `backup restore` try each request up to eight times, on different nodes, with
                pauses that add up to 23 s. Lists, ranges, finds and exports repeat a page while its node is busy.
                """);
        out.append("\n## Exit codes\n\n");
        appendTable(out, "code", EXIT_CODES);
        out.append("\n## Environment\n\n");
        appendTable(out, "variable", ENVIRONMENT);
        out.append("\n`gramme server` runs one node and `gramme config check|print` shows its configuration: see")
                .append(" [configuration](configuration.md).\n");
        for (CommandSpec spec : commands(root)) {
            if (spec.parent() != null) {
                appendCommand(out, spec, shared);
            }
        }
        return out.toString();
    }

    /** Returns the options that several commands describe in the same words, by name. */
    private static Map<String, String[]> sharedOptions(CommandLine root) {
        Map<List<String>, Integer> useCounts = new HashMap<>();
        Map<String, String[]> shared = new TreeMap<>();
        for (CommandSpec spec : commands(root)) {
            for (String[] option : options(spec, true)) {
                if (useCounts.merge(List.of(option), 1, Integer::sum) == MIN_COMMANDS_TO_SHARE) {
                    shared.putIfAbsent(option[0], option);
                }
            }
        }
        return shared;
    }

    private static void appendCommand(StringBuilder out, CommandSpec spec, Map<String, String[]> shared) {
        out.append("\n## ")
                .append(spec.qualifiedName())
                .append("\n\n`")
                .append(synopsis(spec))
                .append("`\n\n");
        out.append(String.join("\n", description(spec))).append('\n');
        List<String> links = subcommands(spec).stream()
                .map(command -> "[`" + command[0] + "`](#" + spec.qualifiedName("-") + "-" + command[0] + ")")
                .toList();
        if (!links.isEmpty()) {
            out.append("\nCommands: ").append(String.join(", ", links)).append(".\n");
        }
        List<String[]> rows = new ArrayList<>(arguments(spec));
        options(spec, true).stream()
                .filter(option -> !Arrays.equals(option, shared.get(option[0])))
                .forEach(rows::add);
        if (!rows.isEmpty()) {
            out.append('\n');
            appendTable(out, "argument", rows);
        }
    }

    private static void appendTable(StringBuilder out, String title, List<String[]> rows) {
        out.append("| ").append(title).append(" | meaning |\n|---|---|\n");
        rows.forEach(row -> out.append("| `")
                .append(row[0].replace("|", "\\|"))
                .append("` | ")
                .append(row[1].replace("|", "\\|"))
                .append(" |\n"));
    }

    private static String summary(CommandSpec spec) {
        List<String> lines = description(spec);
        return lines.isEmpty() ? spec.name() : lines.get(0);
    }

    private static List<String> description(CommandSpec spec) {
        return List.of(stripMarkup(spec.usageMessage().description()));
    }

    private static String[] stripMarkup(String... lines) {
        String[] stripped = new String[lines.length];
        for (int i = 0; i < lines.length; i++) {
            stripped[i] = Ansi.OFF.string(lines[i]).replace("%n", " ");
        }
        return stripped;
    }

    private static String synopsis(CommandSpec spec) {
        if (spec.usageMessage().customSynopsis().length > 0) {
            return spec.usageMessage().customSynopsis()[0];
        }
        StringBuilder text = new StringBuilder(spec.qualifiedName());
        visibleOptions(spec, spec.parent() != null)
                .forEach(option -> text.append(isRequired(option) ? " " : " [")
                        .append(optionSynopsis(option))
                        .append(isRequired(option) ? "" : "]"));
        spec.positionalParameters()
                .forEach(argument -> text.append(' ')
                        .append(argument.required() ? argument.paramLabel() : "[" + argument.paramLabel() + "]")
                        .append(argument.arity().max() > 1 ? "..." : ""));
        return text + (spec.subcommands().isEmpty() ? "" : " COMMAND");
    }

    private static boolean isRequired(OptionSpec option) {
        return option.required() && option.group() == null;
    }

    private static List<OptionSpec> visibleOptions(CommandSpec spec, boolean withoutInherited) {
        return spec.options().stream()
                .filter(option -> !option.hidden() && !(withoutInherited && isGlobal(option)))
                .toList();
    }

    /** Whether the option is global. Global options are documented only once. */
    private static boolean isGlobal(OptionSpec option) {
        return option.inherited() || List.of("--help", "--version").contains(option.longestName());
    }

    private static String optionSynopsis(OptionSpec option) {
        String label = option.arity().max() > 0 ? " " + option.paramLabel() : "";
        return option.longestName() + label;
    }

    private static List<String[]> options(CommandSpec spec, boolean withoutInherited) {
        return visibleOptions(spec, withoutInherited).stream()
                .map(option -> new String[] {
                    String.join(", ", option.names()) + (option.arity().max() > 0 ? " " + option.paramLabel() : ""),
                    String.join(" ", stripMarkup(option.description()))
                })
                .toList();
    }

    private static List<String[]> arguments(CommandSpec spec) {
        List<String[]> rows = new ArrayList<>();
        for (PositionalParamSpec argument : spec.positionalParameters()) {
            rows.add(new String[] {argument.paramLabel(), String.join(" ", stripMarkup(argument.description()))});
        }
        return rows;
    }

    private static List<String[]> subcommands(CommandSpec spec) {
        return spec.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(sub -> !sub.usageMessage().hidden())
                .map(child -> new String[] {child.name(), summary(child)})
                .toList();
    }
}
