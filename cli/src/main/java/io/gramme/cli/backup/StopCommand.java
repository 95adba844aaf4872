package io.gramme.cli.backup;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.SavedBackup;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Disables backups. */
@Command(
        name = "stop",
        description = "Stops backups, their alert and the agent that start launched. Other agents become idle. The"
                + " backup remains restorable.")
final class StopCommand implements Callable<Integer> {
    private final CliContext cli;

    StopCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        try {
            String cluster =
                    AdminClient.fetchRing(cli, cli.http()).path("cluster").asText();
            BackupRoutes.require(
                    AdminClient.of(cli).send(new CliRequest("DELETE", BackupRoutes.STATUS, Map.of(), null)));
            SavedBackup.of(cluster).stopAgent();
        } catch (NodeHttp.NoNodeReachable e) {
            // The agent of a cluster that no longer exists could otherwise not be stopped.
            for (SavedBackup saved : SavedBackup.at(cli.baseUris()).toList()) {
                if (saved.stopAgent()) {
                    cli.console().warn("this machine's agent has stopped, but the cluster still expects backups");
                }
            }
            throw e;
        }
        cli.console().reportSuccess("backups have stopped; nothing was deleted from the store");
        return ExitCodes.OK;
    }
}
