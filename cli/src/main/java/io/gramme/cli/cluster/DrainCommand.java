package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.NodeTask;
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
    private final String what;

    @Parameters(
            arity = "0..1",
            paramLabel = "NODE",
            description = "The node's name (default: the node at the first endpoint).")
    @Nullable
    String node;

    private DrainCommand(CliContext tool, String what) {
        this.tool = tool;
        this.what = what;
    }

    /** {@code node drain}, which also waits until the node has handed off the data that it holds for others. */
    static CommandLine drain(CliContext tool) {
        return line(
                tool,
                "drain",
                "Stops a node from serving clients and hands off the data it holds for others. It remains"
                        + " a replica.");
    }

    /** {@code node undrain}. */
    static CommandLine undrain(CliContext tool) {
        return line(tool, "undrain", "Lets a drained node serve clients again.");
    }

    private static CommandLine line(CliContext tool, String what, String description) {
        CommandLine line = new CommandLine(new DrainCommand(tool, what));
        line.getCommandSpec().name(what).usageMessage().description(description);
        return line;
    }

    @Override
    public Integer call() {
        AdminClient peek = AdminClient.ofExactly(tool, node);
        CliResponse accepted = peek.http()
                .send(peek.admin(), CliRequest.json("POST", "/v1/admin/" + what, Json.object()))
                .orFail();
        ObjectNode document = AdminClient.signed(accepted);
        document.setAll((ObjectNode) NodeTask.follow(tool, peek.http(), peek.admin(), accepted));
        tool.console()
                .document(
                        document,
                        () -> document.path("node").asText() + ": "
                                + document.path("detail").asText(what + " is done") + "\n");
        return ExitCodes.OK;
    }
}
