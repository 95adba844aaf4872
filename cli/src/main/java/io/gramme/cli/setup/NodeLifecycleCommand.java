package io.gramme.cli.setup;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts, stops or restarts the node that {@code gramme init} or {@code join} installed on this machine. */
@Command
public final class NodeLifecycleCommand implements Callable<Integer> {
    private final CliContext tool;
    private final Turn turn;

    private enum Turn {
        ON,
        OFF,
        OFF_AND_ON
    }

    @Option(names = "--dir", paramLabel = "DIR", description = "The node's directory (default: ~/.gramme/node).")
    Path directory = InstalledNode.usualFolder();

    private NodeLifecycleCommand(CliContext tool, Turn turn) {
        this.tool = tool;
        this.turn = turn;
    }

    /** {@code node start}. */
    public static CommandLine start(CliContext tool) {
        return line(tool, "start", Turn.ON, "Starts the node that gramme init or join installed on this machine.");
    }

    /** {@code node stop}. */
    public static CommandLine stop(CliContext tool) {
        return line(tool, "stop", Turn.OFF, "Stops this machine's node gracefully, after draining and flushing.");
    }

    /** {@code node restart}. */
    public static CommandLine restart(CliContext tool) {
        return line(tool, "restart", Turn.OFF_AND_ON, "Restarts this machine's node and waits until it is ready.");
    }

    private static CommandLine line(CliContext tool, String name, Turn turn, String description) {
        CommandLine line = new CommandLine(new NodeLifecycleCommand(tool, turn));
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
        boolean runs = node.folder().process().isPresent();
        if (turn == Turn.OFF_AND_ON) {
            restart(node);
        } else if (turn == Turn.ON) {
            new InstalledNodeStarter(tool, node).start();
            tool.console().done(node.name() + (runs ? " is already running" : " is running") + " at " + node.data());
        } else {
            node.folder().stop(node.name(), false);
            tool.console()
                    .done(
                            node.name()
                                    + (runs
                                            ? " has stopped"
                                            : " is not running, or was not started by the CLI; try sudo systemctl stop gramme"));
        }
        return ExitCodes.OK;
    }

    /** Refuses to restart a node that systemd runs, because two processes would compete for one directory. */
    private void restart(InstalledNode node) throws IOException {
        if (node.folder().process().isEmpty()) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    node.name() + " is not running, or was not started by the CLI",
                    "gramme node start, or: sudo systemctl restart gramme; gramme cluster wait --for ready");
        }
        node.folder().stop(node.name(), false);
        InstalledNodeStarter start = new InstalledNodeStarter(tool, node);
        start.start();
        start.awaitCluster();
        tool.console().done(node.name() + " has restarted at " + node.data());
    }
}
