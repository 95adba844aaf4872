package io.gramme.cli.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.BucketPolicies;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.backup.BackupCoverage;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.data.BucketCommand;
import io.gramme.cli.data.JsonNames;
import io.gramme.cli.output.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Drops a closed bucket, once the backup has its last state. */
@Command(
        name = "drop",
        description = {
            "Destroys a closed bucket with all its keys, locks and indexes, and retires its name for ever.",
            "Requires confirmation. To keep the name, use gramme clear. If backups are on, it first waits up to a"
                    + " minute until they cover the present, so that backup restore --into can recover the keys."
        })
public final class DropCommand implements Callable<Integer> {
    private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(1);

    private final CliContext cli;

    @Parameters(paramLabel = "BUCKET", description = "The bucket, whose state must be closed.")
    String bucket = "";

    @Option(names = "--no-wait", description = "Drops at once, even if the backup lacks the bucket's last writes.")
    boolean noWait;

    public DropCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        if (bucket.isEmpty()) {
            throw CommandFailure.usage("the name of the bucket is empty");
        }
        ObjectNode report = Json.object();
        JsonNames.put(report, "bucket", bucket);
        CliResponse settings = cli.send(CliRequest.get(DocumentSupport.settingsPath(bucket)));
        if (!BucketPolicies.stateOf(settings.orFail().json()).equals(BucketPolicies.DROPPED)) {
            requireDroppable(settings.json());
            confirm(settings);
            if (!noWait) {
                awaitBackup(report);
            }
        }
        CliResponse response = cli.send(CliRequest.json(
                        "PATCH",
                        DocumentSupport.settingsPath(bucket),
                        Json.object().put("state", BucketPolicies.DROPPED)))
                .orFail();
        OptionalLong remaining = countKeys();
        report.put("state", BucketPolicies.DROPPED);
        remaining.ifPresent(keys -> report.put("remainingKeys", keys));
        String rest = remaining.isPresent() ? "; keys still to be removed: " + remaining.getAsLong() : "";
        cli.console().document(report, () -> "dropped " + PrintableName.text(bucket) + rest + "\n");
        BucketCommand.warnOfPendingNodes(cli, response);
        if (report.has("recover")) {
            cli.console().note("to recover its keys: " + report.path("recover").asText());
        }
        if (remaining.orElse(1) > 0) {
            cli.console().suggestNext("gramme bucket usage " + quotedName() + " shows the progress");
        }
        return ExitCodes.OK;
    }

    private void requireDroppable(JsonNode settings) {
        if (settings.path("protected").asBoolean()) {
            throw new CommandFailure(
                    ExitCodes.BUCKET_REFUSED,
                    PrintableName.text(bucket) + " is protected, so it was not dropped",
                    "gramme bucket set " + quotedName() + " protected=false");
        } else if (!BucketPolicies.stateOf(settings).equals(BucketPolicies.CLOSED)) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    PrintableName.text(bucket) + " is open, and only a closed bucket can be dropped",
                    "gramme bucket set " + quotedName() + " state=closed, and see that nothing needs it");
        }
    }

    private void confirm(CliResponse settings) {
        OptionalLong keys = cli.yes ? OptionalLong.empty() : countKeys();
        ConfirmationPrompt.get(
                cli,
                "this destroys " + PrintableName.text(bucket)
                        + (keys.isPresent() ? " (keys: " + keys.getAsLong() + ")" : "") + " in the cluster at "
                        + settings.baseUri() + ", and retires its name for ever; to keep the name, open the bucket and"
                        + " run gramme clear " + quotedName(),
                "drop it?",
                "to drop it");
    }

    private void awaitBackup(ObjectNode report) {
        try {
            AdminClient admin = AdminClient.of(cli);
            if (!BackupCoverage.isOn(admin)) {
                cli.console().note("backups are not on, so only an earlier backup or snapshot has the keys");
                return;
            }
            BackupCoverage coverage = new BackupCoverage(cli, admin, BACKUP_TIMEOUT);
            coverage.awaitPresent();
            report.put(
                    "recover",
                    "gramme backup restore " + quotedName() + " --into NEW --at "
                            + Instant.ofEpochMilli(coverage.newestRestorableMillis()));
        } catch (CommandFailure failure) {
            throw new CommandFailure(
                    failure.exitCode() == ExitCodes.TIMEOUT ? ExitCodes.UNAVAILABLE : failure.exitCode(),
                    failure.getMessage() + "; the bucket was not dropped",
                    "see gramme backup status and repeat this command, or drop without a way back with --no-wait");
        }
    }

    /** The count is only informative, so it is absent rather than incomplete, and never stops the command. */
    private OptionalLong countKeys() {
        try {
            JsonNode usage = RegionUsage.fetch(cli, bucket);
            return usage.at("/members/silent").isEmpty()
                    ? OptionalLong.of(usage.at("/buckets/0/keys").asLong())
                    : OptionalLong.empty();
        } catch (CommandFailure unavailable) {
            return OptionalLong.empty();
        }
    }

    private String quotedName() {
        return ShellQuoting.quoteIfNeeded(bucket);
    }
}
