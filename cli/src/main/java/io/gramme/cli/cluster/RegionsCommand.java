package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.TextTable;
import java.util.List;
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
    private final CliContext cli;

    RegionsCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        JsonNode document = fetch(AdminClient.of(cli));
        List<RegionStatus> regions = RegionStatus.listOf(document);
        String localRegion = document.path("local").asText();
        cli.console().document(document, () -> regionTable(regions, localRegion) + lagTable(regions));
        for (RegionStatus region : regions) {
            if (region.nodesAlive() == 0) {
                cli.console().warn("region " + region.name() + " is unreachable from " + localRegion);
                cli.console().suggestNext("gramme cluster status");
            }
            RegionStatus.Progress progress = region.progress();
            if (progress != null && !progress.waitingFor().isEmpty()) {
                cli.console()
                        .note("region " + region.name() + " is waiting for "
                                + String.join(", ", progress.waitingFor()));
            }
        }
    }

    /** Returns the node's view of the regions. */
    static JsonNode fetch(AdminClient admin) {
        CliResponse response = admin.get(RegionStatus.ROUTE);
        if (response.problemType().equals("no-such-route")) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "the node does not support regions: it runs a release before 0.4.0",
                    "upgrade all nodes, then run gramme cluster upgrade");
        }
        return response.orFail().json();
    }

    private static String regionTable(List<RegionStatus> regions, String localRegion) {
        TextTable table = new TextTable("REGION", "STATE", "N", "NODES UP", "VOTERS", "ROUND TRIP");
        for (RegionStatus region : regions) {
            String roundTrip = region.roundTripMillis() < 0 ? "-" : region.roundTripMillis() + " ms";
            table.row(
                    region.name(),
                    region.describeState() + (region.home() ? ", home" : ""),
                    region.n(),
                    region.nodesAlive() + "/" + region.nodes(),
                    region.voters(),
                    region.name().equals(localRegion) ? "local" : roundTrip);
        }
        return table.text();
    }

    private static String lagTable(List<RegionStatus> regions) {
        TextTable table = new TextTable("FROM", "TO", "LAG", "PARTITIONS DUE", "REPORTED");
        for (RegionStatus from : regions) {
            for (RegionStatus to : from.replicationTargets(regions)) {
                RegionStatus.Lag lag = from.lagTo(to).orElse(null);
                if (lag == null) {
                    table.row(from.name(), to.name(), "unknown", "-", "never");
                } else {
                    String reported = lag.reportedSecondsAgo() + " s ago";
                    table.row(from.name(), to.name(), formatSeconds(lag.seconds()), lag.partitionsDue(), reported);
                }
            }
        }
        return regions.size() < 2 ? "" : "\n" + table.text();
    }

    static String formatSeconds(double seconds) {
        long wholeSeconds = (long) seconds;
        if (wholeSeconds < 120) {
            return String.format(Locale.ROOT, "%.1f s", seconds);
        }
        return wholeSeconds < 3600
                ? wholeSeconds / 60 + " min"
                : wholeSeconds / 3600 + " h " + wholeSeconds % 3600 / 60 + " min";
    }
}
