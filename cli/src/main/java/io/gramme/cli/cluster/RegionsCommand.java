package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.TextTable;
import java.util.Locale;
import picocli.CommandLine.Command;

/** Shows the regions of a cluster and the replication lag between them. */
@Command(
        name = "regions",
        description = {
            "Shows the regions with their state, N, nodes, voters and round trip, and the replication lag between them.",
            "The lag from one region to another is the age of the oldest write that the other may lack."
        })
final class RegionsCommand implements Runnable {
    private final CliContext tool;

    RegionsCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public void run() {
        JsonNode document = fetch(AdminClient.of(tool));
        tool.console().document(document, () -> regions(document) + lags(document));
        for (JsonNode region : document.path("regions")) {
            String name = region.path("name").asText();
            if (region.path("nodesAlive").asInt() == 0) {
                tool.console()
                        .warn("region " + name + " is unreachable from "
                                + document.path("local").asText());
                tool.console().next("gramme cluster status");
            }
            JsonNode awaited = region.path("progress").path("waitingFor");
            if (!awaited.isEmpty()) {
                tool.console()
                        .note("region " + name + " is waiting for "
                                + String.join(
                                        ", ",
                                        awaited.valueStream()
                                                .map(JsonNode::asText)
                                                .toList()));
            }
        }
    }

    /** Returns the regions as the node knows them. */
    static JsonNode fetch(AdminClient node) {
        CliResponse response = node.http().send(node.admin(), CliRequest.get("/v1/admin/regions"));
        if (response.problem().equals("no-such-route")) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "the node does not support regions: it runs a release before 0.4.0",
                    "upgrade all nodes, then run gramme cluster upgrade");
        }
        return response.orFail().json();
    }

    private static String regions(JsonNode document) {
        TextTable table = new TextTable("REGION", "STATE", "N", "NODES UP", "VOTERS", "ROUND TRIP");
        for (JsonNode region : document.path("regions")) {
            String roundTrip = region.has("roundTripMillis")
                    ? region.path("roundTripMillis").asLong() + " ms"
                    : "-";
            table.row(
                    region.path("name").asText(),
                    state(region) + (region.path("home").asBoolean() ? ", home" : ""),
                    region.path("n").asInt(),
                    region.path("nodesAlive").asInt() + "/"
                            + region.path("nodes").asInt(),
                    region.path("voters").asInt(),
                    region.path("name").equals(document.path("local")) ? "local" : roundTrip);
        }
        return table.text();
    }

    /** Returns a region's state, with its progress while it is filling or leaving. */
    static String state(JsonNode region) {
        JsonNode progress = region.path("progress");
        return region.path("state").asText()
                + (progress.isObject()
                        ? " (" + progress.path("done").asInt() + " of "
                                + progress.path("total").asInt() + " partitions)"
                        : "");
    }

    private static String lags(JsonNode document) {
        TextTable table = new TextTable("FROM", "TO", "LAG", "PARTITIONS DUE", "REPORTED");
        for (JsonNode from : document.path("regions")) {
            for (JsonNode to : CatchUp.targets(document, from)) {
                JsonNode lag = CatchUp.lag(from, to);
                boolean known = !lag.isMissingNode();
                table.row(
                        from.path("name").asText(),
                        to.path("name").asText(),
                        known ? seconds(lag.path("seconds").asDouble()) : "unknown",
                        known ? lag.path("partitionsDue").asText() : "-",
                        known ? lag.path("reportedSecondsAgo").asLong() + " s ago" : "never");
            }
        }
        return document.path("regions").size() < 2 ? "" : "\n" + table.text();
    }

    static String seconds(double seconds) {
        long whole = (long) seconds;
        if (whole < 120) {
            return String.format(Locale.ROOT, "%.1f s", seconds);
        }
        return whole < 3600 ? whole / 60 + " min" : whole / 3600 + " h " + whole % 3600 / 60 + " min";
    }
}
