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
    private static final long NOTICE_MILLIS = 1000;

    private LocalWanCommands() {}

    private static LocalRegions regionsOf(LocalCluster cluster) {
        LocalRegions regions = LocalRegions.of(cluster.directory());
        if (regions.isEmpty()) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    "the cluster in " + cluster.directory() + " was created without regions",
                    "gramme local down --purge; gramme local up --regions eu,us");
        }
        return regions;
    }

    @Command(name = "cut", description = "Cuts a region off from the others. Clients can still reach all nodes.")
    static final class Cut implements Callable<Integer> {
        private final CliContext tool;
        private final LocalCommand local;

        @Parameters(paramLabel = "REGION", description = "The region to cut off.")
        String region = "";

        Cut(CliContext tool, LocalCommand local) {
            this.tool = tool;
            this.local = local;
        }

        @Override
        public Integer call() throws InterruptedException {
            LocalCluster cluster = local.existing();
            LocalRegions regions = regionsOf(cluster);
            String name = RegionNames.checked(region);
            List<String> names = regions.names(cluster.nodes());
            if (!names.contains(name)) {
                throw new CommandFailure(
                        ExitCodes.USAGE,
                        "there is no region " + name + "; the regions are " + String.join(", ", names));
            }
            Set<String> cut = regions.cut();
            cut.add(name);
            regions.setCut(cut);
            Thread.sleep(NOTICE_MILLIS);
            tool.console().done(name + " is cut off from the other regions");
            tool.console()
                    .next("gramme cluster regions" + local.endpointOption(cluster) + "; gramme local heal"
                            + local.directoryOption());
            return ExitCodes.OK;
        }
    }

    @Command(name = "heal", description = "Reconnects all regions.")
    static final class Heal implements Callable<Integer> {
        private final CliContext tool;
        private final LocalCommand local;

        Heal(CliContext tool, LocalCommand local) {
            this.tool = tool;
            this.local = local;
        }

        @Override
        public Integer call() {
            LocalCluster cluster = local.existing();
            regionsOf(cluster).setCut(Set.of());
            tool.console().done("all regions are connected");
            tool.console().next("gramme cluster wait --for caught-up" + local.endpointOption(cluster));
            return ExitCodes.OK;
        }
    }
}
