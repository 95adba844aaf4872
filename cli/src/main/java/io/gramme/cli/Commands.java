package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.bench.BenchCommand;
import io.gramme.cli.cluster.AuditCommand;
import io.gramme.cli.cluster.ClusterCommand;
import io.gramme.cli.cluster.HintsCommand;
import io.gramme.cli.cluster.NodeCommand;
import io.gramme.cli.cluster.PlanCommand;
import io.gramme.cli.cluster.RepairCommand;
import io.gramme.cli.cluster.SnapshotCommand;
import io.gramme.cli.cluster.TokenCommand;
import io.gramme.cli.data.AddCommand;
import io.gramme.cli.data.BucketCommand;
import io.gramme.cli.data.ClearCommand;
import io.gramme.cli.data.CountCommand;
import io.gramme.cli.data.DeleteCommand;
import io.gramme.cli.data.ExplainCommand;
import io.gramme.cli.data.ExportCommand;
import io.gramme.cli.data.GetCommand;
import io.gramme.cli.data.ImportCommand;
import io.gramme.cli.data.IncCommand;
import io.gramme.cli.data.ListCommand;
import io.gramme.cli.data.LocateCommand;
import io.gramme.cli.data.PatchCommand;
import io.gramme.cli.data.PutCommand;
import io.gramme.cli.data.RangeCommand;
import io.gramme.cli.data.ResolveCommand;
import io.gramme.cli.data.TailCommand;
import io.gramme.cli.data.WatchCommand;
import io.gramme.cli.diagnostics.DebugCommand;
import io.gramme.cli.diagnostics.DoctorCommand;
import io.gramme.cli.diagnostics.TopCommand;
import io.gramme.cli.local.LocalCommand;
import io.gramme.cli.lock.LockCommand;
import io.gramme.cli.setup.CertCommand;
import io.gramme.cli.setup.InitCommand;
import io.gramme.cli.setup.JoinCommand;
import io.gramme.cli.setup.ProfileCommand;
import io.gramme.cli.verify.VerifyCommand;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;

/**
 * The table of top-level commands. Reading a command's annotations takes milliseconds, so the CLI builds only the
 * requested command at startup. Help, usage errors, the shell and completion build the whole tree.
 */
final class Commands {
    /** The command names, in the order in which help lists them. */
    static final List<String> NAMES = List.of(
            "demo",
            "local",
            "init",
            "join",
            "get",
            "put",
            "delete",
            "inc",
            "patch",
            "add",
            "list",
            "range",
            "count",
            "clear",
            "watch",
            "tail",
            "resolve",
            "lock",
            "locate",
            "explain",
            "top",
            "bucket",
            "token",
            "audit",
            "cluster",
            "plan",
            "node",
            "repair",
            "hints",
            "snapshot",
            "export",
            "import",
            "bench",
            "verify",
            "profile",
            "cert",
            "shell",
            "doctor",
            "debug",
            "man",
            "version",
            "completion",
            "archive-training");

    /** The global options that take a value. */
    private static final Set<String> OPTIONS_WITH_VALUE = Set.of(
            "-e",
            "--endpoints",
            "--admin",
            "-o",
            "--output",
            "--timeout",
            "-p",
            "--profile",
            "--token",
            "--ca",
            "--cert",
            "--key");

    private Commands() {}

    /** Builds one command with its subcommands. */
    private static CommandLine make(String name, CliContext tool) {
        return switch (name) {
            case "demo" -> new CommandLine(new DemoCommand(tool));
            case "local" -> new LocalCommand(tool).commandLine();
            case "init" -> new CommandLine(new InitCommand(tool));
            case "join" -> new CommandLine(new JoinCommand(tool));
            case "get" -> new CommandLine(new GetCommand(tool));
            case "put" -> new CommandLine(new PutCommand(tool));
            case "delete" -> new CommandLine(new DeleteCommand(tool));
            case "inc" -> new CommandLine(new IncCommand(tool));
            case "patch" -> new CommandLine(new PatchCommand(tool));
            case "add" -> new CommandLine(new AddCommand(tool));
            case "locate" -> new CommandLine(new LocateCommand(tool));
            case "explain" -> new CommandLine(new ExplainCommand(tool));
            case "top" -> new TopCommand(tool).commandLine();
            case "cluster" -> new ClusterCommand(tool).commandLine();
            case "plan" -> new PlanCommand(tool).commandLine();
            case "list" -> new CommandLine(new ListCommand(tool));
            case "range" -> new CommandLine(new RangeCommand(tool));
            case "count" -> new CommandLine(new CountCommand(tool));
            case "clear" -> new CommandLine(new ClearCommand(tool));
            case "watch" -> new CommandLine(new WatchCommand(tool));
            case "tail" -> new CommandLine(new TailCommand(tool));
            case "resolve" -> new CommandLine(new ResolveCommand(tool));
            case "lock" -> new LockCommand(tool).commandLine();
            case "bucket" -> new BucketCommand(tool).commandLine();
            case "token" -> new TokenCommand(tool).commandLine();
            case "audit" -> new CommandLine(new AuditCommand(tool));
            case "hints" -> new HintsCommand(tool).commandLine();
            case "node" -> new NodeCommand(tool).commandLine();
            case "repair" -> new RepairCommand(tool).commandLine();
            case "snapshot" -> new SnapshotCommand(tool).commandLine();
            case "profile" -> new ProfileCommand(tool).commandLine();
            case "cert" -> new CertCommand(tool).commandLine();
            case "export" -> new CommandLine(new ExportCommand(tool));
            case "import" -> new CommandLine(new ImportCommand(tool));
            case "bench" -> new CommandLine(new BenchCommand(tool));
            case "verify" -> new CommandLine(new VerifyCommand(tool));
            case "doctor" -> new CommandLine(new DoctorCommand(tool));
            case "debug" -> new DebugCommand(tool).commandLine();
            case "man" -> new CommandLine(new ManCommand(tool));
            case "shell" -> new CommandLine(new ShellCommand(tool));
            case "version" -> new CommandLine(new VersionCommand(tool));
            case "completion" -> new CommandLine(new CompletionCommand(tool));
            case "archive-training" -> new CommandLine(new ArchiveTraining());
            default -> throw new IllegalArgumentException(name);
        };
    }

    /** Builds the whole command tree. */
    static CommandLine all(CliContext tool) {
        return tree(tool, NAMES);
    }

    /** Builds the command that the arguments name, or the whole tree if they name none. */
    static CommandLine forArguments(CliContext tool, String... arguments) {
        String requested = commandName(arguments);
        return tree(tool, NAMES.contains(requested) ? List.of(requested) : NAMES);
    }

    private static CommandLine tree(CliContext tool, List<String> names) {
        CommandLine line = new CommandLine(tool);
        names.forEach(name -> line.addSubcommand(name, make(name, tool)));
        return line;
    }

    /** The first word that is neither an option nor an option's value. */
    private static String commandName(String... arguments) {
        for (int i = 0; i < arguments.length; i++) {
            if (!arguments[i].startsWith("-")) {
                return arguments[i];
            }
            i += OPTIONS_WITH_VALUE.contains(arguments[i]) ? 1 : 0;
        }
        return "";
    }
}
