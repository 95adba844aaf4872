package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.format.Repository;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Reads a backup back. */
@Command(
        name = "verify",
        description = "Reads the whole backup and names each damaged object; exits with 1 unless it is intact and"
                + " restorable. It needs no cluster, but reports the result to the one that is being backed up.")
final class VerifyBackupCommand implements Callable<Integer> {
    private static final int MAX_REPORTED_OBJECTS = 20;

    private final CliContext cli;

    @Mixin
    BackupOptions options = new BackupOptions();

    @Option(
            names = "--live",
            description = "Also compares the newest state with the cluster's keys, except those that change meanwhile.")
    boolean live;

    VerifyBackupCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        return options.withRepository(cli, this::verify);
    }

    private int verify(Repository repository) throws IOException {
        // Fetched first, so that the store must have every commit that it mentions.
        JsonNode status = statusOf(repository);
        ObjectNode report = BackupReport.examine(repository, true);
        if (status != null
                && !BackupReport.isDamaged(report)
                && status.path("complete").asLong() > report.path("complete").asLong()
                && status.path("generation")
                                .asText()
                                .compareTo(report.path("generation").asText())
                        >= 0) {
            BackupReport.addDamage(
                    report,
                    status.path("generation").asText() + "/commits",
                    "lacks its newest commits: the cluster has recorded a backup until "
                            + BackupReport.formatTime(status.path("complete").asLong()));
        }
        boolean isIntact = !BackupReport.isDamaged(report) && report.has("complete");
        report.put("intact", isIntact);
        // An outdated copy of the key file is no reason for an alert.
        boolean lacksKey = BackupReport.isDamaged(report) && repository.lacksNewestKey();
        report.put(
                "reported",
                status != null && !lacksKey && (isIntact || BackupReport.isDamaged(report)) && send(report));
        LiveComparison.Result comparison = live && isIntact ? LiveComparison.run(cli, repository) : null;
        if (comparison != null) {
            report.set("live", Json.of(comparison));
        }
        BackupReport.print(cli.console(), report);
        if (comparison != null) {
            comparison.requireEqual(cli.console());
        }
        if (lacksKey) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "the key file does not open all of the backup",
                    "use the file that the last gramme backup rotate-key wrote, and replace your saved copy with it");
        } else if (!isIntact) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    BackupReport.isDamaged(report)
                            ? "the backup is damaged; until you recover the objects, only times listed as restorable can be restored"
                            : "the backup is incomplete");
        }
        cli.console().note("the backup is intact");
        return ExitCodes.OK;
    }

    /** The cluster's backup status, if a node responds and this is its current backup. */
    private @Nullable JsonNode statusOf(Repository repository) throws IOException {
        try {
            JsonNode source = AdminClient.of(cli).fetch(BackupRoutes.SOURCE);
            if (source.path("cluster").asText().equals(repository.cluster())
                    && repository.isAt(source.path("backup").path("location").asText())) {
                return source.path("backup");
            }
            cli.console().note("this is not the cluster's current backup, so the result is not reported to it");
        } catch (CommandFailure failure) {
            cli.console().note("verifying without the cluster: " + failure.getMessage());
        }
        return null;
    }

    private boolean send(JsonNode report) {
        ObjectNode verification = Json.object();
        report.path("damaged").valueStream().limit(MAX_REPORTED_OBJECTS).forEach(verification.putArray("damaged")::add);
        if (report.has("faults")) {
            verification.set("detail", report.path("faults").get(0));
        }
        try {
            return AdminClient.of(cli)
                    .send(CliRequest.json("PUT", BackupRoutes.VERIFICATION, verification))
                    .orFail()
                    .isSuccess();
        } catch (CommandFailure failure) {
            cli.console().warn("cannot report the result to the cluster: " + failure.getMessage());
            return false;
        }
    }
}
