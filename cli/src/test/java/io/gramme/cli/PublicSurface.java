package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import io.gramme.node.base.config.ConfigLoader;
import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigSources;
import io.gramme.node.base.metrics.dropwizard.MetricsReference;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Lists the names in this build that scripts, programs and dashboards can use, one per line; {@code needs} marks
 * required inputs. {@link #main} writes the lists of a release when run on that release's classes.
 */
final class PublicSurface {
    private static final Path LAUNCHER = Path.of("../dist/src/bin/gramme");
    private static final Path OPENAPI_FILE = Path.of("../node/src/main/resources/io/gramme/node/api/http/openapi.yaml");
    private static final Path PROBLEMS = Path.of("../docs/reference/problems/README.md");
    private static final Path ALERTS = Path.of("../docker/helm/gramme/alerts.yaml");
    private static final Pattern PROBLEM = Pattern.compile("(?m)^### (.+)$");
    private static final Pattern ALERT = Pattern.compile("(?m)^ *- alert: (\\w+)");
    private static final Pattern VARIABLE = Pattern.compile("\\b(GRAMME_[A-Z]+_?[A-Z]+|NO_COLOR|JAVA_HOME)\\b");
    private static final Pattern METRIC = Pattern.compile("(?m)^\\| `(\\w+)` \\| (\\w+) \\| (.*?) \\|");
    private static final Pattern LABEL = Pattern.compile("\\w+");
    /** The number of occurrences listed for an argument that can be repeated without limit. */
    private static final int MAX_ARGUMENTS = 2;

    private PublicSurface() {}

    public static void main(String[] arguments) throws IOException {
        Path dir = Path.of(arguments[0]);
        Files.write(dir.resolve("tool.txt"), cli());
        Files.write(dir.resolve("http.txt"), http());
        Files.write(dir.resolve("metrics.txt"), metrics());
        Files.write(dir.resolve("settings.txt"), settings());
    }

    /** Commands with their options and arguments, and environment variables of the tool and its launcher. */
    static Set<String> cli() throws IOException {
        Set<String> entries = new TreeSet<>();
        CommandLine root = Commands.all(new CliContext(System.out, System.err));
        addCommand("gramme", root, entries);
        VARIABLE.matcher(Manual.markdown(root) + Files.readString(LAUNCHER))
                .results()
                .forEach(variable -> entries.add("environment " + variable.group()));
        return entries;
    }

    private static void addCommand(String name, CommandLine command, Set<String> entries) {
        entries.add(name);
        for (OptionSpec option : command.getCommandSpec().options()) {
            // Options common to all commands are listed under the root command.
            for (String flag : option.inherited() ? new String[0] : option.names()) {
                addArgument(name, option.arity().max() == 0 ? flag : flag + " VALUE", option, entries);
            }
        }
        for (PositionalParamSpec argument : command.getCommandSpec().positionalParameters()) {
            int first = argument.index().min();
            for (int i = first; i <= Math.min(argument.index().max(), first + MAX_ARGUMENTS); i++) {
                addArgument(name, "argument " + (i + 1), argument, entries);
            }
        }
        command.getSubcommands()
                .forEach((subcommandName, subcommand) -> addCommand(name + " " + subcommandName, subcommand, entries));
    }

    private static void addArgument(String command, String argument, ArgSpec spec, Set<String> entries) {
        entries.add(command + " " + argument);
        if (spec.required()) {
            entries.add(command + " needs " + argument);
        }
    }

    /** Lists the routes with their requests and responses, and the problem types. */
    static Set<String> http() throws IOException {
        Set<String> entries = HttpSurface.of(Files.readString(OPENAPI_FILE));
        PROBLEM.matcher(Files.readString(PROBLEMS)).results().forEach(type -> entries.add("problem " + type.group(1)));
        return entries;
    }

    /** Names of metrics, each with its type and labels, and of alerts. */
    static Set<String> metrics() throws IOException {
        Set<String> entries = new TreeSet<>();
        ALERT.matcher(Files.readString(ALERTS)).results().forEach(alert -> entries.add("alert " + alert.group(1)));
        METRIC.matcher(MetricsReference.markdown()).results().forEach(row -> {
            entries.add(row.group(1) + " " + row.group(2));
            LABEL.matcher(row.group(3)).results().forEach(label -> entries.add(row.group(1) + " by " + label.group()));
        });
        return entries;
    }

    /** Settings of a node, each with its default. */
    static Set<String> settings() {
        Set<String> entries = new TreeSet<>();
        Loaded loaded = (Loaded) ConfigLoader.load(new ConfigSources(Optional.empty(), Map.of(), Map.of(), path -> {
            throw new FileNotFoundException(path);
        }));
        loaded.settings().forEach(setting -> entries.add(setting.key() + "=" + setting.text()));
        return entries;
    }
}
