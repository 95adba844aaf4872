package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ClusterStatus;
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
final class UpgradeCommand implements Callable<Integer> {
    /** The ring change may conflict with concurrent changes and be retried. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final CliContext cli;

    UpgradeCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        AdminClient admin = AdminClient.of(cli).with(cli.http(TIMEOUT));
        CliResponse response = admin.get(FeatureLevel.ROUTE);
        if (response.problemType().equals("no-such-route")) {
            throw new CommandFailure(
                    ExitCodes.UNAVAILABLE,
                    AdminClient.responderName(response) + " runs a release that does not support feature levels",
                    "start the new release on every node first: docs/how-to/upgrade.md");
        }
        JsonNode document = response.orFail().json();
        FeatureLevel level = FeatureLevel.of(document);
        if (level.current() >= level.responderMaxSupported()) {
            cli.console().document(document, () -> describe(level) + ", the highest that this release supports\n");
            return ExitCodes.OK;
        }
        if (level.canRise()) {
            ClusterStatus.of(admin.get(ClusterStatus.ROUTE).json()).problems().stream()
                    .filter(problem -> problem.reason().equals("upgrade-fills-bucket"))
                    .forEach(problem -> cli.console().warn(problem.text() + "; " + problem.remedy()));
            confirm(level);
        }
        JsonNode raised = admin.send(new CliRequest("POST", FeatureLevel.ROUTE, Map.of(), new byte[0]))
                .orFail()
                .json();
        cli.console().document(raised, () -> describe(FeatureLevel.of(raised)) + " now\n");
        return ExitCodes.OK;
    }

    private static String describe(FeatureLevel level) {
        return "the cluster is at feature level " + level.current();
    }

    private void confirm(FeatureLevel level) {
        ConfirmationPrompt.get(
                cli,
                describe(level) + " and can rise to " + level.maxSupported()
                        + ". After that, no node can roll back to an older release",
                "raise it now?",
                "to raise it");
    }
}
