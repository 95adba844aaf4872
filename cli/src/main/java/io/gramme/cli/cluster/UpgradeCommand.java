package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Raises the cluster's feature level at the end of an upgrade. This is irreversible. */
@Command(
        name = "upgrade",
        description = {
            "Finishes an upgrade by raising the cluster's feature level to the highest that all nodes support.",
            "Reports the nodes that block it. Requires confirmation, because older releases can then"
                    + " no longer join."
        })
public final class UpgradeCommand implements Callable<Integer> {
    public static final String UPGRADE = "/v1/admin/upgrade";
    /** The ring change may conflict with concurrent changes and be retried. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final CliContext tool;

    UpgradeCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public Integer call() {
        AdminClient peek = AdminClient.of(tool).with(tool.http(PATIENCE));
        CliResponse answer = peek.http().send(peek.admin(), CliRequest.get(UPGRADE));
        if (answer.problem().equals("no-such-route")) {
            throw new CommandFailure(
                    ExitCodes.UNAVAILABLE,
                    AdminClient.answerer(answer) + " runs a release that does not support feature levels",
                    "start the new release on every node first: docs/how-to/upgrade.md");
        }
        JsonNode now = answer.orFail().json();
        if (now.path("level").asInt() >= now.path("newest").asInt()) {
            tool.console().document(now, () -> text(now) + ", the highest that this release supports\n");
            return ExitCodes.OK;
        }
        if (now.path("possible").asInt() > now.path("level").asInt()) {
            agree(now);
        }
        JsonNode risen = peek.http()
                .send(peek.admin(), new CliRequest("POST", UPGRADE, Map.of(), new byte[0]))
                .orFail()
                .json();
        tool.console().document(risen, () -> text(risen) + " now\n");
        return ExitCodes.OK;
    }

    private static String text(JsonNode standing) {
        return "the cluster is at feature level " + standing.path("level").asText();
    }

    private void agree(JsonNode now) {
        ConfirmationPrompt.get(
                tool,
                text(now) + " and can rise to " + now.path("possible").asText()
                        + ". After that, no node can roll back to an older release",
                "raise it now?",
                "to raise it");
    }
}
