package io.gramme.cli.setup;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.ThisMachine;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts, stops or restarts the node that {@code gramme init} or {@code join} installed on this machine. */
@Command
public final class NodeLifecycleCommand implements Callable<Integer> {
    private final CliContext tool;
    private final Turn action;

    private enum Turn {
        ON,
        OFF,
        OFF_AND_ON
    }

    @Option(names = "--dir", paramLabel = "DIR", description = "The node's directory (default: ~/.gramme/node).")
    Path directory = InstalledNode.defaultDirectory();

    private NodeLifecycleCommand(CliContext tool, Turn action) {
        this.tool = tool;
        this.action = action;
    }

    /** {@code node start}. */
    public static CommandLine start(CliContext tool) {
        return subcommand(
                tool, "start", Turn.ON, "Starts the node that gramme init or join installed on this machine.");
    }

    /** {@code node stop}. */
    public static CommandLine stop(CliContext tool) {
        return subcommand(tool, "stop", Turn.OFF, "Stops this machine's node gracefully, after draining and flushing.");
    }

    /** {@code node restart}. */
    public static CommandLine restart(CliContext tool) {
        return subcommand(
                tool, "restart", Turn.OFF_AND_ON, "Restarts this machine's node and waits until it is ready.");
    }

    private static CommandLine subcommand(CliContext tool, String name, Turn action, String description) {
        CommandLine line = new CommandLine(new NodeLifecycleCommand(tool, action));
        line.getCommandSpec().name(name).usageMessage().description(description);
        return line;
    }

    @Override
    public Integer call() throws IOException {
        InstalledNode node = InstalledNode.in(directory)
                .orElseThrow(
                        () -> new CommandFailure(
                                ExitCodes.NOT_FOUND,
                                "there is no node in " + directory,
                                "create a cluster with gramme init, join one with gramme join CODE, or use gramme local for testing"));
        requireLocalTarget(node);
        if (action == Turn.OFF_AND_ON) {
            restart(node);
        } else if (action == Turn.ON) {
            boolean runs = node.managedDirectory().process().isPresent();
            NodeProfile.createIfMissing(tool, node);
            InstalledNodeStarter starter = new InstalledNodeStarter(tool, node);
            starter.start();
            starter.warnIfOutOfService();
            tool.console().done(node.name() + (runs ? " is already running" : " is running") + " at " + node.data());
        } else {
            boolean wasRunning = node.managedDirectory().stop(node.name(), tool.timeoutOr(Duration.ZERO));
            tool.console().done(node.name() + (wasRunning ? " has stopped" : " is not running"));
        }
        return ExitCodes.OK;
    }

    /** Prevents a command that is meant for a remote node from stopping this machine's node. */
    private void requireLocalTarget(InstalledNode node) {
        if (tool.endpoints.isEmpty() && tool.admin == null) {
            return;
        }
        URI admin = tool.admin == null ? null : tool.target().admin();
        List<URI> named = admin == null ? tool.bases() : List.of(admin);
        URI own = admin == null ? node.data() : node.admin();
        if (named.stream().noneMatch(address -> address.getPort() == own.getPort() && isSameHost(address, own))) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    "this command controls only this machine's node, " + node.name() + " at " + own + ", not "
                            + named.get(0),
                    "run it on that node's machine, without -e and --admin");
        }
    }

    private static boolean isSameHost(URI address, URI own) {
        return address.getRawAuthority().equals(own.getRawAuthority())
                || (address.getHost() != null && ThisMachine.is(address.getHost()));
    }

    private void restart(InstalledNode node) throws IOException {
        node.managedDirectory().requireOwnProcess(node.name(), "restart");
        if (node.managedDirectory().process().isEmpty()) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    node.name() + " is not running",
                    "gramme node start" + NodeInstaller.directoryOption(directory)
                            + ", or under systemd: sudo systemctl start gramme");
        }
        InstalledNodeStarter start = new InstalledNodeStarter(tool, node);
        node.managedDirectory().stop(node.name(), tool.timeoutOr(Duration.ZERO));
        start.start();
        InstalledNodeStarter.Standing status = start.awaitCluster(false);
        tool.console().done(node.name() + " has restarted at " + node.data());
        if (!status.missing().isEmpty()) {
            tool.console().warn(status.waitingNote());
        }
    }
}
