package io.gramme.cli.local;

import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.RegionNames;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts an additional node in a local cluster. The node joins the ring only through a plan. */
@Command(
        name = "add",
        description = "Starts an additional node with the next number. Use a plan to assign partitions to it.")
final class LocalAddCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final CliContext tool;

    private final LocalCommand local;

    @Option(
            names = "--region",
            paramLabel = "NAME",
            description = "The node's region, existing or new. Required if the cluster has several regions.")
    @Nullable
    String region;

    LocalAddCommand(CliContext tool, LocalCommand local) {
        this.tool = tool;
        this.local = local;
    }

    @Override
    public Integer call() throws IOException {
        LocalCluster known = local.existing();
        List<String> regions = LocalRegions.of(local.directory).names(known.nodes());
        String name = regionAmong(regions);
        LocalCluster grown = LocalCluster.grow(local.directory, known, name);
        LocalNode added = grown.nodes().get(grown.nodes().size() - 1);
        grown.start(added);
        NodeHttp http = new NodeHttp(Duration.ofSeconds(2), tool.target().credentials());
        Await.until(
                added.name() + " is not ready, see " + added.log(),
                ExitCodes.UNHEALTHY,
                tool.timeoutOr(TIMEOUT),
                () -> waitingFor(http, added));
        tool.console().done(added.name() + " is ready at " + added.data() + "; it has not joined the ring yet");
        String where = local.endpointOption(grown);
        String edit =
                name.isEmpty() || regions.contains(name) ? "join " + added.name() : "region add " + name + " --n 1";
        tool.console().next("gramme plan " + edit + where + "; gramme plan commit" + where);
        return ExitCodes.OK;
    }

    private String regionAmong(List<String> regions) {
        if (region != null) {
            return RegionNames.checked(region);
        }
        if (regions.size() > 1) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    "the cluster has the regions " + String.join(", ", regions),
                    "name the new node's region with --region");
        }
        return regions.isEmpty() ? "" : regions.get(0);
    }

    /** A node that has not joined the ring is ready once it has fetched the ring. */
    private static String waitingFor(NodeHttp http, LocalNode node) {
        if (node.process().isEmpty()) {
            throw node.managedDirectory().ended(node.name());
        }
        try {
            return http.send(node.data(), NodeHttp.CliRequest.get("/v1/ring")).isSuccess() ? "" : "no ring yet";
        } catch (CommandFailure notYet) {
            return String.valueOf(notYet.getMessage());
        }
    }
}
