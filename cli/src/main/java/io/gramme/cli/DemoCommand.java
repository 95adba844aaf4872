package io.gramme.cli;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.Credentials;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.LocalCluster;
import io.gramme.cli.local.LocalNode;
import io.gramme.cli.local.LocalPorts;
import io.gramme.cli.local.Tour;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts three nodes in a temporary directory and runs a self-checking guided tour. */
@Command(
        name = "demo",
        description = {
            "Starts three nodes in a temporary directory and runs a guided tour that verifies every step.",
            "Then opens a shell, unless --no-shell is given. Exits with 1 if a step fails."
        })
final class DemoCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int LOG_LINES = 15;

    private final CliContext cli;

    @Option(names = "--no-shell", description = "Exits after the tour.")
    boolean noShell;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "Data port of n1 (default: 7070 or the next free block).")
    @Nullable
    Integer basePort;

    DemoCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        try (LocalPorts.Block ports = LocalPorts.reserve(basePort, NODES)) {
            return run(ports.basePort());
        }
    }

    private int run(int firstPort) throws IOException {
        LocalCluster cluster = LocalCluster.create(Files.createTempDirectory("gramme-demo"), NODES, firstPort);
        Thread shutdownHook = new Thread(cluster::killAll, "demo-end");
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        try {
            new Tour(cli, cluster).run();
            if (!noShell) {
                openShell(cluster);
            }
        } catch (CommandFailure | IOException failure) {
            cluster.killAll();
            reportFailure(cluster, failure);
            return ExitCodes.ERROR;
        }
        for (LocalNode node : cluster.nodes()) {
            cluster.stop(node, false);
        }
        cluster.deleteFiles();
        return ExitCodes.OK;
    }

    private void reportFailure(LocalCluster cluster, Exception failure) {
        Console console = cli.console();
        console.warn("the demo failed: " + failure.getMessage());
        for (LocalNode node : cluster.nodes()) {
            console.error("--- last lines of " + node.logFile());
            node.managedDirectory().lastLines(LOG_LINES).forEach(console::error);
        }
        console.suggestNext("the data and logs are kept in " + cluster.directory());
    }

    /** Opens an interactive shell against the demo's nodes. */
    private void openShell(LocalCluster cluster) throws IOException {
        cli.console()
                .line(
                        "\nTry the cluster yourself: put, get, delete, inc hits/home, locate, cluster status, local kill 2 ... exit");
        String endpoints = String.join(
                ",",
                cluster.nodes().stream().map(node -> node.dataUri().toString()).toList());
        List<URI> baseUris = cluster.nodes().stream().map(LocalNode::dataUri).toList();
        new Shell(
                        cli,
                        args -> {
                            List<String> fullArgs = new ArrayList<>(args);
                            if (args.get(0).equals("local")) {
                                fullArgs.addAll(
                                        1, List.of("--dir", cluster.directory().toString()));
                            }
                            return Shell.with(fullArgs, endpoints, "-e", "--endpoints");
                        },
                        () -> new TargetCluster(baseUris, null, Credentials.NONE))
                .run();
    }
}
