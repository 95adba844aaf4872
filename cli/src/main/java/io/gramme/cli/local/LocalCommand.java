package io.gramme.cli.local;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** Manages a cluster of node processes on this machine. */
@Command(
        name = "local",
        description = "Manages a local cluster: node processes on this machine, with their data in one directory.")
public final class LocalCommand {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int MOST_NODES = 32;
    private static final String ONE_OR_ALL = "The node: 2 or n2 (default: all).";

    private final CliContext tool;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "The cluster's directory (default: ~/.gramme/local).")
    Path directory = CliDirectory.local();

    public LocalCommand(CliContext tool) {
        this.tool = tool;
    }

    public CommandLine commandLine() {
        return new CommandLine(this).addSubcommand(new LocalAddCommand(tool, this));
    }

    @Command(
            name = "up",
            description = {
                "Starts the nodes and waits until they are ready and have discovered each other.",
                "Enables strong keys and locks in a new cluster."
            })
    int up(
            @Option(
                            names = {"-n", "--nodes"},
                            paramLabel = "N",
                            description = "Number of nodes (default: 3, or the size of the existing cluster).")
                    @Nullable
                    Integer wanted,
            @Option(
                            names = "--base-port",
                            paramLabel = "PORT",
                            description =
                                    "Data port of n1 (default: GRAMME_BASE_PORT, else 7070 or the next free block).")
                    @Nullable
                    Integer basePort)
            throws IOException {
        LocalCluster known = LocalCluster.open(directory).orElse(null);
        LocalCluster cluster = known == null ? create(wanted == null ? 3 : wanted, basePort) : known;
        if (wanted != null && wanted != cluster.nodes().size()) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    directory + " holds a cluster of " + cluster.nodes().size() + " nodes",
                    "delete it with gramme local down --purge, or use --dir for a second cluster");
        }
        int firstPort = cluster.nodes().get(0).dataPort();
        if (basePort != null && basePort != firstPort) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    directory + " holds a cluster whose ports begin at " + firstPort,
                    "delete it with gramme local down --purge, or use --dir for a second cluster");
        }
        for (LocalNode node : cluster.nodes()) {
            if (node.process().isEmpty()) {
                cluster.start(node);
                tool.console().detail("started " + node.name() + ", log " + node.log());
            }
        }
        cluster.awaitReady(tool.timeoutOr(PATIENCE), tool.target().credentials());
        enableStrongKeys(cluster);
        show(cluster);
        String where = endpointOption(cluster);
        tool.console().next("gramme put demo/hello world" + where + "; gramme get demo/hello" + where);
        return ExitCodes.OK;
    }

    /** A failure is only a warning, because the nodes are running and serve plain keys. */
    private void enableStrongKeys(LocalCluster cluster) {
        try {
            cluster.enableStrongKeysIfNew(tool.http(PATIENCE));
        } catch (CommandFailure failure) {
            tool.console().warn("could not enable strong keys: " + failure.getMessage());
            tool.console().next("gramme cluster enable strong" + endpointOption(cluster));
        }
    }

    /** The option that suggested commands need, if they would otherwise go to a profile's or another cluster. */
    String endpointOption(LocalCluster cluster) {
        List<URI> addresses = cluster.nodes().stream().map(LocalNode::data).toList();
        URI endpoint =
                cluster.running().stream().map(LocalNode::data).findFirst().orElse(addresses.get(0));
        return addresses.containsAll(tool.bases()) ? "" : " -e " + endpoint;
    }

    private LocalCluster create(int nodes, @Nullable Integer basePort) throws IOException {
        if (nodes < 1 || nodes > MOST_NODES) {
            throw new CommandFailure(ExitCodes.USAGE, "-n must be between 1 and " + MOST_NODES);
        }
        Integer fixed = basePort == null ? basePortOfEnvironment() : basePort;
        int base = LocalPorts.choose(fixed, nodes);
        if (base != LocalPorts.DEFAULT_BASE && fixed == null) {
            tool.console().warn("port block " + LocalPorts.DEFAULT_BASE + " is in use; using " + base);
        }
        Files.createDirectories(directory);
        return LocalCluster.create(directory, nodes, base);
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

    @Command(name = "status", description = "Shows the process and addresses of each node.")
    int status() {
        show(existing());
        return ExitCodes.OK;
    }

    private void show(LocalCluster cluster) {
        ObjectNode json = Json.object();
        json.put("directory", cluster.directory().toString());
        ArrayNode nodes = json.putArray("nodes");
        TextTable table = new TextTable("NODE", "PROCESS", "DATA", "ADMIN", "PEERS");
        for (LocalNode node : cluster.nodes()) {
            long pid = node.process().map(ProcessHandle::pid).orElse(-1L);
            ObjectNode one = nodes.addObject().put("node", node.name()).put("running", pid > 0);
            if (pid > 0) {
                one.put("pid", pid);
            }
            one.put("data", node.data().toString());
            one.put("admin", node.admin().toString());
            one.put("peer", node.address(2));
            one.put("log", node.log().toString());
            table.row(node.name(), pid > 0 ? pid : "down", node.data(), node.admin(), node.address(2));
        }
        tool.console().document(json, table::text);
    }

    @Command(name = "stop", description = "Stops one node or all nodes gracefully, after draining and flushing.")
    int stop(@Parameters(paramLabel = "N", arity = "0..1", description = ONE_OR_ALL) @Nullable String node)
            throws IOException {
        LocalCluster cluster = existing();
        List<LocalNode> wanted = wanted(cluster, node);
        for (LocalNode each : wanted) {
            cluster.stop(each, false);
        }
        tool.console().done(names(wanted) + (wanted.size() == 1 ? " has stopped" : " have stopped"));
        return ExitCodes.OK;
    }

    private static List<LocalNode> wanted(LocalCluster cluster, @Nullable String node) {
        return node == null ? cluster.nodes() : List.of(cluster.node(node));
    }

    private static String names(List<LocalNode> nodes) {
        return nodes.stream().map(LocalNode::name).collect(Collectors.joining(", "));
    }

    @Command(name = "kill", description = "Kills a node (SIGKILL).")
    int kill(@Parameters(paramLabel = "N", description = "The node: 2 or n2.") String node) throws IOException {
        LocalCluster cluster = existing();
        LocalNode victim = cluster.node(node);
        boolean wasRunning = victim.folder().stop(victim.name(), true);
        tool.console().done(wasRunning ? "killed " + victim.name() : victim.name() + " is not running");
        String place =
                directory.equals(CliDirectory.local()) ? "" : " --dir " + ShellQuoting.quoted(directory.toString());
        tool.console().next("gramme cluster status" + endpointOption(cluster) + "; gramme local start " + node + place);
        return ExitCodes.OK;
    }

    @Command(
            name = "start",
            description = "Starts one or all stopped nodes and waits until they are ready and discovered.")
    int start(@Parameters(paramLabel = "N", arity = "0..1", description = ONE_OR_ALL) @Nullable String node)
            throws IOException {
        LocalCluster cluster = existing();
        List<LocalNode> wanted = wanted(cluster, node);
        for (LocalNode each : wanted) {
            if (each.process().isEmpty()) {
                cluster.start(each);
            }
        }
        cluster.awaitReady(tool.timeoutOr(PATIENCE), tool.target().credentials());
        tool.console().done(names(wanted) + (wanted.size() == 1 ? " is ready" : " are ready"));
        return ExitCodes.OK;
    }

    @Command(name = "down", description = "Stops all nodes; with --purge, also deletes their data.")
    int down(@Option(names = "--purge", description = "Deletes the nodes' data.") boolean purge) throws IOException {
        LocalCluster cluster = existing();
        for (LocalNode node : cluster.nodes()) {
            cluster.stop(node, false);
        }
        if (purge) {
            cluster.purge();
        }
        tool.console().done("all nodes have stopped" + (purge ? "; their data was deleted" : ""));
        return ExitCodes.OK;
    }

    private LocalCluster existing() {
        return LocalCluster.open(directory)
                .orElseThrow(() -> new CommandFailure(
                        ExitCodes.NOT_FOUND, "there is no local cluster in " + directory, "gramme local up"));
    }
}
