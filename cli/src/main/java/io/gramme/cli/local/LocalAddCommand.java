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
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Starts an additional node in a local cluster. The node joins the ring only through a plan. */
@Command(
        name = "add",
        description = "Starts an additional node with the next number. Use a plan to assign partitions to it.")
final class LocalAddCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final CliContext cli;

    private final LocalCommand local;

    @Option(
            names = "--region",
            paramLabel = "NAME",
            description = "The node's region, existing or new. Required if the cluster has several regions.")
    @Nullable
    String region;

    @Mixin
    SpareOption spare = new SpareOption();

    LocalAddCommand(CliContext cli, LocalCommand local) {
        this.cli = cli;
        this.local = local;
    }

    @Override
    public Integer call() throws IOException {
        LocalCluster cluster = local.requireCluster();
        List<String> regions = LocalRegions.of(local.directory).names(cluster.nodes());
        String regionName = chooseRegion(regions);
        LocalCluster expanded = LocalCluster.addNode(local.directory, cluster, regionName, spare.delayFor(true));
        LocalNode added = expanded.nodes().get(expanded.nodes().size() - 1);
        expanded.start(added);
        NodeHttp http = new NodeHttp(Duration.ofSeconds(2), cli.target().credentials());
        Await.until(
                added.name() + " is not ready, see " + added.logFile(),
                ExitCodes.UNHEALTHY,
                cli.timeoutOr(TIMEOUT),
                () -> unmetCondition(http, added));
        cli.console()
                .reportSuccess(added.name() + " is ready at " + added.dataUri() + "; it has not joined the ring yet");
        String endpointOption = local.endpointOption(expanded);
        if (!spare.delayFor(true).isEmpty()) {
            cli.console().suggestNext("gramme cluster status" + endpointOption + " shows it as a spare");
            return ExitCodes.OK;
        }
        String edit = regionName.isEmpty() || regions.contains(regionName)
                ? "join " + added.name()
                : "region add " + regionName + " --n 1";
        cli.console().suggestNext("gramme plan " + edit + endpointOption + "; gramme plan commit" + endpointOption);
        return ExitCodes.OK;
    }

    private String chooseRegion(List<String> regions) {
        if (region != null) {
            return RegionNames.parse(region);
        }
        if (regions.size() > 1) {
            throw CommandFailure.usage(
                    "the cluster has the regions " + String.join(", ", regions),
                    "name the new node's region with --region");
        }
        return regions.isEmpty() ? "" : regions.get(0);
    }

    /** A node that has not joined the ring is ready once it has fetched the ring. */
    private static String unmetCondition(NodeHttp http, LocalNode node) {
        if (node.process().isEmpty()) {
            throw node.managedDirectory().startupFailure(node.name());
        }
        try {
            return http.send(node.dataUri(), NodeHttp.CliRequest.get("/v1/ring"))
                            .isSuccess()
                    ? ""
                    : "no ring yet";
        } catch (CommandFailure failure) {
            return String.valueOf(failure.getMessage());
        }
    }
}
