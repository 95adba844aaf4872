package io.gramme.cli.cluster;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.ClusterStatus;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.StrongSupport;
import io.gramme.cli.output.Json;
import java.time.Duration;
import picocli.CommandLine.Command;

/** Enables optional features of a cluster. This is irreversible. */
@Command(name = "enable", description = "Enables an optional feature of the cluster.")
final class EnableCommand {
    /** The ring change may conflict with concurrent changes and be retried. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final CliContext cli;

    EnableCommand(CliContext cli) {
        this.cli = cli;
    }

    @Command(
            name = "strong",
            description = {
                "Enables strong keys and locks.",
                "Requires confirmation, because it cannot be undone, and a partition then moves only while a majority"
                        + " of its owners is up."
            })
    void strong() {
        AdminClient node = AdminClient.of(cli).with(cli.http(TIMEOUT));
        ClusterStatus cluster = node.fetchStatus();
        StrongSupport.requireLevel(cluster);
        boolean alreadyEnabled = cluster.hasStrongKeys();
        if (!alreadyEnabled) {
            ConfirmationPrompt.get(
                    cli,
                    "strong keys cannot be disabled again. With them, a partition moves only while a majority of its"
                            + " owners is up, even if it has no strong keys",
                    "enable them?",
                    "to enable them");
        }
        boolean confirmed = alreadyEnabled || StrongSupport.enable(node);
        cli.console()
                .document(
                        Json.object().put(StrongSupport.ENABLED_FIELD, true).put("changed", !alreadyEnabled),
                        () -> "strong keys and locks are " + (alreadyEnabled ? "already " : "") + "enabled\n");
        if (!confirmed) {
            cli.console().warn("not all nodes have confirmed the change; they serve strong keys once they receive it");
        }
    }
}
