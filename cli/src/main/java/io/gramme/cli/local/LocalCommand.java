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
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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
    static final Duration START_TIMEOUT = Duration.ofSeconds(90);
    private static final String NODE_HELP = "The node: 2 or n2 (default: all).";

    private final CliContext cli;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "The cluster's directory (default: ~/.gramme/local).")
    Path directory = CliDirectory.localCluster();

    public LocalCommand(CliContext cli) {
        this.cli = cli;
    }

    public CommandLine commandLine() {
        return new CommandLine(this)
                .addSubcommand(new LocalUpCommand(cli, this))
                .addSubcommand(new LocalAddCommand(cli, this))
                .addSubcommand(new LocalWanCommands.Cut(cli, this))
                .addSubcommand(new LocalWanCommands.Heal(cli, this));
    }

    /** The option that suggested commands need, if they would otherwise go to a profile's or another cluster. */
    String endpointOption(LocalCluster cluster) {
        List<URI> addresses = cluster.nodes().stream().map(LocalNode::dataUri).toList();
        URI endpoint = cluster.runningNodes().stream()
                .map(LocalNode::dataUri)
                .findFirst()
                .orElse(addresses.get(0));
        return addresses.containsAll(cli.target().baseUris()) ? "" : " -e " + endpoint;
    }

    /** The option that suggested commands need to find this cluster. */
    String directoryOption() {
        return directory.equals(CliDirectory.localCluster())
                ? ""
                : " --dir " + ShellQuoting.quoteIfNeeded(directory.toString());
    }

    @Command(name = "status", description = "Shows the process and addresses of each node.")
    int status() {
        show(requireCluster());
        return ExitCodes.OK;
    }

    void show(LocalCluster cluster) {
        ObjectNode json = Json.object();
        json.put("directory", cluster.directory().toString());
        ArrayNode nodes = json.putArray("nodes");
        LocalRegions wan = LocalRegions.of(directory);
        TextTable table = wan.isEmpty()
                ? new TextTable("NODE", "PROCESS", "DATA", "ADMIN", "PEERS")
                : new TextTable("NODE", "PROCESS", "DATA", "ADMIN", "PEERS", "REGION");
        for (LocalNode node : cluster.nodes()) {
            long pid = node.process().map(ProcessHandle::pid).orElse(-1L);
            ObjectNode entry = nodes.addObject().put("node", node.name()).put("running", pid > 0);
            if (pid > 0) {
                entry.put("pid", pid);
            }
            entry.put("data", node.dataUri().toString());
            entry.put("admin", node.adminUri().toString());
            entry.put("peer", node.address(2));
            entry.put("log", node.logFile().toString());
            List<Object> row = new ArrayList<>(
                    List.of(node.name(), pid > 0 ? pid : "down", node.dataUri(), node.adminUri(), node.address(2)));
            if (!wan.isEmpty()) {
                String region = wan.regionOf(node);
                boolean isCut = wan.cutOffRegions().contains(region);
                entry.put("region", region).put("cutOff", isCut);
                row.add(region + (isCut ? " (cut off)" : ""));
            }
            table.row(row.toArray());
        }
        if (!wan.isEmpty()) {
            json.put("roundTripMillis", wan.roundTripMillis());
        }
        cli.console().document(json, table::text);
    }

    @Command(name = "stop", description = "Stops one node or all nodes gracefully, after draining and flushing.")
    int stop(@Parameters(paramLabel = "N", arity = "0..1", description = NODE_HELP) @Nullable String node)
            throws IOException {
        LocalCluster cluster = requireCluster();
        List<LocalNode> selected = select(cluster, node);
        for (LocalNode localNode : selected) {
            cluster.stop(localNode, false);
        }
        cli.console().reportSuccess(joinNames(selected) + (selected.size() == 1 ? " has stopped" : " have stopped"));
        return ExitCodes.OK;
    }

    private static List<LocalNode> select(LocalCluster cluster, @Nullable String node) {
        return node == null ? cluster.nodes() : List.of(cluster.node(node));
    }

    private static String joinNames(List<LocalNode> nodes) {
        return nodes.stream().map(LocalNode::name).collect(Collectors.joining(", "));
    }

    @Command(name = "kill", description = "Kills a node (SIGKILL).")
    int kill(@Parameters(paramLabel = "N", description = "The node: 2 or n2.") String node) throws IOException {
        LocalCluster cluster = requireCluster();
        LocalNode victim = cluster.node(node);
        boolean wasRunning = victim.managedDirectory().stop(victim.name(), true);
        cli.console().reportSuccess(wasRunning ? "killed " + victim.name() : victim.name() + " is not running");
        cli.console()
                .suggestNext("gramme cluster status" + endpointOption(cluster) + "; gramme local start " + node
                        + directoryOption());
        return ExitCodes.OK;
    }

    @Command(
            name = "start",
            description = "Starts one or all stopped nodes and waits until they are ready and discovered.")
    int start(@Parameters(paramLabel = "N", arity = "0..1", description = NODE_HELP) @Nullable String node)
            throws IOException {
        LocalCluster cluster = requireCluster();
        List<LocalNode> selected = select(cluster, node);
        for (LocalNode localNode : selected) {
            if (localNode.process().isEmpty()) {
                cluster.start(localNode);
            }
        }
        cluster.awaitReady(cli.timeoutOr(START_TIMEOUT), cli.target().credentials());
        // The wait ignores a node that exited before it began.
        LocalCluster.requireRunning(selected);
        cli.console().reportSuccess(joinNames(selected) + (selected.size() == 1 ? " is ready" : " are ready"));
        return ExitCodes.OK;
    }

    @Command(name = "down", description = "Stops all nodes; with --purge, also deletes their data.")
    int down(@Option(names = "--purge", description = "Deletes the nodes' data.") boolean purge) throws IOException {
        LocalCluster cluster = requireCluster();
        if (purge) {
            stopBackupAgents(cluster);
        }
        for (LocalNode node : cluster.nodes()) {
            cluster.stop(node, false);
        }
        if (purge) {
            cluster.deleteFiles();
        }
        cli.console().reportSuccess("all nodes have stopped" + (purge ? "; their data was deleted" : ""));
        return ExitCodes.OK;
    }

    private void stopBackupAgents(LocalCluster cluster) throws IOException {
        List<URI> addresses = cluster.nodes().stream().map(LocalNode::dataUri).toList();
        for (SavedBackup backup : SavedBackup.at(addresses).toList()) {
            if (backup.stopAgent()) {
                cli.console().note("the backup agent has stopped; the backup and its key file remain");
            }
        }
    }

    LocalCluster requireCluster() {
        return LocalCluster.open(directory)
                .orElseThrow(() -> new CommandFailure(
                        ExitCodes.NOT_FOUND, "there is no local cluster in " + directory, "gramme local up"));
    }
}
