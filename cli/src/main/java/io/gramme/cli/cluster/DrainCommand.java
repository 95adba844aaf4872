package io.gramme.cli.cluster;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeTask;
import io.gramme.cli.api.Task;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Stops or resumes the coordination of client requests on one node. */
@Command(name = "drain")
final class DrainCommand implements Callable<Integer> {
    private final CliContext tool;
    private final String action;

    @Parameters(
            arity = "0..1",
            paramLabel = "NODE",
            description = "The node's name (default: the node at the first endpoint).")
    @Nullable
    String node;

    private DrainCommand(CliContext tool, String action) {
        this.tool = tool;
        this.action = action;
    }

    /** {@code node drain}, which also waits until the node has handed off the data that it holds for others. */
    static CommandLine drain(CliContext tool) {
        return subcommand(
                tool,
                "drain",
                "Stops a node from serving clients and hands off the data it holds for others. It remains"
                        + " a replica.");
    }

    /** {@code node undrain}. */
    static CommandLine undrain(CliContext tool) {
        return subcommand(tool, "undrain", "Lets a drained node serve clients again.");
    }

    private static CommandLine subcommand(CliContext tool, String action, String description) {
        CommandLine line = new CommandLine(new DrainCommand(tool, action));
        line.getCommandSpec().name(action).usageMessage().description(description);
        return line;
    }

    @Override
    public Integer call() {
        Task task = NodeTask.run(tool, AdminClient.ofExactly(tool, node), "/v1/admin/" + action, Json.object());
        tool.console().document(task.document(), () -> task.node() + ": " + task.detailOr(action + " is done") + "\n");
        return ExitCodes.OK;
    }
}
