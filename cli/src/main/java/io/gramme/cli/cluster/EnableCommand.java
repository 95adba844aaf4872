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

    private final CliContext tool;

    EnableCommand(CliContext tool) {
        this.tool = tool;
    }

    @Command(
            name = "strong",
            description = {
                "Enables strong keys and locks.",
                "Requires confirmation, because it cannot be undone, and a partition then moves only while a majority"
                        + " of its owners is up."
            })
    void strong() {
        AdminClient node = AdminClient.of(tool).with(tool.http(TIMEOUT));
        ClusterStatus cluster = node.cluster();
        StrongSupport.requireLevel(cluster);
        boolean already = cluster.hasStrongKeys();
        if (!already) {
            ConfirmationPrompt.get(
                    tool,
                    "strong keys cannot be disabled again. With them, a partition moves only while a majority of its"
                            + " owners is up, even if it has no strong keys",
                    "enable them?",
                    "to enable them");
        }
        boolean confirmed = already || StrongSupport.enable(node);
        tool.console()
                .document(
                        Json.object().put(StrongSupport.ENABLED, true).put("changed", !already),
                        () -> "strong keys and locks are " + (already ? "already " : "") + "enabled\n");
        if (!confirmed) {
            tool.console().warn("not all nodes have confirmed the change; they serve strong keys once they receive it");
        }
    }
}
