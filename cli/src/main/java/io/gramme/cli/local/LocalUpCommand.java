package io.gramme.cli.local;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.AmountConverters;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.common.text.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Creates a local cluster if there is none, and starts its nodes. */
@Command(
        name = "up",
        description = {
            "Starts the nodes and waits until they are ready and have discovered each other.",
            "Enables strong keys and locks in a new cluster."
        })
final class LocalUpCommand implements Callable<Integer> {
    private static final int MAX_NODES = 32;

    private final CliContext cli;
    private final LocalCommand local;

    @Option(
            names = {"-n", "--nodes"},
            paramLabel = "N",
            description =
                    "Number of nodes, in each region if there are several (default: 3, or the size of the existing cluster).")
    @Nullable
    Integer requestedNodes;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "Data port of n1 (default: GRAMME_BASE_PORT, else 7070 or the next free block)."
                    + " The nodes' ports are 100 apart.")
    @Nullable
    Integer basePort;

    @Option(
            names = "--regions",
            paramLabel = "NAME",
            split = ",",
            description = "Creates a cluster with these regions, such as eu,us.")
    List<String> regions = new ArrayList<>();

    @Option(
            names = "--delay",
            paramLabel = "TIME",
            converter = AmountConverters.Time.class,
            description = "Round-trip time between the regions, such as 100ms. Can be changed while the nodes run.")
    @Nullable
    String delay;

    LocalUpCommand(CliContext cli, LocalCommand local) {
        this.cli = cli;
        this.local = local;
    }

    @Override
    public Integer call() throws IOException {
        List<String> regionNames = LocalRegions.parseNames(regions);
        LocalCluster existing = LocalCluster.open(local.directory).orElse(null);
        if (delay != null) {
            LocalRegions.checkDelay(Units.parseMillis(delay));
            if (existing == null
                    ? regionNames.isEmpty()
                    : LocalRegions.of(local.directory).isEmpty()) {
                throw CommandFailure.usage("--delay needs a cluster that was created with --regions");
            }
        }
        if (existing != null) {
            return start(requireMatching(existing, regionNames));
        }
        int nodeCount = nodeCount(Math.max(1, regionNames.size()));
        Integer requestedPort = basePort == null ? basePortFromEnvironment() : basePort;
        try (LocalPorts.Block ports = LocalPorts.reserve(requestedPort, nodeCount)) {
            if (ports.basePort() != LocalPorts.DEFAULT_BASE_PORT && requestedPort == null) {
                cli.console()
                        .warn("port block " + LocalPorts.DEFAULT_BASE_PORT + " is in use; using " + ports.basePort());
            }
            Files.createDirectories(local.directory);
            return start(LocalCluster.create(local.directory, nodeCount, regionNames, ports.basePort()));
        }
    }

    private int start(LocalCluster cluster) throws IOException {
        if (delay != null) {
            LocalRegions.of(local.directory).setRoundTripMillis(Units.parseMillis(delay));
        }
        for (LocalNode node : cluster.nodes()) {
            if (node.process().isEmpty()) {
                cluster.start(node);
                cli.console().detail("started " + node.name() + ", log " + node.logFile());
            }
        }
        cluster.awaitReady(
                cli.timeoutOr(LocalCommand.START_TIMEOUT), cli.target().credentials());
        enableStrongKeys(cluster);
        local.show(cluster);
        String endpointOption = local.endpointOption(cluster);
        cli.console()
                .suggestNext(
                        "gramme put demo/hello world" + endpointOption + "; gramme get demo/hello" + endpointOption);
        return ExitCodes.OK;
    }

    /** Returns the existing cluster, or fails if the options describe another one. */
    private LocalCluster requireMatching(LocalCluster cluster, List<String> regionNames) {
        List<String> existingRegions = LocalRegions.of(local.directory).names(cluster.nodes());
        if (!regionNames.isEmpty() && !Set.copyOf(regionNames).equals(Set.copyOf(existingRegions))) {
            throw mismatchError(
                    existingRegions.isEmpty()
                            ? "without regions"
                            : "with the regions " + String.join(", ", existingRegions));
        }
        if (requestedNodes != null
                && requestedNodes * Math.max(1, existingRegions.size())
                        != cluster.nodes().size()) {
            throw mismatchError("of " + cluster.nodes().size() + " nodes");
        }
        int firstPort = cluster.nodes().get(0).dataPort();
        if (basePort != null && basePort != firstPort) {
            throw mismatchError("whose ports begin at " + firstPort);
        }
        return cluster;
    }

    private CommandFailure mismatchError(String difference) {
        return CommandFailure.usage(
                local.directory + " holds a cluster " + difference,
                "delete it with gramme local down --purge, or use --dir for a second cluster");
    }

    /** A failure is only a warning, because the nodes are running and serve plain keys. */
    private void enableStrongKeys(LocalCluster cluster) {
        try {
            cluster.enableStrongKeysIfNew(cli.http(LocalCommand.START_TIMEOUT));
        } catch (CommandFailure failure) {
            cli.console().warn("could not enable strong keys: " + failure.getMessage());
            cli.console().suggestNext("gramme cluster enable strong" + local.endpointOption(cluster));
        }
    }

    private int nodeCount(int regionCount) {
        int nodesPerRegion = requestedNodes == null ? 3 : requestedNodes;
        if (nodesPerRegion < 1 || nodesPerRegion > MAX_NODES / regionCount) {
            throw CommandFailure.usage("-n must be between 1 and " + MAX_NODES / regionCount);
        }
        return nodesPerRegion * regionCount;
    }

    private static @Nullable Integer basePortFromEnvironment() {
        String text = System.getenv("GRAMME_BASE_PORT");
        if (text == null || text.isBlank()) {
            return null;
        }
        if (!text.matches("[0-9]{4,5}")) {
            throw CommandFailure.usage("GRAMME_BASE_PORT is '" + text + "', which is not a valid port");
        }
        return Integer.valueOf(text);
    }
}
