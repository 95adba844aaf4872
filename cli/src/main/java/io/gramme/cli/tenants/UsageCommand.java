package io.gramme.cli.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.BucketPolicies;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.cluster.MoveProgress;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows the size and the requests of each bucket. */
@Command(
        name = "usage",
        description = {
            "Shows the keys, bytes, requests and quota of each bucket in this region, with or without settings.",
            "Sizes are those of one uncompressed copy. The columns SIZE and INDEXES count towards the quota,"
                    + " except for the request ids, receipts and version vectors in SIZE."
                    + " Requests and refusals count since each node started. A bucket"
                    + " is refused on a node at 100 percent of that node's part of the quota."
        })
public final class UsageCommand implements Callable<Integer> {
    private final CliContext cli;

    @Parameters(arity = "0..1", paramLabel = "BUCKET", description = "Shows only this bucket.")
    @Nullable
    String bucket;

    public UsageCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        if (bucket != null && bucket.isEmpty()) {
            throw CommandFailure.usage("the name of the bucket is empty; omit it to show all buckets");
        }
        ObjectNode usage = RegionUsage.fetch(cli, bucket);
        cli.console().document(usage, () -> table(usage.path("buckets")));
        List<String> silent = Json.strings(usage.at("/members/silent"));
        if (!silent.isEmpty()) {
            cli.console()
                    .warn("the figures are too low, because they omit " + String.join(", ", silent)
                            + " (down, slow or on an older release)");
        }
        if (usage.path("buckets").isEmpty()) {
            cli.console()
                    .note((bucket == null ? "no bucket has" : "the bucket has no") + " keys, requests or settings");
        } else if (cli.console().isTable()) {
            cli.console().note("expired values count until they are emptied or purged");
        }
        return ExitCodes.OK;
    }

    private static String table(JsonNode buckets) {
        TextTable table = new TextTable(
                "BUCKET",
                "STATE",
                "KEYS",
                "SIZE",
                "INDEXES",
                "TOMBSTONES",
                "REQUESTS",
                "REFUSALS",
                "QUOTA",
                "FULLEST NODE");
        for (JsonNode row : buckets) {
            boolean hasQuota = row.has("quota");
            table.row(
                    row.path("others").asBoolean() ? "(all others)" : PrintableName.of(row),
                    BucketPolicies.stateOf(row),
                    row.path("keys").asLong(),
                    MoveProgress.formatSize(row.path("bytes").asLong()),
                    MoveProgress.formatSize(row.path("indexBytes").asLong()),
                    row.path("tombstones").asLong(),
                    row.path("requests").asLong(),
                    row.path("refusals").asLong(),
                    hasQuota ? MoveProgress.formatSize(row.path("quota").asLong()) : "-",
                    hasQuota ? describeFullest(row.path("fullest")) : "-");
        }
        return table.text();
    }

    /** Rounds down, so that 100% means full. */
    private static String describeFullest(JsonNode fullest) {
        return fullest.path("node").asText() + " at "
                + Math.round(1_000 * fullest.path("used").asDouble()) / 10 + "%";
    }
}
