package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Declares nodes permanently lost, and forms a new voter group if they include a majority of the voters. */
@Command(
        name = "recover",
        description =
                "Abandons permanently lost nodes. Use it if the ring can no longer change because a"
                        + " majority of the voters is lost, or if moves cannot end because most owners of a partition are lost.")
final class RecoverCommand implements Callable<Integer> {
    private static final String RISK =
            "recovery bypasses consensus: if the lost nodes are still running, both sides may"
                    + " change the ring, and the lost side's changes are discarded. Writes stored only on lost"
                    + " nodes are lost."
                    + " Run it once, on one node, and only if those nodes are certainly dead";

    private final CliContext tool;

    @Option(
            names = "--lost",
            paramLabel = "NODE",
            required = true,
            split = ",",
            description = "The permanently lost nodes.")
    List<String> lost = List.of();

    RecoverCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public Integer call() {
        tool.console().warn(RISK);
        if (!tool.yes) {
            throw new CommandFailure(ExitCodes.USAGE, "to recover anyway, confirm with --yes", null);
        }
        ObjectNode body = Json.object();
        ArrayNode names = body.putArray("lost");
        lost.forEach(names::add);
        AdminClient peek = AdminClient.of(tool);
        JsonNode answer = peek.http()
                .send(peek.admin(), CliRequest.json("POST", "/v1/admin/recover", body))
                .orFail()
                .json();
        tool.console()
                .document(
                        answer, () -> "recovered: epoch " + answer.path("epoch").asText() + "\n");
        tool.console().next("gramme plan replace " + lost.get(0) + " NEW, or gramme plan leave " + lost.get(0));
        return ExitCodes.OK;
    }
}
