package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.Repository;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.SavedBackup;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Disables backups, once they have every acknowledged write. */
@Command(
        name = "stop",
        description = "Waits up to 5 minutes until the backup covers the present, and fails if it does not. Then stops"
                + " backups, their alert and the agent that start launched. Other agents become idle. The backup"
                + " remains restorable.")
final class StopCommand implements Callable<Integer> {
    private static final Duration COVERAGE_TIMEOUT = Duration.ofMinutes(5);
    private final CliContext cli;

    @Option(names = "--no-wait", description = "Stops at once, even if the backup lacks acknowledged writes.")
    boolean noWait;

    StopCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        SavedBackup saved = SavedBackup.of(fetchClusterId());
        AdminClient admin = AdminClient.of(cli);
        JsonNode before = BackupRoutes.fetch(admin, BackupRoutes.STATUS);
        if (!noWait && BackupRoutes.isOn(before)) {
            awaitCoverage(admin, saved, before.path("location").asText());
        }
        JsonNode status = BackupRoutes.require(
                        admin.send(new CliRequest("DELETE", BackupRoutes.STATUS, Map.of(), null)))
                .json();
        saved.stopAgent();
        if (BackupReport.isDamaged(status)) {
            cli.console().warn("a verification has found damage; gramme backup verify lists the restorable times");
        }
        cli.console()
                .reportSuccess("backups have stopped; " + BackupCoverage.describeEnd(status)
                        + ", and nothing was deleted from the store");
        return ExitCodes.OK;
    }

    private String fetchClusterId() throws IOException {
        try {
            return AdminClient.fetchRing(cli, cli.http()).path("cluster").asText();
        } catch (NodeHttp.NoNodeReachable e) {
            // The agent of a cluster that no longer exists could otherwise not be stopped.
            for (SavedBackup saved : SavedBackup.at(cli.target().baseUris()).toList()) {
                if (saved.stopAgent()) {
                    cli.console().warn("this machine's agent has stopped, but the cluster still expects backups");
                }
            }
            throw e;
        }
    }

    private void awaitCoverage(AdminClient admin, SavedBackup saved, String location) {
        try {
            long presentMillis = new BackupCoverage(cli, admin, COVERAGE_TIMEOUT).awaitPresent();
            if (!saved.settings().isEmpty()) {
                checkStore(saved, location, presentMillis);
            }
        } catch (CommandFailure failure) {
            throw new CommandFailure(
                    failure.exitCode(),
                    failure.getMessage() + "; backups were not stopped",
                    "see gramme backup status and repeat this command, or give up the missing writes with gramme backup"
                            + " stop --no-wait");
        }
    }

    /** The agent notices a lost object or a replaced key file only later, and no longer once it has stopped. */
    private void checkStore(SavedBackup saved, String location, long presentMillis) {
        Optional<String> fault = Optional.empty();
        try {
            fault = new BackupOptions()
                    .withRepository(
                            cli, BackupOptions.SHORT_TIMEOUT, store -> findFault(store, location, presentMillis));
        } catch (CommandFailure failure) {
            // Only an agent that start has launched is known to use this machine's store and key file.
            if (failure.exitCode() == ExitCodes.ERROR
                    && saved.agent().managedProcess().isPresent()) {
                throw failure;
            }
            cli.console().warn("the store was not checked, so run gramme backup verify: " + failure.getMessage());
        }
        if (fault.isPresent()) {
            throw new CommandFailure(ExitCodes.ERROR, fault.get());
        }
    }

    private Optional<String> findFault(Repository repository, String location, long presentMillis) throws IOException {
        if (!repository.isAt(location)) {
            throw new IOException("this machine's settings are for another store");
        }
        cli.console().note("checking that " + repository.location() + " has the objects for that time");
        try {
            repository.requireNewestKey();
            new Catalog(repository).completeUntil(presentMillis, true);
            return Optional.empty();
        } catch (BackupException e) {
            return Optional.of("the agent reports a time that cannot be restored: " + e.getMessage());
        }
    }
}
