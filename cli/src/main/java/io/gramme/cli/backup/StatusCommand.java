package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.SavedBackup;
import io.gramme.cli.output.Json;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the state of backups. */
@Command(
        name = "status",
        description =
                "Shows the restorable times, gaps and lag; exits with 1 if backups are off, stopped, stalled, damaged or unusable. Reads"
                        + " the store instead of the cluster with --from, or if no node responds.")
final class StatusCommand implements Callable<Integer> {
    /** The lag at which the nodes raise their alert. */
    private static final long STALLED_MILLIS = 5 * 60_000;

    private final CliContext cli;

    @Mixin
    BackupOptions options = new BackupOptions();

    StatusCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        KeyFile.requireNotInTlsOption(cli);
        ObjectNode report = options.isAnyGiven() ? fromStore() : fromCluster();
        BackupReport.print(cli.console(), report);
        boolean lacksAgent = BackupRoutes.isOn(report) && !BackgroundAgent.hasLiveAgent(report);
        if (report.path("state").asText().equals("off")) {
            cli.console().suggestNext("gramme backup start LOCATION");
        } else if (lacksAgent) {
            cli.console().suggestNext("see the agent's log; gramme backup start restarts an agent that it launched");
        } else if (report.path("agentOutdated").asBoolean()) {
            cli.console()
                    .suggestNext("upgrade the agent and restart it; gramme backup start restarts one that it launched");
        }
        boolean isOn = report.path("state").asText("on").equals("on");
        boolean isStalled = report.path("stalled").asBoolean()
                || report.path("laggingRegions")
                        .valueStream()
                        .anyMatch(region -> region.path("lagMillis").asLong() >= STALLED_MILLIS);
        boolean isUnusable =
                report.has("problem") && (lacksAgent || report.path("ranges").isEmpty());
        return !isOn || isStalled || isUnusable || BackupReport.isDamaged(report) ? ExitCodes.ERROR : ExitCodes.OK;
    }

    private ObjectNode fromCluster() {
        try {
            JsonNode status = BackupRoutes.fetch(AdminClient.of(cli), BackupRoutes.STATUS);
            ObjectNode report = Json.object().put("source", "cluster").setAll((ObjectNode) status);
            return status.has("location") ? report.put("location", BackupRoutes.locationOf(status)) : report;
        } catch (CommandFailure failure) {
            if (!failure.isTransient()
                    || SavedBackup.at(cli.target().baseUris()).findAny().isEmpty()) {
                throw failure;
            }
            cli.console().warn(failure.getMessage() + "; reading the store instead");
            return fromStore();
        }
    }

    private ObjectNode fromStore() {
        long nowMillis = System.currentTimeMillis();
        ObjectNode report = options.withRepository(
                cli, BackupOptions.SHORT_TIMEOUT, repository -> BackupReport.examine(repository, false));
        long lagMillis = nowMillis - report.path("complete").asLong();
        if (report.has("complete")) {
            report.put("lagMillis", Math.max(0, lagMillis));
        }
        return report.put("stalled", Math.abs(lagMillis) >= STALLED_MILLIS);
    }
}
