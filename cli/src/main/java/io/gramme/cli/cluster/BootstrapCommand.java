package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Json;
import java.net.URI;
import picocli.CommandLine.Command;

/** Lets a node create a new cluster although it may have belonged to another. */
@Command(
        name = "bootstrap",
        description = "Lets a node with an empty data directory create a new, empty cluster, although it has belonged"
                + " to one before. Name the node with --admin, and repeat the command for each seed that waits for it.")
final class BootstrapCommand implements Runnable {
    private final CliContext cli;

    BootstrapCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        URI admin = cli.target().admin();
        if (admin == null) {
            throw CommandFailure.usage(
                    "name the node with --admin URL",
                    "gramme cluster status prints the complete command if the node is waiting for it");
        }
        JsonNode response = cli.http()
                .send(admin, CliRequest.json("POST", "/v1/admin/bootstrap", Json.object()))
                .orFail()
                .json();
        cli.console().document(response, () -> "the node at " + admin + " may bootstrap a new cluster\n");
        cli.console().suggestNext("gramme cluster wait --for ready");
    }
}
