package io.gramme.cli.setup;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.NoNodeReachable;
import io.gramme.cli.api.StopPermission;
import io.gramme.cli.api.StopPermission.ForceOption;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.ThisMachine;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts, stops or restarts the node that {@code gramme init} or {@code join} installed on this machine. */
@Command
public final class NodeLifecycleCommand implements Callable<Integer> {
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(3);

    /** A node reads its configuration every two seconds. */
    private static final Duration NOTICE_TIME = Duration.ofSeconds(3);

    private final CliContext cli;
    private final Action action;
    private final ForceOption force = new ForceOption();

    private enum Action {
        START,
        STOP,
        RESTART
    }

    @Option(names = "--dir", paramLabel = "DIR", description = "The node's directory (default: ~/.gramme/node).")
    Path directory = InstalledNode.defaultDirectory();

    private NodeLifecycleCommand(CliContext cli, Action action) {
        this.cli = cli;
        this.action = action;
    }

    /** {@code node start}. */
    public static CommandLine start(CliContext cli) {
        return subcommand(
                cli, "start", Action.START, "Starts the node that gramme init or join installed on this machine.");
    }

    /** {@code node stop}. */
    public static CommandLine stop(CliContext cli) {
        return subcommand(
                cli, "stop", Action.STOP, "Stops this machine's node gracefully, after draining and flushing.");
    }

    /** {@code node restart}. */
    public static CommandLine restart(CliContext cli) {
        CommandLine restart = subcommand(
                cli,
                "restart",
                Action.RESTART,
                "Restarts this machine's node and waits until it is ready. Refuses if its configuration is invalid, or if stopping it would make requests fail.");
        return restart.addMixin("force", restart.<NodeLifecycleCommand>getCommand().force);
    }

    private static CommandLine subcommand(CliContext cli, String name, Action action, String description) {
        CommandLine commandLine = new CommandLine(new NodeLifecycleCommand(cli, action));
        commandLine.getCommandSpec().name(name).usageMessage().description(description);
        return commandLine;
    }

    @Override
    public Integer call() throws IOException {
        InstalledNode node = InstalledNode.load(directory)
                .orElseThrow(
                        () -> new CommandFailure(
                                ExitCodes.NOT_FOUND,
                                "there is no node in " + directory,
                                "if you set the node up with --dir, pass the same --dir; otherwise create a cluster with gramme init, join one with gramme join CODE, or use gramme local for testing"));
        requireLocalTarget(node);
        if (action == Action.RESTART) {
            restart(node);
        } else if (action == Action.START) {
            boolean wasRunning = node.managedDirectory().process().isPresent();
            NodeProfile.createIfMissing(cli, node);
            InstalledNodeStarter starter = new InstalledNodeStarter(cli, node);
            starter.start();
            starter.warnIfOutOfService();
            cli.console()
                    .reportSuccess(node.name() + (wasRunning ? " is already running" : " is running") + " at "
                            + node.dataUri());
        } else {
            if (node.managedDirectory().process().isPresent()) {
                warnOfOutage(node);
            }
            boolean wasRunning = node.managedDirectory().stop(node.name(), cli.timeoutOr(Duration.ZERO));
            cli.console().reportSuccess(node.name() + (wasRunning ? " has stopped" : " is not running"));
        }
        return ExitCodes.OK;
    }

    /** Prevents a command that is meant for a remote node from stopping this machine's node. */
    private void requireLocalTarget(InstalledNode node) {
        if (cli.endpoints.isEmpty() && cli.admin == null) {
            return;
        }
        URI admin = cli.admin == null ? null : cli.target().admin();
        List<URI> targets = admin == null ? cli.baseUris() : List.of(admin);
        URI localUri = admin == null ? node.dataUri() : node.adminUri();
        if (targets.stream()
                .noneMatch(address -> address.getPort() == localUri.getPort() && isSameHost(address, localUri))) {
            throw CommandFailure.usage(
                    "this command controls only this machine's node, " + node.name() + " at " + localUri + ", not "
                            + targets.get(0),
                    "run it on that node's machine, without -e and --admin");
        }
    }

    private static boolean isSameHost(URI address, URI localUri) {
        return address.getRawAuthority().equals(localUri.getRawAuthority())
                || (address.getHost() != null && ThisMachine.isLocalHost(address.getHost()));
    }

    private void warnOfOutage(InstalledNode node) {
        try {
            String refusal = ask(node, admin -> StopPermission.refusal(admin, null));
            if (!refusal.isEmpty()) {
                cli.console().warn(refusal);
            }
        } catch (CommandFailure failure) {
            cli.console().warn("cannot check whether " + node.name() + " may stop: " + failure.getMessage());
        }
    }

    /**
     * Returns the node's refusal to stop, or an empty string. A node that accepts no connection serves no client, and may
     * stop.
     *
     * @throws CommandFailure if the node may be serving, but does not answer
     */
    private String ask(InstalledNode node, Function<AdminClient, String> refusal) {
        try {
            NodeHttp http = new NodeHttp(CHECK_TIMEOUT, node.credentials());
            return refusal.apply(new AdminClient(http, node.adminUri(), List.of(node.adminUri())));
        } catch (CommandFailure direct) {
            try {
                // The edit that needs the restart may have changed the admin address or the credentials.
                return refusal.apply(AdminClient.of(cli, cli.pollingHttp(CHECK_TIMEOUT), node.name()));
            } catch (CommandFailure indirect) {
                if (!(direct instanceof NoNodeReachable)) {
                    throw direct;
                } else if (!(indirect instanceof NoNodeReachable)) {
                    throw indirect;
                }
                cli.console().warn("cannot check whether " + node.name() + " may stop: " + direct.getMessage());
                return "";
            }
        }
    }

    /** Only the running node can tell whether an edit fits its data. */
    private static void awaitNoticeOfEdit(Path file) throws IOException {
        long ageMillis =
                System.currentTimeMillis() - Files.getLastModifiedTime(file).toMillis();
        if (ageMillis < NOTICE_TIME.toMillis()) {
            Await.pause(NOTICE_TIME.minusMillis(Math.max(0, ageMillis)));
        }
    }

    private void restart(InstalledNode node) throws IOException {
        node.managedDirectory().requireManagedProcess(node.name(), "restart");
        if (node.managedDirectory().process().isEmpty()) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    node.name() + " is not running",
                    "gramme node start" + NodeInstaller.directoryOption(directory)
                            + ", or under systemd: sudo systemctl start gramme");
        }
        if (!force.isSet) {
            node.managedDirectory().requireValidConfiguration(node.name());
            awaitNoticeOfEdit(node.managedDirectory().configFile());
            StopPermission.require(() -> ask(node, StopPermission::refusalOfRestart));
        }
        InstalledNodeStarter starter = new InstalledNodeStarter(cli, node);
        CliResponse readiness = starter.readiness();
        try {
            node.managedDirectory().stop(node.name(), cli.timeoutOr(Duration.ZERO));
        } catch (CommandFailure failure) {
            // A hung node is the usual reason for a restart. This fails again if the process is out of reach.
            node.managedDirectory().stop(node.name(), true);
            cli.console().warn(String.valueOf(failure.getMessage()));
        }
        starter.start();
        InstalledNodeStarter.StartupState status = starter.awaitCluster(false);
        starter.requireMembershipKept(readiness);
        cli.console().reportSuccess(node.name() + " has restarted at " + node.dataUri());
        if (!status.missingHosts().isEmpty()) {
            cli.console().warn(status.waitingNote());
        }
    }
}
