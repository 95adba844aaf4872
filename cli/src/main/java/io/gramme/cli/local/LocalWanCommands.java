package io.gramme.cli.local;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.RegionNames;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Cuts and heals the emulated network between the regions of a local cluster. */
final class LocalWanCommands {
    /** Nodes read the file every 100 ms, and the user's next write must find the cut in force. */
    private static final long PROPAGATION_MILLIS = 1000;

    private LocalWanCommands() {}

    private static LocalRegions regionsOf(LocalCluster cluster) {
        LocalRegions regions = LocalRegions.of(cluster.directory());
        if (regions.isEmpty()) {
            throw CommandFailure.usage(
                    "the cluster in " + cluster.directory() + " was created without regions",
                    "gramme local down --purge; gramme local up --regions eu,us");
        }
        return regions;
    }

    @Command(name = "cut", description = "Cuts a region off from the others. Clients can still reach all nodes.")
    static final class Cut implements Callable<Integer> {
        private final CliContext cli;
        private final LocalCommand local;

        @Parameters(paramLabel = "REGION", description = "The region to cut off.")
        String region = "";

        Cut(CliContext cli, LocalCommand local) {
            this.cli = cli;
            this.local = local;
        }

        @Override
        public Integer call() throws InterruptedException {
            LocalCluster cluster = local.requireCluster();
            LocalRegions regions = regionsOf(cluster);
            String name = RegionNames.parse(region);
            List<String> names = regions.names(cluster.nodes());
            if (!names.contains(name)) {
                throw CommandFailure.usage(
                        "there is no region " + name + "; the regions are " + String.join(", ", names));
            }
            Set<String> cutOffRegions = regions.cutOffRegions();
            cutOffRegions.add(name);
            regions.setCutOffRegions(cutOffRegions);
            Thread.sleep(PROPAGATION_MILLIS);
            cli.console().reportSuccess(name + " is cut off from the other regions");
            cli.console()
                    .suggestNext("gramme cluster regions" + local.endpointOption(cluster) + "; gramme local heal"
                            + local.directoryOption());
            return ExitCodes.OK;
        }
    }

    @Command(name = "heal", description = "Reconnects all regions.")
    static final class Heal implements Callable<Integer> {
        private final CliContext cli;
        private final LocalCommand local;

        Heal(CliContext cli, LocalCommand local) {
            this.cli = cli;
            this.local = local;
        }

        @Override
        public Integer call() {
            LocalCluster cluster = local.requireCluster();
            regionsOf(cluster).setCutOffRegions(Set.of());
            cli.console().reportSuccess("all regions are connected");
            cli.console().suggestNext("gramme cluster wait --for caught-up" + local.endpointOption(cluster));
            return ExitCodes.OK;
        }
    }
}
