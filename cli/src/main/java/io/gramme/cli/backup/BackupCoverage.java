package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.ProgressBar;
import java.time.Duration;
import java.util.function.Function;

/** Waits until the agent reports that the backup has every acknowledged write. Needs neither the store nor its key. */
public final class BackupCoverage {
    /** An agent reports at least twice in this time, even if it cannot commit. */
    private static final long MAX_SILENCE_MILLIS = 70_000;
    /** How far another node's time may be ahead of the contacted one's. */
    private static final long CLOCK_MARGIN_MILLIS = 2_000;

    private final CliContext cli;
    private final AdminClient admin;
    private final Duration timeout;

    /** @param defaultTimeout applies unless the command has {@code --timeout} */
    public BackupCoverage(CliContext cli, AdminClient admin, Duration defaultTimeout) {
        this.cli = cli;
        this.admin = admin;
        this.timeout = cli.timeoutOr(defaultTimeout);
    }

    public static boolean isOn(AdminClient admin) {
        return BackupRoutes.isOn(BackupRoutes.fetch(admin, BackupRoutes.STATUS));
    }

    /** Returns the time that the backup now covers, or fails. */
    public long awaitPresent() {
        cli.console().note("waiting until the backup covers the present");
        // Another region's writes reach the backup through the home region.
        await(status -> String.join(", ", BackupReport.describeRegions(status)));
        JsonNode source = admin.fetch(BackupRoutes.SOURCE);
        long presentMillis =
                BackupRoutes.presentMillis(source) + (source.path("members").asInt() > 1 ? CLOCK_MARGIN_MILLIS : 0);
        await(status -> status.path("complete").asLong() >= presentMillis ? "" : describeProgress(status));
        return presentMillis;
    }

    /** The latest time that a restore accepts. The backup has committed it, so later changes of settings are not in it. */
    public long newestRestorableMillis() {
        JsonNode status = admin.fetch(BackupRoutes.STATUS);
        return status.path("ranges").findValues("until").stream()
                .mapToLong(JsonNode::asLong)
                .reduce(status.path("complete").asLong(), Math::max);
    }

    private void await(Function<JsonNode, String> unmetCondition) {
        try (ProgressBar progress = new ProgressBar(cli.console(), "", "")) {
            Await.until("the backup is still behind", ExitCodes.TIMEOUT, timeout, () -> {
                JsonNode status = admin.fetch(BackupRoutes.STATUS);
                String unmet = PrintableName.escapeControls(unmetCondition.apply(status));
                if (!unmet.isEmpty() && !hasAgent(status)) {
                    throw new CommandFailure(ExitCodes.UNAVAILABLE, "no agent is running: " + unmet);
                }
                progress.show(unmet);
                return unmet;
            });
        }
    }

    /** Before an agent's first report, the lag counts from the start of backups. */
    private static boolean hasAgent(JsonNode status) {
        return BackupRoutes.isOn(status)
                && status.path("agentSilentMillis")
                                .asLong(status.path("lagMillis").asLong())
                        < MAX_SILENCE_MILLIS;
    }

    private static String describeProgress(JsonNode status) {
        return describeEnd(status)
                + (status.has("copied") ? ", a copy is " + BackupReport.formatCopied(status) : "")
                + (status.has("problem") ? " (" + status.path("problem").asText() + ")" : "");
    }

    static String describeEnd(JsonNode status) {
        return status.has("complete")
                ? "the backup is complete until "
                        + BackupReport.formatTime(status.path("complete").asLong())
                : "the backup has no complete copy";
    }
}
