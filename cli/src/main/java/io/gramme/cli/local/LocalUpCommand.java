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

    private final CliContext tool;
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
            description = "Data port of n1 (default: GRAMME_BASE_PORT, else 7070 or the next free block).")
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

    LocalUpCommand(CliContext tool, LocalCommand local) {
        this.tool = tool;
        this.local = local;
    }

    @Override
    public Integer call() throws IOException {
        List<String> names = LocalRegions.checkedNames(regions);
        LocalCluster known = LocalCluster.open(local.directory).orElse(null);
        if (delay != null) {
            LocalRegions.checkDelay(Units.millis(delay));
            if (known == null
                    ? names.isEmpty()
                    : LocalRegions.of(local.directory).isEmpty()) {
                throw new CommandFailure(ExitCodes.USAGE, "--delay needs a cluster that was created with --regions");
            }
        }
        LocalCluster cluster = known == null ? create(names) : matching(known, names);
        if (delay != null) {
            LocalRegions.of(local.directory).setRoundTrip(Units.millis(delay));
        }
        for (LocalNode node : cluster.nodes()) {
            if (node.process().isEmpty()) {
                cluster.start(node);
                tool.console().detail("started " + node.name() + ", log " + node.log());
            }
        }
        cluster.awaitReady(
                tool.timeoutOr(LocalCommand.START_TIMEOUT), tool.target().credentials());
        enableStrongKeys(cluster);
        local.show(cluster);
        String where = local.endpointOption(cluster);
        tool.console().next("gramme put demo/hello world" + where + "; gramme get demo/hello" + where);
        return ExitCodes.OK;
    }

    /** Returns the existing cluster, or fails if the options describe another one. */
    private LocalCluster matching(LocalCluster cluster, List<String> names) {
        List<String> existing = LocalRegions.of(local.directory).names(cluster.nodes());
        if (!names.isEmpty() && !Set.copyOf(names).equals(Set.copyOf(existing))) {
            throw differs(existing.isEmpty() ? "without regions" : "with the regions " + String.join(", ", existing));
        }
        if (requestedNodes != null
                && requestedNodes * Math.max(1, existing.size())
                        != cluster.nodes().size()) {
            throw differs("of " + cluster.nodes().size() + " nodes");
        }
        int firstPort = cluster.nodes().get(0).dataPort();
        if (basePort != null && basePort != firstPort) {
            throw differs("whose ports begin at " + firstPort);
        }
        return cluster;
    }

    private CommandFailure differs(String difference) {
        return new CommandFailure(
                ExitCodes.USAGE,
                local.directory + " holds a cluster " + difference,
                "delete it with gramme local down --purge, or use --dir for a second cluster");
    }

    /** A failure is only a warning, because the nodes are running and serve plain keys. */
    private void enableStrongKeys(LocalCluster cluster) {
        try {
            cluster.enableStrongKeysIfNew(tool.http(LocalCommand.START_TIMEOUT));
        } catch (CommandFailure failure) {
            tool.console().warn("could not enable strong keys: " + failure.getMessage());
            tool.console().next("gramme cluster enable strong" + local.endpointOption(cluster));
        }
    }

    private LocalCluster create(List<String> names) throws IOException {
        int each = requestedNodes == null ? 3 : requestedNodes;
        int groups = Math.max(1, names.size());
        if (each < 1 || each > MAX_NODES / groups) {
            throw new CommandFailure(ExitCodes.USAGE, "-n must be between 1 and " + MAX_NODES / groups);
        }
        Integer fixed = basePort == null ? basePortOfEnvironment() : basePort;
        int base = LocalPorts.choose(fixed, each * groups);
        if (base != LocalPorts.DEFAULT_BASE && fixed == null) {
            tool.console().warn("port block " + LocalPorts.DEFAULT_BASE + " is in use; using " + base);
        }
        Files.createDirectories(local.directory);
        return LocalCluster.create(local.directory, each * groups, names, base);
    }

    private static @Nullable Integer basePortOfEnvironment() {
        String text = System.getenv("GRAMME_BASE_PORT");
        if (text == null || text.isBlank()) {
            return null;
        }
        if (!text.matches("[0-9]{4,5}")) {
            throw new CommandFailure(ExitCodes.USAGE, "GRAMME_BASE_PORT is '" + text + "', which is not a valid port");
        }
        return Integer.valueOf(text);
    }
}
