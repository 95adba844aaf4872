package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.backup.BackupCommand;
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
import io.gramme.cli.data.FindCommand;
import io.gramme.cli.data.GetCommand;
import io.gramme.cli.data.IncCommand;
import io.gramme.cli.data.IndexCommand;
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
import io.gramme.cli.importer.ImportCommand;
import io.gramme.cli.local.LocalCommand;
import io.gramme.cli.lock.LockCommand;
import io.gramme.cli.setup.CertCommand;
import io.gramme.cli.setup.InitCommand;
import io.gramme.cli.setup.JoinCommand;
import io.gramme.cli.setup.ProfileCommand;
import io.gramme.cli.tenants.DropCommand;
import io.gramme.cli.tenants.UsageCommand;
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
    static final List<String> NAMES = List.of("""
            demo local init join get put delete inc patch add list range find count clear watch tail resolve
            lock locate explain top bucket index token audit cluster plan node repair hints backup snapshot
            export import bench verify profile cert shell doctor debug man version completion archive-training""".split("\\s", -1));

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
    private static CommandLine create(String name, CliContext cli) {
        return switch (name) {
            case "demo" -> new CommandLine(new DemoCommand(cli));
            case "local" -> new LocalCommand(cli).commandLine();
            case "init" -> new CommandLine(new InitCommand(cli));
            case "join" -> new CommandLine(new JoinCommand(cli));
            case "get" -> new CommandLine(new GetCommand(cli));
            case "put" -> new CommandLine(new PutCommand(cli));
            case "delete" -> new CommandLine(new DeleteCommand(cli));
            case "inc" -> new CommandLine(new IncCommand(cli));
            case "patch" -> new CommandLine(new PatchCommand(cli));
            case "add" -> new CommandLine(new AddCommand(cli));
            case "locate" -> new CommandLine(new LocateCommand(cli));
            case "explain" -> new CommandLine(new ExplainCommand(cli));
            case "top" -> new TopCommand(cli).commandLine();
            case "cluster" -> new ClusterCommand(cli).commandLine();
            case "plan" -> new PlanCommand(cli).commandLine();
            case "list" -> new CommandLine(new ListCommand(cli));
            case "range" -> new CommandLine(new RangeCommand(cli));
            case "find" -> new CommandLine(new FindCommand(cli));
            case "index" -> new CommandLine(new IndexCommand(cli));
            case "count" -> new CommandLine(new CountCommand(cli));
            case "clear" -> new CommandLine(new ClearCommand(cli));
            case "watch" -> new CommandLine(new WatchCommand(cli));
            case "tail" -> new CommandLine(new TailCommand(cli));
            case "resolve" -> new CommandLine(new ResolveCommand(cli));
            case "lock" -> new LockCommand(cli).commandLine();
            case "bucket" ->
                new BucketCommand(cli)
                        .commandLine()
                        .addSubcommand(new UsageCommand(cli))
                        .addSubcommand(new DropCommand(cli));
            case "token" -> new TokenCommand(cli).commandLine();
            case "audit" -> new CommandLine(new AuditCommand(cli));
            case "hints" -> new HintsCommand(cli).commandLine();
            case "node" -> new NodeCommand(cli).commandLine();
            case "repair" -> new RepairCommand(cli).commandLine();
            case "backup" -> new BackupCommand(cli).commandLine();
            case "snapshot" -> new SnapshotCommand(cli).commandLine();
            case "profile" -> new ProfileCommand(cli).commandLine();
            case "cert" -> new CertCommand(cli).commandLine();
            case "export" -> new CommandLine(new ExportCommand(cli));
            case "import" -> new CommandLine(new ImportCommand(cli));
            case "bench" -> new CommandLine(new BenchCommand(cli));
            case "verify" -> new CommandLine(new VerifyCommand(cli));
            case "doctor" -> new CommandLine(new DoctorCommand(cli));
            case "debug" -> new DebugCommand(cli).commandLine();
            case "man" -> new CommandLine(new ManCommand(cli));
            case "shell" -> new CommandLine(new ShellCommand(cli));
            case "version" -> new CommandLine(new VersionCommand(cli));
            case "completion" -> new CommandLine(new CompletionCommand(cli));
            case "archive-training" -> new CommandLine(new ArchiveTraining());
            default -> throw new IllegalArgumentException(name);
        };
    }

    /** Builds the whole command tree. */
    static CommandLine all(CliContext cli) {
        return tree(cli, NAMES);
    }

    /** Builds the command that the arguments name, or the whole tree if they name none. */
    static CommandLine forArguments(CliContext cli, String... arguments) {
        String requested = commandName(arguments);
        return tree(cli, NAMES.contains(requested) ? List.of(requested) : NAMES);
    }

    private static CommandLine tree(CliContext cli, List<String> names) {
        CommandLine root = new CommandLine(cli);
        names.forEach(name -> root.addSubcommand(name, create(name, cli)));
        return root;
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
